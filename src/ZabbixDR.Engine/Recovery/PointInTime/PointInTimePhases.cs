using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// The phases that the procedures of <see cref="PointInTimePlan"/> share. A step that is not needed is null.
/// <see cref="ClusterPhases"/> and <see cref="SingleServerPhases"/> add how the service stops and starts.
/// </summary>
internal abstract class PointInTimePhases(DeploymentSession deployment, PointInTimeRecovery recovery)
{
    private const string ZabbixWouldWrite =
        "Its database is about to be replaced. Zabbix would write to it, or at best buffer its values.";
    private const string IsRecovered = "Its data is recovered, and PostgreSQL was shut down cleanly.";
    private const string NoUndo = "Cannot be undone: new writes are in the new timeline only. The old data is kept.";
    private const string PrimaryIsUp = "The primary is up. Zabbix does not need to wait for the backup.";
    private const string ReplicaCanFollow =
        "The primary is up on the new timeline. This server follows it and cannot become the primary.";

    private readonly StandaloneServer _copy = Standalone(deployment, recovery);

    /// <summary>What the plan shows of the service, beside the servers and the backup.</summary>
    public virtual IEnumerable<DrObservation> Observed => [];

    /// <summary>What the user must do afterwards.</summary>
    public virtual IEnumerable<string> ToDo => [];

    protected PointInTimeRecovery Recovery => recovery;

    protected DeploymentSession Deployment => deployment;

    protected StandaloneServer Copy => _copy;

    /// <summary>Whether Zabbix can write only once a standby streams.</summary>
    protected virtual bool CommitsNeedStandby => false;

    /// <summary>The nodes whose patroni.yml has passwords of database roles.</summary>
    protected virtual IEnumerable<INode> PatroniNodes => [];

    /// <summary>The folder with the old data's WAL, if the recovery is to replay all of it.</summary>
    protected virtual string? WalToReach => null;

    protected PointInTimeRequest Request => recovery.Request;

    protected RecoveryTarget Goal => recovery.Goal;

    protected ServerToRecover Target => recovery.Target;

    protected string Run => Target.Run;

    private PgBackRestBackup Set => recovery.Path.Set;

    protected PostgresSettings Postgres => deployment.Topology.Postgres!;

    protected INode? Primary => recovery.Primary?.Node;

    // The primary, if it serves while the copy is recovered.
    private INode? Serving => recovery.StopsFirst ? null : Primary;

    protected List<ServerToRecover> Replicas => [.. recovery.Servers.Where(server => server != Target)];

    private INode BackupNode => RepositoryHost.Of(deployment, Set.Repository) ?? Target.Node;

    private PointInTimeRequest Chosen =>
        Request with { Target = Goal, Set = Set.Label, Repository = Set.Repository, Timeline = recovery.Path.Timeline };

    private RestoreOptions Options => new(Set, Goal, recovery.Path.Timeline, _copy.DataDirectory);

    private bool Pauses => Goal.Kind != RecoveryTargetKind.Latest;

    private CheckRecoveredData Acceptance => CheckRecoveredData.Plan(Target, _copy, Goal, recovery.Path) with
    {
        Timeline = Request.Timeline,
        Saved = WalToReach,
        MayMiss = Request.StopAtWalGap,
        AcceptsDamage = Request.AcceptDamage,
    };

    private WaitForZabbix? ZabbixIsUp =>
        recovery.Zabbix.Count == 0 || Request.LeaveZabbixStopped ? null : WaitForZabbix.Plan();

    public static PointInTimePhases Of(DeploymentSession deployment, PointInTimeRecovery recovery) =>
        deployment.Layout.Choose<Func<PointInTimePhases>>(
            () => new ClusterPhases(deployment, recovery), () => new SingleServerPhases(deployment, recovery))();

    /// <summary>What the recovery loses, as a clause.</summary>
    public virtual string Loses(RecoveryLoss loss) => loss.Text;

    /// <summary>Archives the last WAL, and verifies the target.</summary>
    public virtual IEnumerable<DrPlanStep?> Prepare() =>
    [
        Primary is null ? null : ArchiveCurrentWal.Plan(Primary, Postgres, Run).Towards(Chosen, recovery.Path.Conflict),
        VerifyTargetReachable.Plan(Request with { Target = Goal }, recovery.Path),
    ];

    public DrPlanStep? SaveCurrentPasswords() =>
        Primary is null ? null : SavePasswords.Plan(Target.Node, Primary, Postgres, Run);

    /// <summary>Stops the service before the restore. What the data in use has is saved for the examination.</summary>
    public virtual IEnumerable<DrPlanStep?> StopBeforeRestore() =>
        Stop([Primary is null ? null : SaveDataInUse.Plan(Target, Primary, Postgres)]);

    /// <summary>Stops the service for the cutover. The copy learns what Zabbix has done meanwhile.</summary>
    public IEnumerable<DrPlanStep?> StopForCutover() =>
        Stop([VerifyPreparation.Plan(Target, _copy, Primary!), AdvanceIds.Plan(Target, _copy, Serving).Again()]);

    public DrPlanStep Checkpoint() => WriteCheckpoint.Plan(Primary!);

    public DrPlanStep RestoreBeside() =>
        Restore(Options with { IsCopy = true }).SeededFrom(Target.DataDirectory) with
        {
            IsBackground = !recovery.StopsFirst,
            Leaves = recovery.Leaves,
            Destructive = false,
        };

    public DrPlanStep RestoreInPlace() => Restore(Options with { Links = recovery.Links }) with { Destructive = true };

    public DrPlanStep? CopyWalEarly() => Target.Wal is null ? null : CopyOldWal.Plan(Target, Postgres.User);

    public DrPlanStep? LinkWalOfTarget() => Target.Wal is { } wal
        ? LinkWal.Plan(Target.Node, Target.DataDirectory, wal.Link) with
        {
            Discards = Request.InPlace,
            Destructive = Request.InPlace,
        }
        : null;

    /// <summary>Replays WAL up to the target. PostgreSQL runs apart from the service, without archiving.</summary>
    public virtual IEnumerable<DrPlanStep?> Recover() =>
    [
        RecoverToTarget.Plan(Target, _copy, Goal) with
        {
            Repository = Set.Repository,
            EndOfSet = Goal.Kind == RecoveryTargetKind.Immediate ? Set.StoppedAt : null,
            StopsAtGap = recovery.Path.Gap is not null && Goal.Kind == RecoveryTargetKind.Latest,
        },
        Pauses ? Acceptance.WhilePaused() : Acceptance,
    ];

    public DrPlanStep Examine() => WithDefaults(ExamineRecoveredData.Plan(Target, _copy, Chosen));

    /// <summary>Shows the user the result, and asks whether it goes into service.</summary>
    public virtual IEnumerable<DrPlanStep?> ConfirmCutover() =>
    [
        WithDefaults(ConfirmExchange.Plan(Target, _copy, Primary!, Chosen) with
        {
            OtherDatabases = recovery.OtherDatabases.Describe(),
        }),
    ];

    /// <summary>Ends the recovery on a new timeline, and makes the data fit for service.</summary>
    public virtual IEnumerable<DrPlanStep?> FinishRecovery() =>
    [
        EndRecovery.Plan(Target, _copy),
        Pauses ? Acceptance.AfterPause() : null,
        Primary is null ? SetPasswordsOfFiles() : CarryPasswordsOver.Plan(Target, _copy),
        AdvanceIds.Plan(Target, _copy, Serving),
        PrepareRecoveredData.Plan(Target, _copy, Request, stopsZabbix: recovery.Zabbix.Count > 0, primary: Serving),
    ];

    public DrPlanStep StopCopy() => StopStandaloneServer.Plan(Target, _copy);

    public virtual IEnumerable<DrPlanStep?> SwapData() =>
    [
        MoveOldData(Target, Postgres) with { HasNoData = !Target.HasData },
        Target.Wal is { } wal ? KeepOldWal(wal) : null,
        PutCopyInPlace.Plan(Target),
        LinkWalOfTarget(),
    ];

    /// <summary>
    /// Starts the recovered server, which becomes the primary: the point of no return. Then it starts Zabbix, and the
    /// replicas.
    /// </summary>
    public IEnumerable<DrPlanStep?> StartService() =>
    [
        .. BeforeStart(),
        UnfenceUnit.Plan(Target.Node, Target.Unit, IsRecovered) with { PointOfNoReturn = true },
        WaitForWrites.For(deployment, Target.Node, "its new timeline", recovery.Path.Timeline, NoUndo),
        AfterStart(),
        Request.LeaveZabbixStopped ? null : CompareZabbixSchema.PlanForResume(Target.Node, recovery.Zabbix),
        .. PlanSteps.InParallel([
            .. Request.LeaveZabbixStopped ? [] : recovery.Zabbix.Select(zabbix => BeforeZabbix(zabbix.Node)),
            .. recovery.Zabbix.Select(DrPlanStep (zabbix) => Request.LeaveZabbixStopped
                ? LiftFence.UntilStart(zabbix.Node, zabbix.Unit) with { UnlessFits = recovery.Target.Node.Name }
                : UnfenceUnit.Plan(zabbix.Node, zabbix.Unit, PrimaryIsUp)),
            .. Replicas.Select(
                server => UnfenceUnit.Plan(server.Node, server.Unit, ReplicaCanFollow) with { MayWait = true }),
        ]),
        CommitsNeedStandby ? null : ZabbixIsUp,
    ];

    /// <summary>Backs up the new timeline before it waits for the replicas: a rebuild needs this backup.</summary>
    public IEnumerable<DrPlanStep?> BackUpAndVerify() =>
    [
        .. RecordHistory.Plan(deployment, [Target.Node, BackupNode], [Target.Node]),
        FinalSteps.BackUp(deployment, BackupNode, Set.Repository, Set.DatabaseSize, Run) with
        {
            Primary = Target.Node.Name,
            MayFail = recovery.IsArchivingBroken,
        },
        .. PlanSteps.InParallel(Replicas.Select(WaitFor)),
        .. Replicas.SelectMany(LinkWalOfStandby),
        CommitsNeedStandby ? ZabbixIsUp : null,
        .. PlanSteps.SideBySide(
            [VerifyRecoveredData.Plan(Target, Postgres)],
            [CommitTestMessage.Plan([Target.Node, .. Replicas.Select(server => server.Node)], Postgres, Run)]),
    ];

    /// <summary>Carries the history over while the service runs, and deletes the work files.</summary>
    public virtual IEnumerable<DrPlanStep?> Complete() =>
    [
        recovery.KeepsHistory ? CarryHistoryOver() : null,
        .. FinalSteps.DeleteWorkFiles(Target, BackupNode),
    ];

    /// <summary>Stops Zabbix, then reads its last state with the given steps, and then stops the servers.</summary>
    protected abstract IEnumerable<DrPlanStep?> Stop(IEnumerable<DrPlanStep?> readLast);

    protected abstract IEnumerable<DrPlanStep?> BeforeStart();

    protected virtual DrPlanStep? AfterStart() => null;

    protected virtual DrPlanStep? BeforeZabbix(INode zabbix) => null;

    // At its stop, Zabbix writes its cache into the database. Without one it tries forever, and must be killed.
    protected IEnumerable<FenceUnit> FenceZabbix() => recovery.Zabbix
        .Select(one => Fence(one.Node, one.Unit, ZabbixWouldWrite))
        .Select(fence => Primary is null ? fence.OrKill() : fence);

    protected FenceUnit Fence(INode node, string unit, string why) => FenceUnit.Plan(
        node,
        unit,
        Run,
        why,
        "a point-in-time recovery is running. Resume-DrRun or Undo-DrRun removes this file.",
        "start it only after the old data is back in place");

    protected StopLeftoverServer StopLeftover(ServerToRecover server, string why) =>
        StopLeftoverServer.Plan(server.Node, server.DataDirectory, server.BinDirectory, Postgres.User, why);

    private KeepHistory CarryHistoryOver()
    {
        var step = KeepHistory.Plan(Target, Postgres.User, Set, Request.ExcludedItems) with
        {
            IsDefault = !Request.KeepHistory,
            MayBeUnreadable = !Request.KeepHistory && Primary is null,
        };
        return recovery.LacksTables ? step.WithoutTables() : step;
    }

    private ExaminingStep WithDefaults(ExaminingStep step) =>
        step with { GoesBack = recovery.GoesBack, KeepsHistory = recovery.KeepsHistory };

    private UnlinkWal KeepOldWal(WalVolume wal) =>
        UnlinkWal.Plan(Target.Node, Target.AsidePath, wal.Path, Postgres.User, Run) with
        {
            LostLink = wal.IsLinkLost ? wal.Path : "",
            Early = recovery.StopsFirst ? "" : CopyOldWal.FolderOf(Target),
        };

    private WaitForReplica WaitFor(ServerToRecover server) =>
        WaitForReplica.Plan(server.Node, Target.Node, Set.DatabaseSize) with
        {
            MayWait = true,
            IsWalLinkedLater = server.Wal is not null,
        };

    // A rewind keeps the link. A rebuild makes a folder of it, and may leave the old WAL on the volume.
    private DrPlanStep[] LinkWalOfStandby(ServerToRecover server) => server.Wal is { } wal
        ? (LinkWal.Plan(server.Node, server.DataDirectory, wal.Link) with { Discards = true, MayWait = true })
            .OnStandby(server.Node, server.Unit, Target.Node)
        : [];

    private SetServicePasswords SetPasswordsOfFiles() =>
        SetServicePasswords.Plan(Target.Node, _copy, PatroniNodes, recovery.Zabbix.Select(one => one.Node));

    private RestoreBackupSet Restore(RestoreOptions options) => RestoreBackupSet.Plan(deployment, Target, options);

    private static MoveDataAside MoveOldData(ServerToRecover target, PostgresSettings postgres) => MoveDataAside.Plan(
        target.Node,
        target.Unit,
        postgres.User,
        target.DataDirectory,
        target.AsidePath,
        target.AsideMark,
        "A rollback needs the old data. Its WAL may also hold commits that are not archived. Nothing is deleted.");

    private static StandaloneServer Standalone(DeploymentSession deployment, PointInTimeRecovery recovery)
    {
        var (target, set) = (recovery.Target, recovery.Path.Set);
        var data = recovery.Request.InPlace ? target.DataDirectory : target.CopyPath;

        // Without a target, it recovers to the end of the archive.
        var pause = recovery.Goal.Kind == RecoveryTargetKind.Latest ? [] : StandaloneSettings.Pausing;
        var server = target.Standalone(deployment, set, data, pause)
            .EndingBefore(recovery.Path.Gap?.Hole).Above(recovery.Path.Timeline, recovery.Path.Use.HiddenTimeline);
        return server with { IsBackground = !recovery.StopsFirst, Leaves = recovery.Leaves };
    }
}
