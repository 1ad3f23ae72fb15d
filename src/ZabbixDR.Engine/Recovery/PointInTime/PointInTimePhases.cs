using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Fences;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// The phases that the procedures of <see cref="PointInTimePlan"/> share. A step that is not needed is null.
/// </summary>
internal sealed class PointInTimePhases(DeploymentSession deployment, PointInTimeRecovery recovery)
{
    private const string ZabbixWouldWrite =
        "Its database is about to be replaced. Zabbix would write into it, or at best buffer its values.";
    private const string PatroniWouldStart =
        "This stops Patroni and its PostgreSQL. The primary stops last, since a standby would promote itself. "
            + "Nobody may start PostgreSQL on the old data.";
    private const string IsRecovered = "Its data is recovered, and PostgreSQL was shut down cleanly.";
    private const string NoUndo = "Cannot be undone: new writes are in the new timeline only. The old data is kept.";
    private const string PrimaryIsUp = "The primary is up. Zabbix does not need to wait for the backup.";
    private const string ReplicaCanFollow =
        "The primary is up on the new timeline. This server follows it and cannot become the primary.";

    private readonly StandaloneServer _copy = Standalone(deployment, recovery);

    private PointInTimeRequest Request => recovery.Request;

    private ServerToRecover Target => recovery.Target;

    private string Run => Target.Run;

    private PgBackRestBackup Set => recovery.Path.Set;

    private PostgresSettings Postgres => deployment.Topology.Postgres!;

    private INode? Primary => recovery.Primary?.Node;

    // The primary, if it serves while the copy is recovered.
    private INode? Serving => recovery.StopsFirst ? null : Primary;

    private List<ServerToRecover> Replicas => [.. recovery.Servers.Where(server => server != Target)];

    private IEnumerable<ServerToRecover> Standbys => recovery.Servers.Where(server => server != recovery.Primary);

    // A synchronous standby stops only after the leader's next loop, which Zabbix would have to wait for. So it stops
    // together with Zabbix, unless Zabbix may connect through its host, or an undo may need its data.
    private List<ServerToRecover> EarlyStandbys => recovery is { StopsFirst: false, ReleasesStandbys: true }
        ? [.. Standbys.Where(server => !server.Node.Definition.Roles.Contains(NodeRole.ZabbixServer))]
        : [];

    private INode BackupNode => RepositoryHost.Of(deployment, Set.Repository) ?? Target.Node;

    private PointInTimeRequest Chosen =>
        Request with { Set = Set.Label, Repository = Set.Repository, Timeline = recovery.Path.Timeline };

    private WaitForZabbix? ZabbixIsUp =>
        recovery.Zabbix.Count == 0 || Request.LeaveZabbixStopped ? null : WaitForZabbix.Plan();

    /// <summary>Archives the last WAL, verifies the target, and saves Patroni's configuration.</summary>
    public IEnumerable<DrPlanStep?> Prepare() =>
    [
        Primary is null ? null : ArchiveCurrentWal.Plan(Primary, Postgres, Run) with { For = Chosen },
        VerifyTargetReachable.Plan(Request, recovery.Path),
        SaveConfiguration(),
    ];

    public DrPlanStep? SaveCurrentPasswords() =>
        Primary is null ? null : SavePasswords.Plan(Target.Node, Primary, Postgres, Run);

    /// <summary>Stops the service before the restore. What the data in use has is saved for the examination.</summary>
    public IEnumerable<DrPlanStep?> StopBeforeRestore() =>
        Stop(Primary is null ? null : SaveDataInUse.Plan(Target, Primary, Postgres));

    /// <summary>Stops the service for the cutover. The copy gets the ids that Zabbix has used meanwhile.</summary>
    public IEnumerable<DrPlanStep?> StopForCutover() =>
        Stop(AdvanceIds.Plan(Target, _copy, Serving).Again()).Prepend(WriteCheckpoint.Plan(Primary!));

    public DrPlanStep RestoreBeside()
    {
        var command = RestoreCommands.AsCopy(RestoreCommand(withLinks: false), _copy.DataDirectory);
        var step = RestoreBackupSet.Plan(Target, _copy.DataDirectory, _copy.Settings.User, command, Set);
        return step.SeededFrom(Target.DataDirectory) with
        {
            IsBackground = !recovery.StopsFirst,
            Leaves = recovery.Leaves,
            Destructive = false,
        };
    }

    public DrPlanStep RestoreInPlace()
    {
        var command = RestoreCommand(withLinks: true);
        var step = RestoreBackupSet.Plan(Target, _copy.DataDirectory, _copy.Settings.User, command, Set);
        return step with { Destructive = true };
    }

    /// <summary>Replays WAL up to the target. PostgreSQL runs without Patroni and archiving.</summary>
    public IEnumerable<DrPlanStep?> Recover() =>
    [
        RecoverToTarget.Plan(Target, _copy, Request.Target) with
        {
            Repository = Set.Repository,
            EndOfSet = Request.Target.Kind == RecoveryTargetKind.Immediate ? Set.StoppedAt : null,
            StopsAtGap = recovery.Path.Gap is not null && Request.Target.Kind == RecoveryTargetKind.Latest,
        },
        CheckRecoveredData.Plan(Target, _copy, Request.Target, Set, Postgres),
    ];

    public DrPlanStep Examine() => ExamineRecoveredData.Plan(Target, _copy, Chosen);

    /// <summary>Shows the user the result, and verifies that no failover has happened during the question.</summary>
    public IEnumerable<DrPlanStep?> ConfirmCutover() =>
    [
        ConfirmExchange.Plan(Target, _copy, Primary!, Chosen),
        VerifyPrimary("verify-primary", SwitchBack(Primary!.Name)),
    ];

    /// <summary>Ends the recovery on a new timeline, makes the data fit for service, and shuts it down.</summary>
    public IEnumerable<DrPlanStep?> FinishRecovery() =>
    [
        EndRecovery.Plan(Target, _copy),
        Primary is null ? SetPasswordsOfFiles() : CarryPasswordsOver.Plan(Target, _copy),
        PrepareRecoveredData.Plan(Target, _copy, Request, stopsZabbix: recovery.Zabbix.Count > 0, primary: Serving),
        AdvanceIds.Plan(Target, _copy, Serving),
        StopStandaloneServer.Plan(Target, _copy),
    ];

    public IEnumerable<DrPlanStep?> SwapData() => [MoveOldData(Target, Postgres), PutCopyInPlace.Plan(Target)];

    /// <summary>
    /// Starts Patroni on the recovered server, which becomes the primary: the point of no return. Then it starts
    /// Zabbix, and Patroni on the replicas.
    /// </summary>
    public IEnumerable<DrPlanStep?> StartService() =>
    [
        SaveConfiguration() is { } saved ? PutConfigurationBack.Plan(saved, recovery.NoOtherLeader.Voters) : null,
        Replicas.Count == 0 ? null : VerifyServersStopped.Plan(Target, Replicas),
        recovery.Off.Count == 0 ? null : VerifyFenced(deployment, recovery.Off),
        recovery.NoOtherLeader,
        UnfenceUnit.Plan(Target.Node, Target.Unit, IsRecovered) with { PointOfNoReturn = true },
        WaitForPrimary.Plan(Target.Node, "its new timeline", recovery.Path.Timeline, NoUndo),
        recovery.IsConfigurationLost ? null : VerifyPatroniConfiguration.Plan(
            recovery.EtcdMember, ConfigurationToKeep.Key(deployment), recovery.Configuration),
        .. PlanSteps.InParallel([
            .. recovery.Zabbix.Select(DrPlanStep (zabbix) => Request.LeaveZabbixStopped
                ? LiftFence.Plan(zabbix.Node, zabbix.Unit)
                : UnfenceUnit.Plan(zabbix.Node, zabbix.Unit, PrimaryIsUp)),
            .. Replicas.Select(
                server => UnfenceUnit.Plan(server.Node, server.Unit, ReplicaCanFollow) with { MayWait = true }),
        ]),
        recovery.CommitsNeedStandby ? null : ZabbixIsUp,
    ];

    /// <summary>Backs up the new timeline before it waits for the replicas: a rebuild needs this backup.</summary>
    public IEnumerable<DrPlanStep?> BackUpAndVerify() =>
    [
        FinalSteps.BackUp(deployment, BackupNode, Set.Repository, Set.DatabaseSize, Run) with
        {
            Primary = Target.Node.Name,
            MayFail = recovery.IsArchivingBroken,
        },
        .. PlanSteps.InParallel(Replicas.Select(
            server => WaitForReplica.Plan(server.Node, Target.Node, Set.DatabaseSize) with { MayWait = true })),
        recovery.CommitsNeedStandby ? ZabbixIsUp : null,
        VerifyRecoveredData.Plan(Target, Postgres),
        CommitTestMessage.Plan([Target.Node, .. Replicas.Select(server => server.Node)], Postgres, Run),
    ];

    /// <summary>Carries the history over while the service runs, and deletes the work files.</summary>
    public IEnumerable<DrPlanStep?> Complete() =>
    [
        Request.KeepHistory ? KeepHistory.Plan(Target, Postgres.User, Set, Request.ExcludedItems) : null,
        .. FinalSteps.DeleteWorkFiles(Target, BackupNode),
    ];

    // Zabbix stops before its database, and its last ids are read in between. Patroni's primary stops last, or a
    // standby would promote itself.
    private IEnumerable<DrPlanStep?> Stop(DrPlanStep? readIds) =>
    [
        recovery.NoOtherLeader with { Id = "verify-members" },
        EarlyStandbys is [] ? null : VerifyPrimary("verify-primary-again", advice: null),
        .. PlanSteps.InParallel([
            .. recovery.Zabbix.Select(one => Fence(one.Node, one.Unit, Run, ZabbixWouldWrite)),
            .. EarlyStandbys.Select(FencePatroni),
        ]),
        readIds,
        VerifyPrimary("verify-primary-last", advice: null),
        .. PlanSteps.InParallel(Standbys.Except(EarlyStandbys).Select(FencePatroni)),
        recovery.Primary is { } primary ? FencePatroni(primary) : null,
        .. PlanSteps.InParallel(recovery.Servers.Select(server => StopLeftover(server, Postgres))),
    ];

    private SavePatroniConfiguration? SaveConfiguration()
    {
        var step = SavePatroniConfiguration.Plan(
            Target.Node, recovery.EtcdMember, ConfigurationToKeep.Key(deployment), recovery.Configuration, Run);
        return recovery.IsConfigurationLost ? null : step with { Others = [.. Replicas.Select(one => one.Node.Name)] };
    }

    private SetServicePasswords SetPasswordsOfFiles() => SetServicePasswords.Plan(
        Target.Node, _copy, recovery.Servers.Select(one => one.Node), recovery.Zabbix.Select(one => one.Node));

    private FenceUnit FencePatroni(ServerToRecover server) => Fence(server.Node, server.Unit, Run, PatroniWouldStart);

    private IReadOnlyList<string> RestoreCommand(bool withLinks) => deployment.PgBackRest.RestoreOn(Target.Node)
        .RestoreSet(Set, Request.Target, recovery.Path.Timeline, _copy.DataDirectory, withLinks);

    // The copy gets its new timeline at the end of its recovery. After a later failover, the cluster has the same one.
    private VerifyPrimaryUnchanged? VerifyPrimary(string id, string? advice) =>
        recovery.Primary is { } first
            ? VerifyPrimaryUnchanged.Plan(
                id,
                first.ToReplace(),
                recovery.Servers.Select(server => server.ToReplace()),
                "After a failover since the plan was made, the run would stop the wrong server last, and recover it. "
                    + "Once all are stopped, none can fail over.") with
            {
                Advice = advice,
                NeedsPatroni = true,
            }
            : null;

    private static FenceUnit Fence(INode node, string unit, string run, string why) => FenceUnit.Plan(
        node,
        unit,
        run,
        why,
        "a point-in-time recovery is running. Resume-DrRun or Undo-DrRun removes this file.",
        "start it only after the old data is back in place");

    private static VerifyMembersFenced VerifyFenced(DeploymentSession deployment, IReadOnlyList<INode> off) =>
        VerifyMembersFenced.Plan(FencedNodes.Members(deployment, off)) with
        {
            Why = "A server there has the data that must be undone. It must not become the primary.",
        };

    // The run holds the lock, which keeps Invoke-PatroniSwitchover out.
    private static string SwitchBack(string primary) =>
        $"Nothing was stopped. Make {primary} the primary again (patronictl switchover --candidate {primary}), "
            + "and resume the run with Resume-DrRun. Or roll back with Undo-DrRun.";

    private static StopLeftoverServer StopLeftover(ServerToRecover server, PostgresSettings postgres) =>
        StopLeftoverServer.Plan(
            server.Node,
            server.DataDirectory,
            server.BinDirectory,
            postgres.User,
            "Patroni leaves PostgreSQL running if it is paused, or if its own stop was interrupted.");

    private static MoveDataAside MoveOldData(ServerToRecover target, PostgresSettings postgres) => MoveDataAside.Plan(
        target.Node,
        target.Unit,
        postgres.User,
        target.DataDirectory,
        target.AsidePath,
        target.AsideMark,
        "An undo needs the old data. Its WAL may also hold commits that are not archived. Nothing is deleted.");

    private static StandaloneServer Standalone(DeploymentSession deployment, PointInTimeRecovery recovery)
    {
        var (target, request, set) = (recovery.Target, recovery.Request, recovery.Path.Set);
        var data = request.InPlace ? target.DataDirectory : target.CopyPath;

        // Without a target, it recovers to the end of the archive.
        var pause = request.Target.Kind == RecoveryTargetKind.Latest ? [] : StandaloneSettings.Pausing;
        var beside = recovery.StopsFirst ? [] : StandaloneSettings.Beside;
        var server = target.Standalone(deployment, set, data, !recovery.StopsFirst, [.. pause, .. beside])
            .EndingBefore(recovery.Path.Gap?.Hole).Above(recovery.Path.Timeline, recovery.Path.Use.HiddenTimeline);
        return server with { IsBackground = !recovery.StopsFirst, Leaves = recovery.Leaves };
    }
}
