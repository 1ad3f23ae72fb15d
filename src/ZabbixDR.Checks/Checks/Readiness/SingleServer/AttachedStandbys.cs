using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Checks.Readiness.SingleServer;

/// <summary>Names the standbys of a single server. The topology lacks them, so no recovery rebuilds them.</summary>
internal sealed class AttachedStandbys : StateCheck
{
    private const string Expected = "no standby";

    private const string Remedy = "Plan for its rebuild with pg_basebackup after Restore-PgPointInTime. Then accept "
        + "this warning in readiness.accepted.";

    public override string Id => "server.standbys";

    public override string Title => "No standby must be rebuilt by hand after a recovery";

    public override string Tries => "Single server: lists the clients that stream WAL from it.";

    public override StateParts Parts => StateParts.ServerDetails;

    /// <summary>The standbys in words; empty if there is none.</summary>
    public static string NamesOf(ServerFacts server) => string.Join(
        ", ", server.Senders.Select(one => one.Address is "" ? one.Name : $"{one.Name} at {one.Address}"));

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
    [
        state.Primary?.Facts.Value switch
        {
            null => Unexamined.Primary(state, Expected),
            { Senders: [] } => Verdict.Pass(state.Primary.Name, Expected, Expected),
            var facts => Verdict.Warn(
                state.Primary.Name,
                Expected,
                NamesOf(facts),
                $"a standby streams from this server ({NamesOf(facts)}). Backups and the undo work, but the cutover "
                + "of a recovery needs your consent to rebuild that standby by hand",
                Remedy),
        },
    ];
}
