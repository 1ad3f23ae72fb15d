using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Restore-DrSite and Restore-DrCluster would accept the configuration archives for every node.</summary>
internal sealed class RebuildPossible : Check<Fact<string>>
{
    private const string Expected = "Restore-DrSite and Restore-DrCluster accept the configuration archives";

    public override string Id => "recovery.rebuild";

    public override string Title => "The configuration of every node can be rebuilt on a new host";

    public override string Tries =>
        "Opens the archives on the management host, and checks each node's files as a rebuild does. Compares their "
        + "repositories, keys, versions, paths, passwords and certificates with the topology file and the hosts.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, Fact<string> facts, CheckThresholds limits) =>
        [PlanRefusals.Evaluate(null, Expected, facts)];

    protected override async Task<Fact<string>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        await DrException.TryAsync(async () =>
        {
            var archives = await AssumedRebuild.TryAsync(context.Deployment, context.Deployment.Nodes.All, cancellation)
                .ConfigureAwait(false);
            return string.Join(", ", archives.Select(Path.GetFileName));
        }).ConfigureAwait(false);
}
