using ZabbixDR.Engine.Observation.Drift;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The topology file agrees with the running cluster in all that a recovery relies on.</summary>
internal sealed class TopologyCurrent : Check<IReadOnlyList<NodeAnswer<NodeSettings>>>
{
    private const string Expected = "as in the topology file";

    public override string Id => "topology.current";

    public override string Title => "The topology file describes the deployment as it is now";

    public override string Tries =>
        "Reads the members of Patroni and etcd, and each service's files. Compares members, addresses, repositories, "
        + "keys, versions, paths and logins with the topology file.";

    public override string? NotApplicable(DrTopology topology) => Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.Etcd | StateParts.PatroniCluster;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<NodeSettings>> facts, CheckThresholds limits)
    {
        List<NodeSettings> hosts = [.. facts.Select(answer => answer.Value).OfType<NodeSettings>()];
        List<DrCheck> findings =
        [
            .. state.With(new Descriptions { Hosts = hosts }).Drift.Differences.Select(Of),
            .. from answer in facts
               let failure = answer.Failure ?? answer.Value!.Unread.Select(part => part.Failure).FirstOrDefault()
               where failure is not null
               select Verdict.Unknown(failure, Expected) with { Node = answer.Node },
        ];
        if (state is { Topology.Patroni: not null, Keys: null })
        {
            findings.Add(Unexamined.Patroni(state, "the members of the topology"));
        }

        return findings.DefaultIfEmpty(Verdict.Pass(null, Expected, $"{hosts.Count} nodes are {Expected}"));
    }

    protected override Task<IReadOnlyList<NodeAnswer<NodeSettings>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => context.ReadEachAsync(
        context.Deployment.Nodes.All,
        (node, stop) => ReadNodeSettings.WithCredentialsAsync(context.Deployment, node, stop),
        cancellation);

    // No plan takes a repository's key from the topology: each uses the key that the hosts or the archive have.
    internal static DrCheck Of(Difference found) => found.Breaks(Agreement.Other | Agreement.RepositoryKeys)
        ? Verdict.Warn(found.Node, found.Expected, found.Actual, found.Finding, found.Remedy)
        : Verdict.Fail(found.Node, found.Expected, found.Actual, found.Finding, found.Remedy);
}
