using System.Text.Json.Serialization;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The request to rebuild a deployment of which only backups are left.</summary>
/// <param name="Node">The node on which PostgreSQL is restored; null for the first one.</param>
/// <param name="Timeline">The timeline to follow; null if the archive has only one end.</param>
public sealed record ClusterRestoreRequest(string? Node, int? Timeline) : RecoveryRequest, IPreparationOptions
{
    /// <summary>For each node, the path of the archive that tells which other services it had; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Archives { get; init; }

    /// <summary>The repository's number; null for the one that reaches furthest.</summary>
    public int? Repository { get; init; }

    /// <summary>The time to recover to; null for the end of the archive.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Whether the recovery ends with the backup set.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Immediate { get; init; }

    /// <summary>
    /// The time after which configuration archives and snapshots are not used; null for none. The repository cannot be
    /// read before the configuration is restored, so only the label tells the time of a set.
    /// </summary>
    [JsonIgnore]
    public DateTimeOffset? AsOf => Time ?? (Immediate ? BackupLabel.In(Set ?? "")?.OwnTime : null);

    /// <summary>The label of the backup set; null for the last one before the target.</summary>
    public string? Set { get; init; }

    /// <summary>The configuration archive, if the operator has named it.</summary>
    public string? ArchivePath { get; init; }

    /// <summary>Whether what was archived after a missing or damaged WAL segment may be lost.</summary>
    public bool StopAtWalGap { get; init; }

    /// <summary>Whether a rule of pg_hba for the network of an old address gets a copy for the new one.</summary>
    public bool AdmitNewAddress { get; init; }

    /// <summary>Whether the data may go into service although it is damaged, or could not be checked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptDamage { get; init; }

    /// <summary>Whether neither the rebuild nor a reboot starts the Zabbix servers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LeaveZabbixStopped { get; init; }

    /// <summary>Whether a newer Zabbix may upgrade the schema.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool UpgradeSchema { get; init; }

    /// <summary>Whether the rebuild is refused unless it can carry the history and trends over.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepHistory { get; init; }

    /// <summary>Whether the history and trends since the target are given up.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipHistory { get; init; }

    /// <summary>Whether all escalations and unsent alerts of the recovered data are held back.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldAlerts { get; init; }

    /// <summary>Whether all retention jobs and the housekeeper are suspended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SuspendRetention { get; init; }

    /// <summary>Whether the actions that were pending at the target run again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ResendAlerts { get; init; }

    /// <summary>Whether sessions, tokens, users and passwords work as they did at the target.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RestoreLogins { get; init; }

    /// <summary>Whether retention stays on even if it deletes recovered data.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowRetention { get; init; }

    /// <summary>The request for the first run, which restores these archives.</summary>
    public HostFilesRequest Files(IReadOnlyDictionary<string, string> archives) => new(archives)
    {
        AdmitNewAddress = AdmitNewAddress,
        IsOfPast = AsOf is not null,
        LeaveZabbixStopped = LeaveZabbixStopped,
        UpgradeSchema = UpgradeSchema,
    };

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        ClusterRestorePlan.MakeAsync(deployment, this, run, cancellation);

    // The first run has edited the files, but its advice is off the screen by now.
    internal override IEnumerable<string> ToDo(DrPlan plan) =>
        AsOf is null || plan.First<GuardKeptBackups>() is not GuardKeptBackups { Repositories.Count: > 0 }
            ? RebuildNotices.AfterMove(plan)
            : RebuildNotices.AfterMove(plan).Append(
                $"The restored jobs may be older than the settings that keep backups. {GuardKeptBackups.Renewal}");

    internal override PlanOutline Outline(DrPlan plan) => new(
        "the backups" + If<RestoreBackupSet>(plan, "; existing data on the new hosts is moved aside"),
        LeaveZabbixStopped ? "until you start Zabbix" : "until Zabbix is active on the restored database",
        PlanOutline.NoRollback)
    {
        Beware = [.. RebuildNotices.SchemaIn(plan)],
        Down = (plan.First<DrPlanStep>(), plan.First<WaitForZabbix>() ?? plan.First<WaitForWrites>()),
        Phases =
        [
            PlanPhase.First("Prepare the hosts" + If<JoinMember>(plan, ", and start a new etcd cluster")),
            PlanPhase.From<RestoreBackupSet>($"Restore the backup on {plan.First<RestoreBackupSet>()?.Node}"),
            PlanPhase.From<UseSurvivingData>("Use the data that has survived"),
            PlanPhase.From<RecoverToTarget>("Replay WAL"),
            new(
                $"Start {If<WaitForPrimary>(plan, "Patroni") ?? "PostgreSQL"}{If<WaitForZabbix>(plan, " and Zabbix")}",
                one => one.PointOfNoReturn),
            PlanPhase.From<TakeFullBackup>("Back up" + If<WaitForPrimary>(plan, ", and build the standbys")),
            PlanPhase.From<KeepHistory>("Carry the history over"),
        ],
    };

    // Nobody knows what the lost primary had committed after the end of the archive.
    internal override RunFigures Measure(RunHistory history)
    {
        var times = new RunTimes(history);
        var (reached, primary) = (times.Time(PointInTimeFacts.ReachedTime), history.Plan.First<WaitForWrites>());
        var figures = new RunFigures
        {
            LastCommit = reached ?? (history.Plan.First<RecoverToTarget>() as RecoverToTarget)?.EndOfSet,
            Outage = Immediate ? null : RunFigures.Between(reached, times.WritableAt(primary)),
            RecoveryTime = times.WorkUntil(history.Plan.First<WaitForZabbix>() ?? primary),
        };
        return CheckRecoveredData.Amend(figures, history);
    }

    internal override LeftData DataLeftOn(RunHistory history, string node, NodeRole role) =>
        new(history, LeftDataKind.HalfRebuilt);

    internal override bool LeavesLaterValues(DrPlan plan) => plan.First<KeepHistory>() is not null;

    internal override bool KeepsZabbixStopped(RunHistory history) => LeaveZabbixStopped;

    internal override Supersession? FindOvertaking(RunHistory history, RunLeftovers found) =>
        base.FindOvertaking(history, EmptyInstance.Without(found, history.Plan));

    // The restored server and its backup cannot move. The other hosts are rebuilt later, by Restore-DrSite.
    internal override bool CanDropNodes(RunHistory history)
    {
        var members = history.Plan.Steps.OfType<JoinMember>().ToList();
        return (members.Count == 0 || members.Count(history.IsDropped) * 2 < members.Count)
            && !history.Plan.Steps.Where(history.IsDropped)
                .Any(step => step is RecoverToTarget || (step is TakeFullBackup && !history.SkipsBackup));
    }

    private static string? If<TStep>(DrPlan plan, string text)
        where TStep : DrPlanStep => plan.First<TStep>() is null ? null : text;

    private RecoveryTarget Target => (Time, Immediate) switch
    {
        ({ } time, _) => RecoveryTarget.To(time, exclusive: false),
        (_, true) => RecoverySearch.EndOfBackup,
        _ => RecoveryTarget.Latest,
    };

    internal RecoverySearch Search(string node) =>
        new(Target, Set, Repository, Timeline)
        {
            NewHost = node,
            StopsAtGap = StopAtWalGap,
            GapRemedy = "To recover to the state before the gap and lose the rest: "
                + $"{(this with { StopAtWalGap = true }).Command()}.",
        };

    internal CmdletCall Command() => new CmdletCall("Restore-DrCluster")
        .With(nameof(Node), Node)
        .With("TargetTime", Target.Value)
        .With(nameof(Immediate), Immediate)
        .With("TargetTimeline", Timeline)
        .With("BackupSet", Set)
        .With(nameof(Repository), Repository)
        .With(nameof(ArchivePath), ArchivePath)
        .With(nameof(AdmitNewAddress), AdmitNewAddress)
        .With(nameof(StopAtWalGap), StopAtWalGap)
        .With(nameof(AcceptDamage), AcceptDamage)
        .With(nameof(LeaveZabbixStopped), LeaveZabbixStopped)
        .With(nameof(UpgradeSchema), UpgradeSchema)
        .With(this);

    internal override async Task<(DrException Failure, NewAttempt? Instead)> ExplainAsync(
        DeploymentSession deployment, DrPlan plan, DrException failure, CancellationToken cancellation)
    {
        if (plan.First<UseSurvivingData>() is UseSurvivingData own)
        {
            return ExplainRejected(plan, own, failure);
        }

        // The plan knew only when the last segment was archived, and not its last commit.
        if (Time is not null && failure.Cause is ErrorCause.TargetAfterWal)
        {
            var again = new NewAttempt(Command(), null, UndoesFirst: false);
            return (failure.WithOnly("The WAL ends before the target. Rerun to see the last recoverable time."), again);
        }

        var restore = plan.Step<RestoreBackupSet>();
        if (await NextRecovery.FindAsync(deployment, plan, Search(restore.Node!), failure, cancellation)
            .ConfigureAwait(false) is { } other)
        {
            var changed = this with
            {
                Set = other.Set?.Label ?? Set,
                Repository = other.Set?.Repository ?? Repository,
                Timeline = Immediate ? Timeline : other.Timeline,
                StopAtWalGap = StopAtWalGap || other.AcceptsLoss,
                AcceptDamage = AcceptDamage || other.AcceptsDamage,
            };
            var advice = other.Advise(changed.Command(), canServe: false);
            return (other.FailureBeside(advice), advice with { Request = changed });
        }

        var early = RecoverToTarget.TimelineLeftEarly(plan, failure);
        var same = this with { Timeline = early ?? Timeline };
        var damage = await restore.FindDamageAsync(deployment, same.Search(restore.Node!), failure, cancellation)
            .ConfigureAwait(false);
        var next = damage switch
        {
            { Other: { } set } => same with { Set = set.Label, Repository = set.Repository },
            { Gap: { } gap } when !Immediate =>
                same with { Set = gap.Sets.Contains(Set) ? Set : null, StopAtWalGap = true },
            _ => null,
        };
        return (
            damage is null ? failure : failure.WithOnly(damage.Finding),
            next is null
                ? null
                : new(next.Command(), damage!.Loses, UndoesFirst: false)
                {
                    IsOnlyWay = early is not null,
                    Request = next,
                });
    }

    // After a replay that has ended early, pages on disk are newer than the WAL. So no loss can be accepted here.
    private (DrException, NewAttempt?) ExplainRejected(DrPlan plan, UseSurvivingData own, DrException failure)
    {
        if (failure.Kind != DrErrorKind.InvalidData || failure.Node != own.Node)
        {
            return (failure, null);
        }

        var restore = this with { Set = own.Set, Timeline = RecoverToTarget.TimelineOf(plan) };
        if (failure.Cause is UnloggedTables)
        {
            var accepting = restore with { AcceptDamage = true };
            var unlogged = new NextRecovery(failure, restore.Timeline);
            var advice = unlogged.Advise(accepting.Command(), canServe: false);
            return (unlogged.FailureBeside(advice), advice with { Request = accepting });
        }

        var next = new NewAttempt(restore.Command(), null, UndoesFirst: false) { IsOnlyWay = true, Request = restore };
        return failure.Cause is DamagedData { Repairs: [_, ..] }
            ? (failure, next with { IsLastResort = true })
            : (failure.WithOnly("The data that has survived is not in use. A rebuild from the backup keeps it, and "
                + "replays its WAL as far as that could be archived."), next);
    }
}
