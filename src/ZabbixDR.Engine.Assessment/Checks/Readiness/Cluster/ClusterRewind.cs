using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>The trial of a rewind from one other server.</summary>
/// <param name="Source">That server.</param>
/// <param name="Obstacle">Why pg_rewind cannot run; null if it can.</param>
/// <param name="Untried">Why the trial could not be made.</param>
internal sealed record RewindFrom(string Source, string? Obstacle, NotTried? Untried);

/// <summary>Patroni can rewind each server from each other one, since any of them may be the next primary.</summary>
internal sealed class ClusterRewind : Check<NodeFact<RewindFrom[]>[]>
{
    private const string Expected = "pg_rewind can run";
    private const string Remedy = "Set use_pg_rewind and wal_log_hints, and let Patroni's rewind user (or its "
        + "superuser) log in from the other servers in pg_hba. Until then, a recovery copies the whole database to "
        + "each standby, and a former primary may need Reset-PatroniMember.";

    public override string Id => "cluster.rewind";

    public override string Title => "A diverged server can be rewound";

    public override string Tries => "Logs in from each server to every other server as Patroni's rewind "
        + "user, and checks the privileges and settings that pg_rewind needs.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    public override StateParts Parts => NodeTrials.Parts;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<RewindFrom[]>[] facts, CheckThresholds limits) =>
        facts.SelectMany(one => one.Evaluate(trials => [EvaluateServer(one.Node, trials)]));

    protected override Task<NodeFact<RewindFrom[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => NodeTrials.OnEachAsync(
        state,
        NodeTrials.Patronis(context.Deployment),
        "the rewind",
        node => Task.WhenAll(state.Servers.Where(source => source.Name != node.Name).Select(async source =>
        {
            var down = NodeTrials.WhyDown(state, source);
            if (down is not null || state.MemberOf(source) is not { } member)
            {
                return new RewindFrom(source.Name, null, down ?? $"Patroni does not list {source.Name}");
            }

            var (obstacle, failure) = await DrException
                .TryAsync(() => RewindTrial.FindObstacleAsync(context.Deployment, node, member, cancellation))
                .ConfigureAwait(false);
            return new RewindFrom(source.Name, obstacle, failure?.Finding);
        })));

    private static DrCheck EvaluateServer(string? node, RewindFrom[] trials)
    {
        if (trials.Select(trial => trial.Obstacle).OfType<string>().FirstOrDefault() is { } obstacle)
        {
            return Verdict.Warn(node, Expected, "it cannot", obstacle, Remedy);
        }

        if (Array.Find(trials, trial => trial.Untried is not null) is { } untried)
        {
            var finding = $"the rewind from {untried.Source} could not be tried: {untried.Untried}";
            return Verdict.Unknown(node, finding, "See Get-DrScenario, and the check cluster.logins.")
                .Because(untried.Untried!.Cause, untried.Untried.Node);
        }

        return trials.Length == 0
            ? Verdict.Skipped(node, "there is no other server")
            : Verdict.Pass(node, Expected, $"from {string.Join(", ", trials.Select(trial => trial.Source))}");
    }
}
