using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// Plans the rebuild of lost nodes on new hosts, while the others serve. <see cref="Steps"/> has the procedure, in
/// order.
/// </summary>
public static class SiteRestorePlan
{
    private const string NotYet = "Its package may have started it with different settings and its own data.";
    private const string FilesStay = "Not needed: the old files are kept.";
    private const string PatroniBuilds = "Patroni copies the data from a backup or from the primary.";
    private const string ZabbixFollows =
        "The database is running. If another server is active, this one becomes a standby.";

    /// <summary>
    /// Checks the hosts and what is left of the deployment, and makes the plan. Refuses a rebuild that cannot succeed.
    /// Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <exception cref="DrException">
    /// <c>HostsNotPrepared</c>, <c>NothingToRebuild</c>, <c>EtcdHasNoHealthyMember</c>, <c>EtcdRemovalCostsQuorum</c>,
    /// <c>EtcdConfigUnsupported</c>, <c>NoPrimary</c>, <c>ConfigurationArchiveDamaged</c>,
    /// <c>ConfigurationNotArchived</c>, <c>ConfigurationOwnersMissing</c>, <c>DataDirectoryUnfit</c>,
    /// <c>DataRoomMissing</c>, <c>EtcdSplit</c>, and those of a host that does not answer or is another one than the
    /// topology names.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, SiteRestoreRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>The nodes of a site. Upper and lower case do not matter.</summary>
    /// <exception cref="DrException"><c>SiteUnknown</c>, <c>NodeRequired</c>.</exception>
    public static IReadOnlyList<INode> NodesOf(DeploymentSession deployment, string site)
    {
        OnlyServer.RequireSites(deployment);
        var nodes = deployment.Nodes.All.Where(
            node => string.Equals(node.Definition.Site, site, StringComparison.OrdinalIgnoreCase)).ToList();
        return nodes.Count > 0 ? nodes : throw SiteNames.SiteUnknown(deployment.Topology, site);
    }

    /// <summary>Makes the plan for a given run id.</summary>
    internal static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, SiteRestoreRequest request, string run, CancellationToken cancellation)
    {
        var nodes = request.Archives.Keys.Select(deployment.Nodes.Get).ToList();
        var servers = deployment.Topology.Postgres is not null
            ? StateParts.PatroniCluster | StateParts.ServerProcesses
            : StateParts.None;
        var reading = ReadDeployment.ForChangeAsync(deployment, StateParts.Etcd | servers, cancellation);
        return OneLook.PlanAsync(() => MakeAsync(deployment, request, nodes, reading, run, cancellation));
    }

    private static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment,
        SiteRestoreRequest request,
        List<INode> nodes,
        Task<DeploymentState> reading,
        string run,
        CancellationToken cancellation)
    {
        // If several of them fail, the error of the first is thrown.
        var hosts = NewHost.LookAsync(deployment, nodes, cancellation);
        var archives = ArchivesToRestore.CheckAsync(deployment, request.Archives, cancellation);
        await Task.WhenAll(hosts, archives, reading).ConfigureAwait(false);
        var state = await reading.ConfigureAwait(false);
        await OnlyServer.RequireAsync(deployment, state, cancellation).ConfigureAwait(false);
        var (named, archived) = (await hosts.ConfigureAwait(false), await archives.ConfigureAwait(false));
        archived = await ArchivedAddresses.AddAsync(deployment, archived, request.AdmitNewAddress, cancellation)
            .ConfigureAwait(false);
        var running = SiteToRebuild.Running(state, [.. nodes.Select(node => node.Definition)])
            .Select(deployment.Nodes.Get);
        state = await ArchivedSettings.AddAsync(deployment, state, archived.Nodes.Values, running, cancellation)
            .ConfigureAwait(false);
        (state, archived) = await ArchivedSettings.KeepCorrectionsAsync(deployment, state, archived, cancellation)
            .ConfigureAwait(false);

        // Before the packages: with an outdated topology, the operator would be told to install the wrong version.
        state.Drift.Require(new(Needs(state.Topology, nodes).TopologyAndCluster));
        var facts = await SiteFacts.ReadAsync(deployment, state, (named, archived), run, cancellation)
            .ConfigureAwait(false);
        var plan = Draft(deployment, state, facts, run).ToPlan(deployment, run, request);
        var rebuilt = facts.Hosts.Select(host => archived.Nodes[host.Node.Name]);
        var left = await OtherFilesLeft.ReadAsync(deployment, rebuilt, cancellation).ConfigureAwait(false);
        return left.AddTo(plan with { ToDo = [.. plan.ToDo, .. ToDoAfterFailover(deployment, plan, nodes)] });
    }

    // The failover's own list is days old by now, and the scenario of a healthy deployment names no task.
    private static IEnumerable<string> ToDoAfterFailover(DeploymentSession deployment, DrPlan plan, List<INode> nodes)
    {
        var last = KnownRuns.ReadHere(
                deployment.Journals,
                run => run.HasSucceeded && run.Plan.Runbook is "Failover" or "Switchback" or "ClusterRestore")
            .FirstOrDefault();
        var server = nodes.Find(node => node.Definition.Roles.Contains(NodeRole.Postgres));
        return last?.Plan.Runbook != "Failover" || server is null || plan.Steps.Count == 0 ? [] :
        [
            .. last.Plan.Steps.OfType<RunStep>().Where(step => step.Node is not null && last.HasBegun(step))
                .SelectMany(step => step.ToDo()).Where(task => task.Node is null)
                .Select(task => $"Since the failover {last.Plan.Id}: {task.Text}"),
            $"To move the service back: {new CmdletCall("Invoke-DrSwitchback").On(server.Definition.Site)}",
        ];
    }

    /// <summary>Refuses a rebuild that cannot succeed, or lists its steps.</summary>
    internal static PlanDraft Draft(DeploymentSession deployment, DeploymentState state, SiteFacts facts, string run)
    {
        var site = SiteToRebuild.Of(deployment, state, facts);
        List<INode> nodes = [.. site.Hosts.Select(host => host.Node)];
        var restored = state.Descriptions.Archived.IntersectBy(nodes.Select(node => node.Name), node => node.Name);
        state = state.With(state.Descriptions with { Archived = [.. restored] });
        state.Drift.Require(Needs(state.Topology, nodes));
        List<(string, HostMove)> moves =
            [.. site.Hosts.Select(host => (host.Node.Name, host.Move)), .. site.Move.Findings(site.Primary)];
        AddressRules.Require(moves);
        var names = string.Join(", ", site.Hosts.Select(host => host.Node.Name));
        var steps = Steps(deployment, run, site);
        return new PlanDraft($"Rebuild {names} on new hosts", steps)
        {
            Observed =
            [
                .. site.Archives,
                .. facts.Notices,
                .. SiteRestoreRequest.Observe(state.Topology, nodes, facts.IsZabbixDown),
                .. site.Hosts.Select(host => new DrObservation($"{host.Node.Name} lost", host.Describe())),
                .. site.Hosts.SelectMany(host => RebuildNotices.For(host.Node.Name, host.Left)),
                .. RebuildNotices.OfArchives(state),
                .. AddressRules.Observed(moves),
                .. RebuildNotices.OfRenewal(state.Topology, steps),
                .. site.Voters.Select(voter => new DrObservation($"{voter} etcd", "a healthy voter")),
                .. site.Primary is { } primary
                    ? [new("primary", $"{primary.Name}, {ByteSize.ToText(site.DatabaseSize)}")]
                    : Array.Empty<DrObservation>(),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static DrPlanStep[] Steps(DeploymentSession deployment, string run, SiteToRebuild site)
    {
        var hosts = site.Hosts;
        var files = hosts.Select(host => host.Files).OfType<NodeToRestore>().ToList();
        var servers = hosts.Where(host => host.Server is not null).ToList();
        var zabbix = hosts.Select(host => host.Zabbix).OfType<StartedZabbix>().ToList();
        var backup = site.UnfitBackup is { } unfit ? TakeBackup(deployment, run, site, unfit) : null;
        var restarts = site.Move.Restarts(deployment.Topology, run).ToList();
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Take a full backup, if Patroni could build no replica from the newest one.
            backup,

            // 2. Write the configuration files beside those of the packages, on all hosts.
            .. PlanSteps.InParallel(
                files.Select(node => PrepareFiles.Plan(node, run) with { Undo = FilesStay })),

            // 3. Put them in place, and start Patroni and Zabbix. Patroni builds the replica during the next steps.
            //    If the hosts have new addresses, the survivors learn them first.
            .. site.Move.Edit(deployment.Topology, site.Primary, run),
            .. PlanSteps.InParallel(hosts.SelectMany(host => Rebuild(deployment, run, host, site.Primary))),
            TrustNewHostKeys.Plan(deployment, hosts.Select(host => host.Node)),

            // 4. Replace the lost members of etcd: first remove them, then add the new ones one after the other.
            //    The waits do not run meanwhile: one for a large replica would hold back an error of etcd for hours.
            .. PlanSteps.SideBySide(
                PlanSteps.InParallel(hosts.Select(
                    host => CronPause.StartUnpaused(host.Node, CronPause.Without(host.Cron, host.Services), run))),
                [.. site.LostMembers.Select(member => RemoveLostMember.Plan(member, site.Voters)), .. Join(site)]),

            // 5. Wait until all of them work, and start them at each boot from now on.
            .. PlanSteps.InParallel(
                servers.Select(server => WaitForReplica.Plan(server.Node, site.Primary!, site.DatabaseSize))),
            .. servers.SelectMany(host => LinkWal.OfStandby(host.Server!, host.Layout, site.Primary!)),
            .. PlanSteps.InParallel([
                .. servers.SelectMany(host => EditData(host, site.Primary!, run)),
                servers.Count > 0 && site.IsSynchronous ? WaitForSyncStandby.Plan() : null,
                zabbix.Count > 0 ? WaitForZabbix.Plan(zabbix) : null,
                .. hosts.Where(host => host.Units.Count > 0)
                    .Select(host => EnableUnits.Plan("enable", host.Node, host.Units)),
                .. hosts.Select(host => host.Cron?.Start(run)),
                .. hosts.Select(host => VerifyLayout.Plan(host.Node, host.Layout)),
                .. hosts.Select(host => CollectReplacedFiles.Plan(host.Node, host.Files, host.Move, run)),
                backup is null ? null : FinalSteps.DeleteBackupFiles(deployment.Nodes.Get(backup.Node!), run),
            ]),

            // 6. Restart the surviving Zabbix servers if their settings have changed. A rebuilt one can take over now.
            .. restarts,
            restarts.Exists(step => step.InterruptsZabbix)
                ? WaitForZabbix.Plan() with { Id = "wait-zabbix-again" }
                : null,
        ];
        return [.. steps.OfType<DrPlanStep>()];
    }

    // Only a repository's own host knows its path, so no running host can confirm that of a lost one.
    private static NeededAgreements Needs(DrTopology topology, List<INode> nodes)
    {
        var needs = RebuildAgreements.Joining;
        if (nodes.Exists(node => node.Definition.Roles.Contains(NodeRole.Postgres)))
        {
            needs = needs with { TopologyAndCluster = Agreement.Scope | Agreement.Version };
        }

        return nodes.Exists(node => RepositoryHost.IsHost(topology, node.Definition))
            ? needs with { TopologyAndArchive = needs.TopologyAndArchive | Agreement.Repositories }
            : needs;
    }

    private static TakeFullBackup TakeBackup(
        DeploymentSession deployment, string run, SiteToRebuild site, PgBackRestBackup unfit)
    {
        var node = RepositoryHost.Of(deployment, unfit.Repository) ?? site.Primary!;
        return FinalSteps.BackUp(deployment, node, unfit.Repository, site.DatabaseSize, run) with
        {
            Why = $"{unfit.Label}, the newest set, " + unfit switch
            {
                { HasPageErrors: true } => "has damaged pages. Patroni would restore them into the replica.",
                { IsDamaged: true } => $"{SetDamage.Describe(unfit)}. The replica would have empty pages there.",
                { IsPastRetention: true } => "is past the retention. The replica would wait for WAL that has expired.",
                _ => "ended after the primary had left its timeline. "
                    + "Patroni would restore it, and the replica would never start.",
            },
        };
    }

    // Running services do not read the new files yet. What the packages have started is stopped. Then the system's
    // settings are applied, the mounts and timers start, and the services that need no other new host.
    private static IEnumerable<DrPlanStep> Rebuild(
        DeploymentSession deployment, string run, HostToRebuild host, INode? primary)
    {
        var collects = host.ZabbixUnit is not null || host.Node.Definition.Roles.Contains(NodeRole.Proxy);
        IEnumerable<DrPlanStep?> steps =
        [
            host.Cron?.Stop(),
            host.Files is { } files ? PutFilesInPlace.Plan(files, run) with { Undo = FilesStay } : null,
            .. host.Units.Select(unit => Fence(host.Node, unit, run)),
            ReplaceAddresses.Plan(host.Node, host.Move, run),
            AddHostNames.Plan(host.Node, host.Move.MissingNames),
            host.Files is null ? null : GuardKeptBackups.Plan(deployment.Topology, host.Files),
            ApplySystemSettings.OnNewHost(host.Node, host.Settings, run),
            host.OwnUnits.Count > 0 ? EnableUnits.Plan("own-units", host.Node, host.OwnUnits) : null,
            .. host.Member is { } member ? DataOnNewHost.MoveAside(member) : [],
            .. host.Server is { } server
                ? BuildReplica(deployment.Topology.Postgres!.User, server, host.HasOldData)
                : [],
            collects && primary is not null ? RecordItems.Plan(host.Node, primary, run) : null,
            StartServices.Plan(host.Node, [.. host.Services.Where(one => !CronPause.IsCron(one))], run),
            host.ZabbixUnit is { } unit ? UnfenceUnit.Plan(host.Node, unit, ZabbixFollows) : null,
        ];
        return steps.OfType<DrPlanStep>();
    }

    // A replica that was built from a backup has the pg_hba.conf of that day.
    private static DrPlanStep?[] EditData(HostToRebuild host, INode primary, string run) =>
        ReplaceAddresses.InData(host.Node, host.Server!.DataDirectory, host.Move, run, primary) is { } edit
            ? [edit, ReloadServices.Plan(host.Node, [], hasPostgres: true, run)]
            : [];

    private static FenceUnit Fence(INode node, string unit, string run) => FenceUnit.Plan(
        node,
        unit,
        run,
        NotYet,
        "this host is being rebuilt. Resume-DrRun continues, and removes this file.",
        "start it only if you abandon the rebuild");

    /// <summary>Lets Patroni build a replica in an empty data directory.</summary>
    /// <param name="user">The user of PostgreSQL.</param>
    /// <param name="server">The server. Its Patroni is fenced.</param>
    /// <param name="hasOldData">Whether its data directory has content, which is moved aside.</param>
    internal static IEnumerable<DrPlanStep> BuildReplica(string user, ServerToRecover server, bool hasOldData)
    {
        var (node, data) = (server.Node, server.DataDirectory);
        yield return StopLeftoverServer.Plan(node, data, server.BinDirectory, user, NotYet);
        if (hasOldData)
        {
            yield return DataOnNewHost.MoveAside(server, user);
        }

        yield return MakeDataDirectory.Plan(node, data, user);
        yield return UnfenceUnit.Plan(node, server.Unit, PatroniBuilds);
    }

    // Each member starts as a learner, without a vote. The next one follows once it is a healthy voter.
    private static IEnumerable<DrPlanStep> Join(SiteToRebuild site)
    {
        var (voters, cluster) = (site.Voters, site.InitialCluster);
        foreach (var member in site.Hosts.Select(host => host.Member).OfType<MemberToRejoin>())
        {
            cluster = $"{cluster},{member.InitialCluster}";
            yield return AddLearner.Plan(member, voters);
            yield return JoinMember.Plan(member, cluster);
            yield return PromoteLearner.Plan(member, voters, site.JoinLimit);
            yield return RemoveDropIn.Tidy(member);
            voters = [.. voters, member.Node.Name];
        }
    }
}
