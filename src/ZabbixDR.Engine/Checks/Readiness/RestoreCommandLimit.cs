using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Patroni's own failover finishes although a repository is dead.</summary>
internal sealed class RestoreCommandLimit : StateCheck
{
    private const string Expected = "a restore_command with a time limit, or none";

    public override string Id => "cluster.restore-command";

    public override string Title => "A dead repository does not block a promotion";

    public override DrCheck Judge(DeploymentState state)
    {
        var standbys = Standbys(state);
        if (standbys.Find(one => RestoreCommand.CanHang(one.Facts.Value?.RestoreCommand)) is { } plain)
        {
            return Verdict.Warn(
                plain.Name,
                Expected,
                "no time limit",
                $"if a repository hangs, {plain} is not promoted until somebody runs Invoke-DrFailover",
                "Run Enable-PgWalArchiving. Before PostgreSQL 14, Patroni then restarts each standby.");
        }

        return standbys.Select(one => one.Facts.Unknown).OfType<DrException>().FirstOrDefault() switch
        {
            { } failure => Verdict.Unknown(failure, Expected),
            _ when standbys.Count == 0 => Verdict.Skipped(null, "there is no standby that answers"),
            _ => Verdict.Pass(null, Expected, Expected),
        };
    }
}
