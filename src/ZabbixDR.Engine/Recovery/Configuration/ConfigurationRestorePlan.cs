using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>Plans the restore of configuration files. <see cref="Steps"/> has the procedure, in order.</summary>
public static class ConfigurationRestorePlan
{
    /// <summary>
    /// Checks the archives and the nodes, and makes the plan. Refuses a restore that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="request">What to restore.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationArchiveDamaged</c>, <c>ConfigurationOfOtherDeployment</c>, <c>ConfigurationNotArchived</c>,
    /// <c>ConfigurationPathNotArchived</c>, <c>ConfigurationPathNotCovered</c>, <c>ConfigurationOwnersMissing</c>.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, ConfigurationRestoreRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, ConfigurationRestoreRequest request, string run, CancellationToken cancellation)
    {
        var archives = await ArchivesToRestore.CheckAsync(deployment, request.Archives, cancellation)
            .ConfigureAwait(false);
        var looking = request.Files.GroupBy(file => file.Node, StringComparer.Ordinal).Select(files =>
        {
            var (node, archived) = (deployment.Nodes.Get(files.Key), archives.Nodes[files.Key]);
            var paths = files.Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
            return NodeToRestore.LookAsync(deployment, node, archived, paths, cancellation);
        });
        var found = (await Task.WhenAll(looking).ConfigureAwait(false)).OfType<NodeToRestore>().ToList();
        var nodes = request.RestartService
            ? await ChooseRestartsAsync(deployment, found, cancellation).ConfigureAwait(false)
            : found;
        var steps = Steps(run, nodes);
        return NewPlan.Of(deployment, run, request, "Restore configuration files", steps) with
        {
            Observed =
            [
                .. archives.Observed,
                .. nodes.Where(node => node.LeftToRestart.Any())
                    .Select(node => new DrObservation(
                        $"{node.Node.Name} to restart by you", string.Join(", ", node.LeftToRestart))),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="run">The run.</param>
    /// <param name="nodes">The nodes with their files.</param>
    internal static DrPlanStep[] Steps(string run, IReadOnlyList<NodeToRestore> nodes) =>
    [
        // 1. Write all new files beside the old ones. If that fails on any node, nothing in use was changed.
        .. PlanSteps.InParallel(nodes.Select(node => PrepareFiles.Plan(node, run))),

        // 2. Exchange them by renaming. The old files are kept.
        .. PlanSteps.InParallel(nodes.Select(node => PutFilesInPlace.Plan(node, run))),

        // 3. Restart services, one after the other: etcd's members and Patroni's replicas last.
        .. from node in nodes
           from service in node.Restarts
           orderby service.Kind
           select RestartService.Plan(node.Node, service, run),
    ];

    // Patroni's restart stops PostgreSQL. The leader is left to the user, who can switch over first.
    private static async Task<List<NodeToRestore>> ChooseRestartsAsync(
        DeploymentSession deployment, List<NodeToRestore> nodes, CancellationToken cancellation)
    {
        if (!nodes.Exists(node => node.Services.Any(service => service.Kind == ServiceKind.Patroni)))
        {
            return [.. nodes.Select(node => node with { Restarts = node.Services })];
        }

        var cluster = await deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
        var replicas = cluster.Members.Where(member => cluster.Leader is not null)
            .Select(member => PatroniTarget.Of(deployment, cluster, member.Name))
            .Where(target => !target.Leads).Select(target => target.Node.Name).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. nodes.Select(node => node with
            {
                Restarts =
                [
                    .. node.Services.Where(
                        service => service.Kind != ServiceKind.Patroni || replicas.Contains(node.Node.Name)),
                ],
            }),
        ];
    }
}
