using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>Patroni's own failover finishes although a repository is dead.</summary>
internal sealed class RestoreCommandLimit : StateCheck
{
    private const string Expected = "a restore_command with a time limit, or none";

    public override string Id => "cluster.restore-command";

    public override string Title => "A dead repository does not block a promotion";

    public override string Tries => "Reads the restore_command in effect on each standby.";

    public override StateParts Parts => StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        var standbys = state.Servers.Except(state.Writers).ToList();
        var unlimited = standbys.Where(one => RestoreCommand.CanHang(one.Facts.Value?.RestoreCommand))
            .Select(one => Warn(one, LayoutAdvice.IfOtherArchiver(state)));
        var otherwise = standbys.Count == 0
            ? Verdict.Skipped(null, "there is no standby")
            : Verdict.Pass(null, Expected, Expected);
        return unlimited.Concat(Unexamined.Servers(standbys, Expected)).DefaultIfEmpty(otherwise);
    }

    private static DrCheck Warn(ServerReading standby, string caveat) => Verdict.Warn(
        standby.Name,
        Expected,
        "no time limit",
        $"if a repository hangs, {standby} is not promoted until somebody runs Invoke-DrFailover",
        "Run Enable-PgWalArchiving. It reports any setting in patroni.yml that prevents the change. "
            + $"Before PostgreSQL 14, Patroni then restarts each standby.{caveat}");
}
