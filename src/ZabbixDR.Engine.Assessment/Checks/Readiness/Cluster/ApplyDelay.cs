namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>A standby with recovery_min_apply_delay must replay the delayed WAL before it accepts writes.</summary>
internal sealed class ApplyDelay : Check<IReadOnlyList<NodeAnswer<string>>>
{
    private const string Setting = "recovery_min_apply_delay";
    private const string Expected = "no delay, or the tag nofailover";

    public override string Id => "cluster.apply-delay";

    public override string Title => "No standby that may be promoted delays its replay";

    public override string Tries => "Reads the recovery_min_apply_delay in effect on each server.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPatroni(topology);

    public override StateParts Parts => StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<string>> facts, CheckThresholds limits) =>
        facts.Select(one => one.Value is { } delay ? OfServer(state, one.Node, delay) : one.Unknown(Expected))
            .Concat(Unexamined.Servers(state.Servers, Expected));

    protected override Task<IReadOnlyList<NodeAnswer<string>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        context.ReadEachAsync(
            context.AnsweringServers(state),
            async (node, stop) =>
                (await context.Deployment.Postgres.GetSettingsAsync(node, [Setting], stop)
                    .ConfigureAwait(false))[Setting],
            cancellation);

    private static DrCheck OfServer(DeploymentState state, string node, string milliseconds)
    {
        var delay = TimeSpan.FromMilliseconds(long.Parse(milliseconds, CultureInfo.InvariantCulture));
        if (delay == TimeSpan.Zero)
        {
            return Verdict.Pass(node, Expected, "no delay");
        }

        var actual = $"{Setting} is {Ages.Text(delay)}";
        var member = state.MemberOf(state.Servers.First(server => server.Name == node));
        return member is { NoFailover: true }
            ? Verdict.Pass(node, Expected, $"{actual}, and it is never promoted")
            : Verdict.Warn(
                node,
                Expected,
                actual,
                $"{actual}: a promotion must first replay that much WAL, and commits with remote_apply wait that long",
                $"Remove {Setting} from Patroni's recovery_conf, or give this member the tags nofailover and nosync.");
    }
}
