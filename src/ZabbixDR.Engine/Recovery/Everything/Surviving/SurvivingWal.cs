using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;

namespace ZabbixDR.Engine.Recovery.Everything.Surviving;

/// <summary>The WAL of the lost primary, which may have commits that the archive lacks.</summary>
/// <param name="Server">The server that has it.</param>
/// <param name="Folder">Its folder before the rebuild.</param>
internal sealed record SurvivingWal(ServerToRecover Server, string Folder)
{
    /// <summary>The folder for the copies. Remove-PgKeptData removes it with the old data.</summary>
    public string Saved => $"{Server.AsidePath}/zabbixdr-saved";

    /// <summary>
    /// If this run fails, the next one finds other data in place of the old. So all of the WAL is archived first, also
    /// the open segment.
    /// </summary>
    public IEnumerable<DrPlanStep> Archive(DeploymentSession deployment, ClusterToRestore facts)
    {
        var (user, push) = (deployment.Topology.Postgres!.User, deployment.PgBackRest.On(Server.Node).PushOffline());
        var isMoved = facts.StartsAt is null && Folder == $"{Server.DataDirectory}/pg_wal";
        var wal = isMoved ? $"{Server.AsidePath}/pg_wal" : Folder;
        var data = facts.StartsAt is null ? Server with { DataDirectory = Server.AsidePath } : Server;
        yield return SaveWal.Plan(data, Saved, user, push, facts.Path.Set) with
        {
            What = SafeText.Of($"Save the WAL that is not archived, from {wal}"),
            Wal = wal,
        };
        yield return AddSavedWal.ToArchive(Server, Saved, user, push);
    }

    /// <summary>The step for what the archive has refused; null if the recovery does not need or have it.</summary>
    public AddSavedWal? AddTo(ClusterToRestore facts, string user) => Server == facts.Target && facts.StartsAt is null
        ? AddSavedWal.Plan(Server, Saved, Server.DataDirectory, user, push: [])
        : null;
}
