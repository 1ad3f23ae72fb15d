using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Checks.Readiness.Server;

/// <summary>Names the standbys of a single server. The topology lacks them, so no recovery rebuilds them.</summary>
internal sealed class AttachedStandbys : NodeCheck<IReadOnlyList<string>>
{
    private const string Expected = "no standby";

    private const string Remedy = "In a recovery, pass -AcceptStandbyRebuild to Restore-PgPointInTime, and then "
        + "rebuild the standby with pg_basebackup. If you are prepared for that, accept this warning in "
        + "readiness.accepted.";

    public override string Id => "server.standbys";

    public override string Title => "No standby has to be rebuilt by hand after a recovery";

    public override string Tries => "Single server: looks for physical WAL senders and slots, and for "
        + "synchronous_standby_names, as Restore-PgPointInTime does.";

    public override string? NotApplicable(DrTopology topology) => Sections.OnlyObserves(topology);

    public override DrCheck Evaluate(DrTopologyNode node, IReadOnlyList<string> facts, CheckThresholds limits)
    {
        var actual = string.Join("; ", facts);
        var finding = $"the server has a standby ({actual}). Backups and the undo work, but the cutover of a recovery "
            + "needs your consent to rebuild that standby by hand";
        return facts.Count == 0
            ? Verdict.Pass(node.Name, Expected, Expected)
            : Verdict.Warn(node.Name, Expected, actual, finding, Remedy);
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    protected override async Task<IReadOnlyList<string>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        // The search tolerates a stopped server, whose senders and slots it cannot see.
        var deployment = context.Deployment;
        await deployment.Postgres.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var server = await ServerToRecover.LookAsync(deployment, node, "readiness", cancellation).ConfigureAwait(false);
        return await VerifyNoStandby.Plan(server).ReadAsync(node, deployment.Topology.Postgres!, cancellation)
            .ConfigureAwait(false);
    }
}
