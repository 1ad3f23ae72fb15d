using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Restore-DrSite and Restore-DrCluster would accept the configuration archives for every node.</summary>
internal sealed class RebuildPossible : ICheck
{
    private const string Expected = "Restore-DrSite and Restore-DrCluster accept the configuration archives";

    public string Id => "recovery.rebuild";

    public string Title => "The configuration of every node can be rebuilt on a new host";

    public string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : Sections.OnlyObserves(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation) =>
    [
        await PlanRefusals.JudgeAsync(null, Expected, async () =>
        {
            var archives = await AssumedRebuild.TryAsync(context.Deployment, context.Deployment.Nodes.All, cancellation)
                .ConfigureAwait(false);
            return string.Join(", ", archives.Select(Path.GetFileName));
        }).ConfigureAwait(false),
    ];
}
