using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Runs.Blocks;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// The rebuild of a single server. Nothing rewrites its settings, so the restored ones must be right.
/// </summary>
internal sealed class SingleServerRebuild : RebuildLayout
{
    public override string EarlyStart => "PostgreSQL would start on empty or incomplete data";

    public override string IfNotLost => "To recover the database on this host, use Restore-PgPointInTime. To rebuild "
        + "another host, use Restore-DrSite -Node. If this is a new host, stop the server and repeat the command: "
        + "data that continues the archive is then used, and any other is moved aside.";

    public override bool HasInstanceFiles => true;

    public override bool IsOnlyServer => true;

    public override void Check(DeploymentSession deployment) => _ = (deployment.Postgres, deployment.PgBackRest);

    // A Zabbix server that has outlived its database waits for it forever, also when it is told to stop.
    public override bool MayHang(DrTopology topology, string unit) =>
        unit == new NodePaths(topology, PlatformLayout.Debian).ZabbixServerUnit;

    public override Task<DeploymentState> ExamineAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation) =>
        EmptyInstance.AddAsync(deployment, state, cancellation);

    // A fenced start.conf differs from its archive. A repeated command would restore it, and so lift half of the fence.
    public override async Task<ArchivedNode> KeepAsync(
        DeploymentSession deployment, ArchivedNode archived, NewHost host, CancellationToken cancellation)
    {
        if (!host.Node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            return await SurvivorFiles.KeepAsync(deployment, archived, host, cancellation).ConfigureAwait(false);
        }

        var fenced = await StartConfBlock.FindAsync(host.Node, host.Paths.DatabaseUnit, cancellation)
            .ConfigureAwait(false);
        return fenced is null ? archived : archived with { Kept = [.. archived.Kept, fenced] };
    }

    public override IEnumerable<DrPlanStep?> CorrectSettings(ClusterToRestore facts, string user)
    {
        var (target, data) = (facts.Target, facts.Target.DataDirectory);
        var addresses = ReplaceAddresses.InData(target.Node, data, facts.Move, target.Run);

        // On RHEL, the backup set and the archive both have the files, and the newer ones count. The first run has
        // replaced the addresses in those of the archive.
        var newest = facts.DataFilesAt >= facts.Path.Set.StartedAt ? target.AsidePath : data;
        var carry = CarrySettings.Plan(target, newest, data, user);
        return
        [
            addresses is null ? null : addresses with { Files = [$"{data}/postgresql.conf"] },
            (newest == data ? carry.InPlace() : carry).WithoutStandby(target),
        ];
    }
}
