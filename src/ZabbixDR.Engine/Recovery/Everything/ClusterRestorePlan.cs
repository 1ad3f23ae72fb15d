using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// Plans the rebuild of a deployment of which only backups are left. The configuration files are in place by then.
/// <see cref="Steps"/> has the procedure, in order.
/// </summary>
public static class ClusterRestorePlan
{
    private const string IsRecovered = "Its data is recovered, and PostgreSQL was shut down cleanly.";
    private const string AtDamage = ". If a WAL segment turns out to be damaged, also everything from that segment on";
    private const string NoUndo = "Cannot be undone: new writes are in the new timeline only.";
    private const string BuildsReplica = "Patroni copies the data from the new backup.";
    private const string PrimaryIsUp = "The primary is up. Zabbix does not need to wait for the backup.";

    /// <summary>Checks what the request and the topology tell already before the configuration is restored.</summary>
    /// <exception cref="DrException">
    /// <c>SectionMissing</c>, <c>NotAServer</c>, <c>FreshNeedsPassword</c>, <c>FreshNeedsRoot</c>,
    /// <c>RebuildTargetAmbiguous</c>.
    /// </exception>
    public static void Check(DeploymentSession deployment, ClusterRestoreRequest request)
    {
        RebuildLayout.Of(deployment.Topology).Check(deployment);
        request.RequireConsistent();
        if (request.Node is { } name && deployment.Nodes.With(NodeRole.Postgres).All(node => node.Name != name))
        {
            throw PointInTimeErrors.NotAServer(name);
        }

        if (request is { Immediate: true, Time: not null })
        {
            throw RebuildTargetAmbiguous();
        }

        if (request.Time is { } time && time > Clock.Now)
        {
            throw PointInTimeErrors.TargetInFuture(RecoveryTarget.To(time, exclusive: false));
        }

        if (request.Repository is { } number)
        {
            RepositoryHost.Demand(deployment.Topology, number);
        }
    }

    /// <summary>
    /// Checks the hosts and the repository, and makes the plan. Refuses a rebuild that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <exception cref="DrException">
    /// <c>HostsNotPrepared</c>, <c>DeploymentNotLost</c>, <c>LockHeld</c>, <c>RecoveryTargetUnreachable</c>,
    /// <c>RecoveryPathAmbiguous</c>, <c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>, <c>EtcdConfigIncomplete</c>,
    /// <c>EtcdConfigUnsupported</c>, those of <see cref="Check"/>, and those of a host that does not answer or is
    /// another one than the topology names.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, ClusterRestoreRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>The snapshot or the backup set from which a plan takes Patroni's settings; null for none.</summary>
    public static string? SettingsOf(DrPlan plan) =>
        plan.Observed.FirstOrDefault(fact => fact.Name == ClusterRebuild.Settings)?.Value;

    /// <summary>The refusal of a later run, once the same command has restored the configuration.</summary>
    public static DrException AfterFiles(DrException refusal) => refusal.After(new(
        "The configuration is restored. The services stay off until Restore-DrCluster has finished the rebuild. "
        + "So does cron, on a host whose cron jobs were restored."));

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, ClusterRestoreRequest request, string run, CancellationToken cancellation)
    {
        Check(deployment, request);
        var reading = ReadNodeSettings.WithStateAsync(deployment, RebuildRules.Parts, cancellation);
        return await OneLook.PlanAsync(() => MakeAsync(deployment, request, reading, run, cancellation))
            .ConfigureAwait(false);
    }

    private static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment,
        ClusterRestoreRequest request,
        Task<DeploymentState> reading,
        string run,
        CancellationToken cancellation)
    {
        var (archives, hosts, state) = await RebuildRules.ReadAsync(deployment, request.Archives, reading, cancellation)
            .ConfigureAwait(false);
        archives = archives is null ? null : await ArchivedAddresses
            .AddAsync(deployment, archives, request.AdmitNewAddress, cancellation).ConfigureAwait(false);
        hosts = await RebuildRules.RequirePreparedAsync(deployment, hosts, archives?.Nodes, cancellation)
            .ConfigureAwait(false);
        state = await RebuildLayout.Of(deployment.Topology).ExamineAsync(deployment, state, cancellation)
            .ConfigureAwait(false);
        RebuildRules.RequireLost(state);
        state.Drift.Require(RebuildAgreements.Database);
        RebuildRules.RequireNoUpgrade(hosts, isAllowed: request.UpgradeSchema || request.LeaveZabbixStopped);
        var facts = ClusterToRestore.ReadAsync(deployment, state, (hosts, archives), request, run, cancellation);
        var left = OtherFilesLeft.ReadAsync(deployment, archives?.Nodes.Values ?? [], cancellation);
        await Task.WhenAll(facts, left).ConfigureAwait(false);
        var plan = Draft(deployment, state, await facts.ConfigureAwait(false), run).ToPlan(deployment, run, request);
        return (await left.ConfigureAwait(false)).AddTo(plan);
    }

    /// <summary>Refuses a deployment that is not lost, or lists the steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, ClusterToRestore facts, string run)
    {
        RebuildRules.RequireLost(state);
        if (facts is { Chosen.KeepHistory: true, HasLaterValues: false })
        {
            throw HistoryErrors.HistoryNotOnHost(facts.Target.Node.Name);
        }

        var set = facts.Path.Set;
        state.With(state.Descriptions with { Set = set }).Drift.Require(RebuildAgreements.Database);
        var time = facts.Goal.Kind switch
        {
            RecoveryTargetKind.Time => $", as of {facts.Goal}",
            RecoveryTargetKind.Immediate => $", as of the end of {set.Label}",
            _ => "",
        };
        var steps = Steps(deployment, run, facts);
        var backup = steps.OfType<TakeFullBackup>().Single();
        var source = facts.StartsAt is null ? $"from backups{time}" : "on the data that has survived";
        return new PlanDraft($"Rebuild the whole deployment {source}", steps)
        {
            Loses = facts.Loss + (facts is { StopsAtGap: true, Path.Gap: null, StartsAt: null } ? AtDamage : "")
                + EarlierDatabase.Loss(facts.Path.Use),
            ToDo = [.. EarlierDatabase.ToDo(deployment.Topology, facts.Path.Use, backup.Repository)],
            Observed =
            [
                new("set", $"{set.Label} in repository {set.Repository}, of database {set.SystemIdentifier}"),
                new("timeline", $"{facts.Path.Timeline}"),
                new("recovered on", $"{facts.Target.Node.Name}, {facts.Target.DataDirectory}"),
                .. RebuildLayout.Of(deployment.Topology).Observed(facts),
                .. EmptyInstance.Observed(state),
                .. facts.Notices,
                .. RebuildNotices.OfRenewal(deployment.Topology, steps),
            ],
        };
    }

    /// <summary>The procedure: all steps, in order. A single server has no members of etcd, and no replicas.</summary>
    internal static DrPlanStep[] Steps(DeploymentSession deployment, string run, ClusterToRestore facts)
    {
        var (target, replicas, set) = (facts.Target, facts.Replicas, facts.Path.Set);
        var (topology, postgres) = (deployment.Topology, deployment.Topology.Postgres!);
        var layout = RebuildLayout.Of(topology);

        // Patroni builds the replicas from the first repository with sets. After a rollback to a kept set of another
        // one, none of those is in the new history. A newest set that is damaged, or of another database, must be
        // superseded too.
        var needsReplicaSet = set.IsPastRetention
            || (replicas.Count > 0 && facts.Path.Use is { IsReplicaSetDamaged: true } or { NeedsUpgrade: true });
        var backupRepository = (needsReplicaSet ? facts.Path.Use.OfReplicas : null) ?? set.Repository;
        var backupNode = RepositoryHost.Of(deployment, backupRepository) ?? target.Node;
        var canKeep = RepositoryHost.Demand(topology, backupRepository).KeepsBackups;
        var keepsHistory = facts is { HasLaterValues: true, Chosen.SkipHistory: false };
        List<INode> servers = [target.Node, .. replicas.Select(one => one.Node)];
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Stop what the packages have started, apply the systems' settings, and move the old database aside.
            .. PlanSteps.InParallel([
                .. facts.Crons.Select(cron => cron.Stop()),
                .. facts.Units.Select(one => HostFilesPlan.Fence(topology, one.Node, one.Unit, run)),
            ]),
            .. PlanSteps.InParallel([
                .. deployment.Nodes.All.Select(node => GuardKeptBackups.Plan(
                    topology, node, new([], [.. facts.Outgrown[node.Name]]), facts.Path.Use.KeptIn)),
                .. facts.SystemSettings.Select(host => ApplySystemSettings.OnNewHost(host.Node, host.Settings, run)),
                .. Start(node => !node.Definition.Roles.Contains(NodeRole.Postgres)),
                .. StartTlsServers(),
                .. facts.Replicas.Prepend(target).SelectMany(server => ClearData(server, facts, postgres.User, layout)),
            ]),
            TrustNewHostKeys.Plan(deployment, deployment.Nodes.All),

            // 2. Archive the WAL that has survived, and empty the WAL volumes. Then found a new etcd cluster, and
            //    meanwhile recover PostgreSQL on one node, without Patroni.
            .. facts.OwnWal?.Archive(deployment, facts) ?? [],
            .. PlanSteps.InParallel(replicas.Prepend(target).Select(one => ClearWal(one, facts, postgres.User))),
            .. PlanSteps.SideBySide(layout.DuringRestore(deployment, facts), Recover(deployment, facts)),

            // 3. Start Patroni or PostgreSQL's own unit there. It becomes the primary, and Zabbix can start.
            .. layout.BeforeStart(facts),
            UnfenceUnit.Plan(target.Node, target.Unit, IsRecovered) with { PointOfNoReturn = true },
            WaitForWrites.For(deployment, target.Node, "its new timeline", facts.Path.Timeline, NoUndo),
            .. PlanSteps.SideBySide(
                PlanSteps.InParallel(deployment.Nodes.All.Where(RecordItems.IsFor)
                    .Select(node => RecordItems.Plan(node, target.Node, run))),
                Start(node => node.Name == target.Node.Name),
                [facts.Zabbix.Count == 0 ? null : CompareZabbix()]),
            .. PlanSteps.InParallel([
                .. facts.LeavesZabbixStopped ? [] : facts.Zabbix.Select(server => layout.BeforeZabbix(server.Node)),
                .. facts.Zabbix.Select(DrPlanStep (server) => facts.LeavesZabbixStopped
                    ? LiftFence.UntilStart(server.Node, server.Unit, enablesAlways: true)
                    : UnfenceUnit.Plan(server.Node, server.Unit, PrimaryIsUp)),
                .. RecordHistory.Plan(deployment, [target.Node, backupNode], [target.Node]),
            ]),

            // 4. Take a full backup on the new timeline. Then Patroni builds the replicas from it. Meanwhile, the other
            //    hosts enable their services at boot.
            BackUp(keep: null),
            .. PlanSteps.InParallel([
                .. replicas.Select(server => UnfenceUnit.Plan(server.Node, server.Unit, BuildsReplica)),
                .. Start(IsReplica),
                .. facts.Services.Select(host => CronPause.StartUnpaused(host.Node, host.Units, run)),
                .. Enable(node => !IsReplica(node)),
                .. facts.Members.Select(RemoveDropIn.Tidy),
                .. replicas.Select(server => WaitForReplica.Plan(server.Node, target.Node, set.DatabaseSize)),
            ]),
            .. replicas.SelectMany(server => LinkWal.OfStandby(server, LayoutOf(facts, server), target.Node)),

            // 5. Verify the result, carry the later history over, and clean up.
            .. PlanSteps.InParallel([
                facts.Zabbix.Count == 0 || facts.LeavesZabbixStopped ? null : WaitForZabbix.Plan(),
                .. Enable(IsReplica),
                .. facts.Layouts.Select(host => VerifyLayout.Plan(host.Node, host.Layout)),
            ]),
            !keepsHistory ? null : KeepHistory.Plan(target, postgres.User, set, []) with
            {
                IsDefault = !facts.Chosen.KeepHistory,
                MayBeUnreadable = !facts.Chosen.KeepHistory,
            },
            .. PlanSteps.InParallel([
                .. FinalSteps.DeleteWorkFiles(target, backupNode),
                .. facts.Crons.Select(cron => cron.Start(run)),
            ]),
            CommitTestMessage.Plan(servers, postgres, run),
        ];
        return [.. steps.OfType<DrPlanStep>()];

        TakeFullBackup BackUp(KeepMark? keep)
        {
            var step = FinalSteps.BackUp(deployment, backupNode, backupRepository, set.DatabaseSize, run, keep);
            step = facts.Path.Use.NeedsUpgrade ? step.AfterUpgrade(deployment, backupNode) : step;
            return step with { Primary = target.Node.Name };
        }

        DrPlanStep CompareZabbix() => CompareZabbixSchema
            .Plan(target.Node, BackUp(canKeep ? new(null, "before-upgrade") : null)).Before(facts.Zabbix) with
        {
            RefusesUpgrade = !facts.MayUpgradeSchema,
        };

        bool IsReplica(INode node) => replicas.Any(server => server.Node.Name == node.Name);

        IEnumerable<DrPlanStep> Enable(Func<INode, bool> isNow) =>
            from service in facts.Units.Except(facts.LeavesZabbixStopped ? facts.Zabbix : [])
            where isNow(service.Node)
            group service.Unit by service.Node into units
            select EnableUnits.Plan("enable", units.Key, [.. units]);

        // The unit of a pooler may require that of Patroni.
        IEnumerable<DrPlanStep?> Start(Func<INode, bool> isNow) => facts.Services.Where(host => isNow(host.Node))
            .Select(host => StartServices.Plan(host.Node, [.. host.Units.Where(IsOtherService)], run));

        // The restore and the backup connect to pgBackRest on other hosts, also on those of the replicas.
        IEnumerable<DrPlanStep?> StartTlsServers() => facts.Services
            .Select(host => StartServices.Plan(host.Node, [.. host.Units.Where(IsTlsServer)], run))
            .Select(step => step is null ? null : step with { Id = $"pgbackrest-{step.Node}" });

        static bool IsTlsServer(string unit) => unit.Contains("backrest", StringComparison.OrdinalIgnoreCase);

        static bool IsOtherService(string unit) => !IsTlsServer(unit) && !CronPause.IsCron(unit);
    }

    // Restores the backup, or takes the server's own data. The data is then recovered, tested and shut down.
    private static IEnumerable<DrPlanStep?> Recover(DeploymentSession deployment, ClusterToRestore facts)
    {
        var (target, set, user) = (facts.Target, facts.Path.Set, deployment.Topology.Postgres!.User);
        var (goal, timeline, layout) = (facts.Goal, facts.Path.Timeline, RebuildLayout.Of(deployment.Topology));
        var settings = facts.StartsAt is null ? [] : UseSurvivingData.Settings(timeline);
        var server = target.Standalone(deployment, set, target.DataDirectory, settings)
            .EndingBefore(facts.Path.Gap?.Hole).Above(timeline, facts.Path.Use.HiddenTimeline);
        return
        [
            facts.StartsAt is null
                ? RestoreBackupSet.Plan(deployment, target, new(set, goal, timeline, target.DataDirectory))
                : UseSurvivingData.Plan(target, user, set),
            facts.OwnWal?.AddTo(facts, user),
            RecoverToTarget.Plan(target, server, goal) with
            {
                Repository = set.Repository,
                EndOfSet = goal.Kind == RecoveryTargetKind.Immediate ? set.StoppedAt : null,
                StopsAtGap = facts is { StopsAtGap: true, StartsAt: null },
                NotAfter = facts.Path.Gap is null ? null : facts.Time,
            },
            CheckRecoveredData.Plan(target, server, goal, facts.Path) with
            {
                Saved = facts.OwnWal?.Server == target ? facts.OwnWal.Saved : null,
                Checkpoint = facts.StartsAt?.ToString(),
                MayMiss = facts is { MayMissCommits: true, StartsAt: null },
                AcceptsDamage = facts.AcceptsDamage,
                ComparesZabbix = true,
            },
            SetServicePasswords
                .Plan(target.Node, server, layout.PatroniNodes(facts), facts.Zabbix.Select(one => one.Node))
                .WithoutChanges(),
            AdvanceIds.Plan(target, server, primary: null),
            PrepareRecoveredData.Plan(target, server, facts.Chosen, facts.Zabbix.Count > 0, primary: null) with
            {
                Chosen = facts.Chosen,
            },
            StopStandaloneServer.Plan(target, server),
            LinkWal.Plan(target, LayoutOf(facts, target)),
            .. layout.CorrectSettings(facts, user),
        ];
    }

    // The link of the old data may be newer than the archive.
    private static IEnumerable<LayoutEntry> LayoutOf(ClusterToRestore facts, ServerToRecover server) =>
    [
        .. facts.Found.GetValueOrDefault(server.Node.Name)?.Link ?? [],
        .. facts.Layouts.Where(host => host.Node.Name == server.Node.Name).SelectMany(host => host.Layout),
    ];

    /// <error>A rebuild was given both a time and the end of a backup set as its target.</error>
    private static DrException RebuildTargetAmbiguous() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading the recovery target",
        "-TargetTime and the end of a backup set are two targets",
        "Specify only one of them. To recover to a time from a specific set, use -BackupSet with -TargetTime.");

    // pgBackRest restores only into an existing, empty directory.
    private static IEnumerable<DrPlanStep> ClearData(
        ServerToRecover server, ClusterToRestore facts, string user, RebuildLayout layout)
    {
        var why = $"Its package may have started it. {layout.EarlyStart}.";
        yield return StopLeftoverServer.Plan(server.Node, server.DataDirectory, server.BinDirectory, user, why);
        if (facts.OldData.Contains(server))
        {
            yield return facts.Found.GetValueOrDefault(server.Node.Name) is { IsMountPoint: true }
                ? EmptyDataVolume.Plan(server, user)
                : DataOnNewHost.MoveAside(server, user);
        }
        else if (facts.DataFilesAt is not null)
        {
            yield return MoveSettingsAside.Plan(server, user);
        }

        yield return MakeDataDirectory.Plan(server.Node, server.DataDirectory, user);
    }

    // Without a link, the old data may have a pg_wal of its own, as the instance of a package has.
    private static UnlinkWal? ClearWal(ServerToRecover server, ClusterToRestore facts, string user) =>
        facts.Found.GetValueOrDefault(server.Node.Name) switch
        {
            _ when facts.StartsAt is not null => null,
            { OccupiedVolume: { } volume } data when data.Link.Any() =>
                UnlinkWal.Plan(server.Node, server.AsidePath, volume, user, server.Run),
            { OccupiedVolume: { } volume } =>
                UnlinkWal.Plan(server.Node, $"{server.AsidePath}/wal-volume", volume, user, server.Run) with
                {
                    LostLink = volume,
                },
            _ => null,
        };
}
