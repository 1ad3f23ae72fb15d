using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// Plans the first part of the rebuild of a lost deployment: the configuration files. pgBackRest needs them to read the
/// repository, so the second part cannot be planned before. <see cref="Steps"/> has the procedure, in order.
/// </summary>
public static class HostFilesPlan
{
    private const string FilesStay = "Not needed: the old files are kept.";

    /// <summary>
    /// Checks the archives and the hosts, and makes the plan. Refuses if anything of the deployment still works.
    /// Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <returns>The plan. It has no steps if all files are in place.</returns>
    /// <exception cref="DrException">
    /// <c>HostsNotPrepared</c>, <c>DeploymentNotLost</c>, <c>LockHeld</c>, <c>ConfigurationArchiveDamaged</c>,
    /// <c>ConfigurationNotArchived</c>, <c>ConfigurationOwnersMissing</c>, and those of a host that does not answer or
    /// is another one than the topology names.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, HostFilesRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, HostFilesRequest request, string run, CancellationToken cancellation)
    {
        var reading = ReadDeployment.ForChangeAsync(deployment, RebuildRules.Parts, cancellation);
        return OneLook.PlanAsync(() => MakeAsync(deployment, request, reading, run, cancellation));
    }

    private static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment,
        HostFilesRequest request,
        Task<DeploymentState> reading,
        string run,
        CancellationToken cancellation)
    {
        var (archives, hosts, state) = await RebuildRules.ReadAsync(deployment, request.Archives, reading, cancellation)
            .ConfigureAwait(false);
        var layout = RebuildLayout.Of(deployment.Topology);
        state = await layout.ExamineAsync(deployment, state, cancellation).ConfigureAwait(false);
        archives = await ArchivedAddresses.AddAsync(deployment, archives!, request.AdmitNewAddress, cancellation)
            .ConfigureAwait(false);
        state = await ArchivedSettings.AddAsync(deployment, state, archives.Nodes.Values, [], cancellation)
            .ConfigureAwait(false);
        (state, archives) = await ArchivedSettings.KeepCorrectionsAsync(deployment, state, archives, cancellation)
            .ConfigureAwait(false);

        // Before the packages: with an outdated topology, the operator would be told to install the wrong version.
        if (state.Servers.All(server => server.Postgres.Failure is not null || server.IsEmpty))
        {
            EarlierDatabase.RequireFittingArchive(state, request);
        }

        hosts = await RebuildRules.RequirePreparedAsync(deployment, hosts, archives.Nodes, cancellation)
            .ConfigureAwait(false);
        RebuildRules.RequireLost(state);
        RebuildRules.RequireNoUpgrade(hosts, isAllowed: request.UpgradeSchema || request.LeaveZabbixStopped);
        var moves = archives.Nodes.Values.SelectMany(node => node.Move.Change.Moves).Distinct();
        await AddressRules.RequireOldHostsOffAsync(deployment, [.. moves], cancellation).ConfigureAwait(false);
        var files = await Task.WhenAll(hosts.Select(ReadFilesAsync)).ConfigureAwait(false);
        List<DrObservation> observed =
        [
            .. archives.Observed, .. RebuildNotices.OfUnlisted(archives.UnlistedServers),
            .. RebuildNotices.OfSchema(hosts.Select(host => host.Zabbix), request.LeaveZabbixStopped),
        ];
        return Draft(state, (observed, files), run).ToPlan(deployment, run, request);

        async Task<HostFiles> ReadFilesAsync(NewHost host)
        {
            var archived = await GuardedFiles.KeepAsync(deployment, archives.Nodes[host.Node.Name], host, cancellation)
                .ConfigureAwait(false);
            archived = await layout.KeepAsync(deployment, archived, host, cancellation).ConfigureAwait(false);
            SurvivingData? data = null;
            if (host.Node.Definition.Roles.Contains(NodeRole.Postgres))
            {
                data = await SurvivingData.ReadAsync(deployment, host, cancellation).ConfigureAwait(false);
                var since = archives.Manifests[archived.Archive].CreatedAt;
                data = data with { IsOfOldHost = data.Control?.CreatedAt < since };
                archived = request.IsOfPast || !layout.IsOnlyServer ? archived : await SurvivorFiles
                    .KeepInDataAsync(deployment, archived, (host, data), since, cancellation).ConfigureAwait(false);
            }

            return new HostFiles(
                host,
                await HostToRebuild.FindFilesAsync(deployment, archived, host, cancellation).ConfigureAwait(false),
                await HostToRebuild.FindLeftAsync(deployment, archived, host, cancellation).ConfigureAwait(false))
            {
                Newer = archived.Newer,
                Data = data,
            };
        }
    }

    /// <summary>Refuses a deployment that is not lost, or lists the steps.</summary>
    internal static PlanDraft Draft(
        DeploymentState state, (IReadOnlyList<DrObservation> Archives, HostFiles[] Hosts) facts, string run)
    {
        RebuildRules.RequireLost(state);
        state.Drift.Require(RebuildAgreements.AllFiles);
        var moves = facts.Hosts.Select(one => (one.Host.Node.Name, one.Host.Move)).ToList();
        AddressRules.Require(moves);
        var steps = Array.TrueForAll(
            facts.Hosts, one => one is { Files: null, Host.Move: { Edits: [], Supplied: [], MissingNames: [] } })
            ? []
            : Steps(state.Topology, run, [.. facts.Hosts.Select(one => (one.Host, one.Files, one.Host.OwnUnits))]);
        var notices = facts.Hosts.SelectMany(one => RebuildNotices.For(one.Host.Node.Name, one.Left)
            .Concat(one.Host.Notices).Concat(RebuildNotices.OfSurvivor(one.Host.Node.Name, one.Newer)));
        return new PlanDraft("Put the configuration on the new hosts", steps)
        {
            Observed =
            [
                .. facts.Archives, .. notices, .. RebuildNotices.OfArchives(state), .. AddressRules.Observed(moves),
                .. EmptyInstance.Observed(state),
                .. facts.Hosts.Select(one => one.Data?.Outlook).OfType<string>().Select(RebuildPreview.Observe),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IReadOnlyList<DrPlanStep> Steps(
        DrTopology topology,
        string run,
        IReadOnlyList<(NewHost Host, NodeToRestore? Files, IReadOnlyList<string> OwnUnits)> hosts)
    {
        var files = hosts.Select(host => host.Files?.WithStart([.. host.Host.Units, .. host.Host.Services]))
            .OfType<NodeToRestore>().ToList();
        return
        [
            // 1. Write all files beside their places.
            .. PlanSteps.InParallel(
                files.Select(node => PrepareFiles.Plan(node, run) with { Undo = FilesStay })),

            // 2. Put them in place, and stop what the packages have started. With its configuration and without data,
            //    Patroni would create a new, empty database. A fence that was set before would be moved aside with the
            //    old files. Then replace the addresses that have changed, and raise an outdated retention. The
            //    second run compares it with the sets, which cannot be read yet.
            // 3. Apply the system's settings, and start the mounts and timers of the old hosts. The repository may be
            //    on such a mount, or need a restored CA. The firewall follows in the second run.
            .. PlanSteps.InParallel([
                .. hosts.Select(host => host.Host.Cron?.Stop()),
                .. files.Select(node => PutFilesInPlace.Plan(node, run) with { Undo = FilesStay }),
                .. hosts.SelectMany(
                    host => host.Host.Units, (host, unit) => Fence(topology, host.Host.Node, unit, run)),
                .. hosts.Select(host => ReplaceAddresses.Plan(host.Host.Node, host.Host.Move, run)),
                .. hosts.Select(host => AddHostNames.Plan(host.Host.Node, host.Host.Move.MissingNames)),
                .. files.Select(node =>
                    GuardKeptBackups.Plan(topology, node.Node, node.Retention with { Unproven = [] })),
                .. files.Select(node => ApplySystemSettings.OnNewHost(node.Node, SystemSetting.Of(node.Paths), run)),
                .. hosts.Where(host => host.OwnUnits.Count > 0)
                    .Select(host => EnableUnits.Plan("own-units", host.Host.Node, host.OwnUnits)),
                .. hosts.Select(host => CollectReplacedFiles.Plan(host.Host.Node, host.Files, host.Host.Move, run)),
            ]),
        ];
    }

    /// <summary>Stops a service until the rebuild starts it.</summary>
    internal static FenceUnit Fence(DrTopology topology, INode node, string unit, string run)
    {
        var layout = RebuildLayout.Of(topology);
        var fence = FenceUnit.Plan(
            node,
            unit,
            run,
            $"Its package may have started it. With its configuration, {layout.EarlyStart}.",
            "the whole deployment is being rebuilt. Restore-DrCluster and Resume-DrRun continue, and remove this file.",
            "start it only if you abandon the rebuild");
        return layout.MayHang(topology, unit) ? fence.OrKill() : fence;
    }

    /// <summary>A new host, the files that differ from its archive, and what the rebuild does not bring back.</summary>
    internal sealed record HostFiles(NewHost Host, NodeToRestore? Files, IReadOnlyList<string> Left)
    {
        /// <summary>The files that differ too, and stay because the host has survived.</summary>
        public IReadOnlyList<string> Newer { get; init; } = [];

        public SurvivingData? Data { get; init; }
    }
}
