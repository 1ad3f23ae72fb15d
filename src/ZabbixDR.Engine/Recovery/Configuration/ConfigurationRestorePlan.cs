using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>Plans the restore of configuration files. <see cref="Steps"/> has the procedure, in order.</summary>
public static class ConfigurationRestorePlan
{
    /// <summary>The end of the name of a node's observation with the services that the run does not restart.</summary>
    internal const string LeftToRestart = "to restart by you";

    /// <summary>
    /// Checks the archives and the nodes, and makes the plan. Refuses a restore that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">What to restore.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationArchiveDamaged</c>, <c>ConfigurationOfOtherDeployment</c>, <c>ConfigurationNotArchived</c>,
    /// <c>ConfigurationPathNotArchived</c>, <c>ConfigurationPathNotCovered</c>, <c>ConfigurationOwnersMissing</c>;
    /// <c>EtcdSplit</c> and <c>PatroniSilent</c> before a restart.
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
        var nodes = (await Task.WhenAll(looking).ConfigureAwait(false)).OfType<NodeToRestore>().ToList();
        var state = await ReadDeployment.ForChangeAsync(deployment, PartsFor(nodes, request), cancellation)
            .ConfigureAwait(false);
        var changed = nodes.ConvertAll(node => archives.Nodes[node.Node.Name] with
        {
            Kept = [.. archives.Nodes[node.Node.Name].Files.Entries.Where(one => one.Sha256 is not null)
                .Select(one => one.Path).Except(node.Paths)],
        });
        state = await ArchivedSettings
            .AddAsync(deployment, state, changed, nodes.Select(node => node.Node), cancellation).ConfigureAwait(false);
        return Draft(deployment, state, (archives.Observed, nodes), request, run).ToPlan(deployment, run, request);
    }

    /// <summary>Refuses a restart that is not safe, or lists the steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        (IReadOnlyList<DrObservation> Archives, List<NodeToRestore> Nodes) facts,
        ConfigurationRestoreRequest request,
        string run)
    {
        var parts = PartsFor(facts.Nodes, request);
        if (parts.HasFlag(StateParts.Etcd))
        {
            state.RequireOneUsedEtcdCluster("Planning the restart of etcd or Patroni");
        }

        RequireAgreements(state);
        var replicas = parts.HasFlag(StateParts.PatroniCluster) ? Replicas(deployment, state) : [];
        var nodes = request.RestartService ? facts.Nodes.ConvertAll(node => WithRestarts(node, replicas)) : facts.Nodes;
        return new PlanDraft("Restore configuration files", Steps(state.Topology, run, nodes, request.RestartService))
        {
            Observed =
            [
                .. facts.Archives,
                .. RebuildNotices.For(state.Drift.Differences.Where(one => IsRestored(one, nodes))),
                .. nodes.Where(node => node.LeftToRestart.Any())
                    .Select(node => new DrObservation(
                        $"{node.Node.Name} {LeftToRestart}", string.Join(", ", node.LeftToRestart))),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="nodes">The nodes with their files.</param>
    /// <param name="applies">Whether to put the system's settings into effect. Otherwise the user is told how.</param>
    internal static DrPlanStep[] Steps(
        DrTopology topology, string run, IReadOnlyList<NodeToRestore> nodes, bool applies) =>
    [
        // 1. Write all new files beside the old ones. If that fails on any node, nothing in use was changed.
        .. PlanSteps.InParallel(nodes.Select(node => PrepareFiles.Plan(node, run))),

        // 2. Exchange them by renaming. The old files are kept.
        .. PlanSteps.InParallel(
            nodes.Select(node => PutFilesInPlace.Plan(node, run) with { LeavesSettings = !applies })),
        .. PlanSteps.InParallel(nodes.Select(node => GuardKeptBackups.Plan(topology, node))),

        // 3. Apply kernel settings and the like, which the services may need.
        .. PlanSteps.InParallel(nodes.Where(_ => applies)
            .Select(node => ApplySystemSettings.Plan(node.Node, SystemSetting.Of(node.Paths), run))),

        // 4. Restart services, one after the other: etcd's members and Patroni's replicas last.
        .. from node in nodes
           from service in node.Restarts
           orderby service.Kind
           select RestartService.Plan(node.Node, service, run),
    ];

    // To undo a change is the purpose of this plan, and a lost file is better old than missing. But where a host agrees
    // with the topology, an old file would send its service to a retired repository or data directory.
    private static void RequireAgreements(DeploymentState state)
    {
        var all = state.Descriptions;
        var inUse = all.Archived.Join(all.Hosts, node => node.Name, host => host.Name, (node, host) => node with
        {
            Settings = [.. node.Settings.Where(one => host.Find(one.Name) is { Stated: not null, IsAsStated: true })],
            Unread = [],
        });
        const Agreement Places = Agreement.Scope | Agreement.Version | Agreement.Paths | Agreement.Repositories;
        state.With(all with { Archived = [.. inUse] }).Drift.Require(new(Agreement.None, TopologyAndArchive: Places));
    }

    private static bool IsRestored(Difference difference, List<NodeToRestore> nodes) =>
        difference.Sides == Sides.TopologyAndArchive
        && nodes.Exists(node => node.Node.Name == difference.Node && node.Paths.Intersect(difference.Files).Any());

    // Files alone are restored in any state, so no service is asked for them.
    private static StateParts PartsFor(List<NodeToRestore> nodes, ConfigurationRestoreRequest request)
    {
        var services = request.RestartService ? nodes.SelectMany(node => node.Services) : [];
        var kinds = services.Select(service => service.Kind).ToList();
        if (kinds.Contains(ServiceKind.Patroni))
        {
            return StateParts.Etcd | StateParts.PatroniCluster;
        }

        return kinds.Contains(ServiceKind.Etcd) ? StateParts.Etcd : StateParts.None;
    }

    // Patroni's restart stops PostgreSQL. The leader is left to the user, who can switch over first. So are the
    // firewall and sshd: the only rollback of a firewall is to stop it, which would open a host that is in service.
    private static NodeToRestore WithRestarts(NodeToRestore node, List<string> replicas) => node with
    {
        Restarts =
        [
            .. node.Services.Where(service => !service.CanLockOut)
                .Where(service => service.Kind != ServiceKind.Patroni || replicas.Contains(node.Node.Name)),
        ],
    };

    private static List<string> Replicas(DeploymentSession deployment, DeploymentState state)
    {
        var scope = deployment.Patroni.Settings.Scope;
        var cluster = state.Patroni
            ?? throw PatroniClient.PatroniSilent(scope, state.Servers.Select(server => server.Patroni));
        return
        [
            .. cluster.Members.Where(_ => cluster.Leader is not null)
                .Select(member => PatroniTarget.Of(deployment, cluster, member.Name))
                .Where(target => !target.Leads).Select(target => target.Node.Name)
                .Except(state.Writers.Select(server => server.Name)),
        ];
    }
}
