using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Patroni can rewind each server from each other one, since any of them may be the next primary.</summary>
internal sealed class ClusterRewind : NodeCheck
{
    private const string Expected = "pg_rewind can run";
    private const string Remedy = "Set use_pg_rewind and wal_log_hints, and let Patroni's rewind user (or its "
        + "superuser) log in from the other servers in pg_hba. Until then, a recovery copies the whole database to "
        + "each standby, and a former primary may need Reset-PatroniMember.";

    public override string Id => "cluster.rewind";

    public override string Title => "A diverged server can be rewound";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    public override async Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        var cluster = await context.ClusterAsync(cancellation).ConfigureAwait(false);
        var own = await context.Deployment.Patroni.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var sources = cluster.Members
            .Where(member => member.Name != (own.Name ?? node.Name) && member.Host != node.Definition.Address)
            .Where(member => member is { Port: not null, State: PatroniState.Running or PatroniState.Streaming })
            .ToList();
        foreach (var source in sources)
        {
            var trial = RewindTrial.FindObstacleAsync(context.Deployment, node, source, cancellation);
            if (await trial.ConfigureAwait(false) is { } obstacle)
            {
                return Verdict.Warn(node.Name, Expected, "it cannot", obstacle, Remedy);
            }
        }

        return sources.Count == 0
            ? Verdict.Skipped(node.Name, "no other server runs")
            : Verdict.Pass(node.Name, Expected, $"from {string.Join(", ", sources)}");
    }
}
