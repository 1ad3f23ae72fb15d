using System.Text.Json.Serialization;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>The request for a point-in-time recovery.</summary>
/// <param name="Target">The recovery target.</param>
/// <param name="Set">The backup set to restore; null for the last one that reaches the target.</param>
/// <param name="Repository">The repository's number; null for any.</param>
/// <param name="Timeline">The timeline to follow; null for the current timeline of the cluster.</param>
/// <param name="Node">The node to recover on; null for the primary.</param>
public sealed record PointInTimeRequest(
    RecoveryTarget Target, string? Set, int? Repository, int? Timeline, string? Node)
    : UndoableRequest, IPreparationOptions
{
    /// <summary>Sites and nodes that do not answer, and that the operator has fenced.</summary>
    public IReadOnlyCollection<string> Fenced { get; init; } = [];

    /// <summary>Whether the service stops before the restore begins, so that no more writes are lost.</summary>
    public bool StopFirst { get; init; }

    /// <summary>
    /// Whether the backup is restored over the data in use. It needs no space for a second copy, and the old data is
    /// lost.
    /// </summary>
    public bool InPlace { get; init; }

    /// <summary>Whether the escalations and unsent alerts of the recovered data are held back.</summary>
    public bool HoldAlerts { get; init; }

    /// <summary>Whether the retention jobs and the housekeeper are suspended in the recovered data.</summary>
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

    /// <summary>The password of the last super admin, if otherwise none could log in; null to ask.</summary>
    public TrustedPassword? TrustedPassword { get; init; }

    /// <summary>The other databases of the instance that may go back too; null for none.</summary>
    public IReadOnlyList<string>? RolledBackDatabases { get; init; }

    /// <summary>Whether the history and trends since the target are given up.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipHistory { get; init; }

    /// <summary>Whether the user starts the Zabbix servers afterwards.</summary>
    public bool LeaveZabbixStopped { get; init; }

    /// <summary>Whether the recovery is refused unless it can carry the history and trends over.</summary>
    public bool KeepHistory { get; init; }

    /// <summary>Patterns of the items whose history is not carried, as /HOST/KEY.</summary>
    public IReadOnlyList<string> ExcludedItems { get; init; } = [];

    internal RecoverySearch Search =>
        new(Target, Set, Repository, Timeline) { StopsAtGap = StopAtWalGap, SavesWal = true };

    /// <summary>Whether the recovery may end at a missing or damaged WAL segment before its target.</summary>
    public bool StopAtWalGap { get; init; }

    /// <summary>Whether the user will rebuild the standby of a single server by hand.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptStandbyRebuild { get; init; }

    /// <summary>Whether the data may go into service although it is damaged, or could not be checked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AcceptDamage { get; init; }

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        PointInTimePlan.MakeAsync(deployment, this, run, cancellation);

    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation) =>
        PointInTimeUndoPlan.MakeAsync(deployment, undone, found, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) => PointInTimeOutline.Of(this, plan);

    internal override Task<Dictionary<string, string>> ReadFactsAsync(
        DeploymentSession deployment, RunHistory history, CancellationToken cancellation) =>
        new PointInTimeFigures(this, history).ReadFactsAsync(deployment, cancellation);

    internal override RunFigures Measure(RunHistory history) =>
        CheckRecoveredData.Amend(new PointInTimeFigures(this, history).Measure(), history);

    internal override DrRun ResultOf(DrPlan plan, DrRun run) => PointInTimeResult.Of(this, plan, run);

    internal override IEnumerable<string> ToDo(DrPlan plan)
    {
        // The WAL of the old data has been replayed to its end, so the kept data has no further values.
        var isComplete = Timeline is null
            && plan.Steps.Any(step => step is CheckRecoveredData { Saved: not null, MayMiss: false });
        var hasNoData = plan.Steps.Any(step => step is MoveDataAside { HasNoData: true });
        if (hasNoData && plan.First<UnlinkWal>() is UnlinkWal wal)
        {
            yield return $"The WAL that has outlived the old data is in {wal.Data}. Remove-PgKeptData removes it.";
        }

        if (plan.First<KeepHistory>() is null && !SkipHistory && !InPlace && !isComplete && !hasNoData)
        {
            yield return "The history and trends since the target are only in the kept data. To carry them over: "
                + $"Get-PgKeptData | Where-Object Run -eq {plan.Id} | Restore-ZabbixHistory";
        }

        if (Fenced is { Count: > 0 })
        {
            yield return $"{string.Join(", ", Fenced)} was left out. When a host is back, follow Get-DrScenario."
                + (plan.IsForSingleServer() ? "" : " Patroni rewinds the old data of a database host.");
        }
    }

    internal override bool LeavesLaterValues(DrPlan plan) => !SkipHistory
        && (Target.Kind != RecoveryTargetKind.Latest || plan.First<KeepHistory>() is not null || StopAtWalGap)
        && !plan.Steps.Any(step => step is MoveDataAside { HasNoData: true });

    internal override string? SetOf(DrPlan plan) =>
        plan.Steps.OfType<VerifyTargetReachable>().FirstOrDefault()?.Request.Set;

    /// <summary>Refuses options for the history that contradict the others.</summary>
    internal void RequireFittingHistory()
    {
        switch (this)
        {
            case { KeepHistory: true, InPlace: true }:
                throw HistoryErrors.KeepHistoryInPlace();
            case ({ SkipHistory: true } or { InPlace: true }) and { ExcludedItems.Count: > 0 }:
                throw HistoryErrors.ExcludeItemAlone();
        }
    }

    internal override bool CanDropNodes(RunHistory history) => new InterruptedRecovery(history).CanDropNodes;

    internal override Supersession? FindOvertaking(RunHistory history, RunLeftovers found) =>
        new InterruptedRecovery(history).FindOvertaking(found);

    internal override LeftData? DataLeftOn(RunHistory history, string node, NodeRole role) =>
        role == NodeRole.Postgres ? new InterruptedRecovery(history).DataLeftOn(node) : null;

    internal override IEnumerable<DrPlanStep> CleanUp(LeftData data, INode node, string run) => data.Kind switch
    {
        LeftDataKind.HalfRestored => InPlaceUndoPlan.Clear(data.Run, node),
        LeftDataKind.Copy or LeftDataKind.Moved => PointInTimeUndoPlan.RestoreOldData(data.Run, node, run),
        _ => [],
    };

    internal override bool KeepsZabbixStopped(RunHistory history) =>
        LeaveZabbixStopped && history.PastReturn is not null;

    internal override Task<ResumeLoss?> ReadLossAsync(
        DeploymentSession deployment, RunHistory history, RunLeftovers found, CancellationToken cancellation) =>
        new InterruptedRecovery(history).ReadLossAsync(deployment, found, cancellation);

    internal override bool IsDeclined(DrException failure) =>
        failure.Id == nameof(PointInTimeErrors.ExchangeDeclined);

    // The recovered data is gone or cannot serve, and the old data can.
    internal override bool IsUndoneAfter(DrException failure) =>
        failure.Id is nameof(PointInTimeErrors.CopyTooLarge) or nameof(SchemaMismatch.ZabbixSchemaDiffers)
        || (failure.Id == nameof(PreparationErrors.NoSuperAdminLeft) && !InPlace);

    // A single server has no standby with the old data.
    internal override DrException? NoUndo(RunHistory history) =>
        InPlace && history.Plan.IsForSingleServer() && history.HasBegun(history.Plan.Step<RestoreBackupSet>())
            ? InPlaceUndoPlan.OldDataOverwritten(history)
            : null;

    internal override string InsteadOfUndo(RunHistory history) =>
        new PointInTimeFigures(this, history).OldTimeline is { } left
            ? $"To return to the data from before the recovery: Restore-PgPointInTime -Latest -TargetTimeline {left}"
            : "To return to the data from before the recovery, find the previous timeline with "
                + "Get-PgRecoveryWindow. Pass it to Restore-PgPointInTime -Latest as -TargetTimeline.";

    internal override async Task<(DrException Failure, NewAttempt? Instead)> ExplainAsync(
        DeploymentSession deployment, DrPlan plan, DrException failure, CancellationToken cancellation)
    {
        // An undo waits for the old data to take writes.
        var canServe = !InPlace && plan.Steps.OfType<VerifyPrimaryUnchanged>().Any(step => step.Wrote);
        if (await NextRecovery.FindAsync(deployment, plan, Search, failure, cancellation).ConfigureAwait(false)
            is { } other)
        {
            var changed = this with
            {
                Set = other.Set?.Label ?? Set,
                Repository = other.Set?.Repository ?? Repository,
                Timeline = InPlace || failure.Cause is CommitsOnTimeline ? other.Timeline : Timeline,
                StopAtWalGap = StopAtWalGap || other.AcceptsLoss,
                AcceptDamage = AcceptDamage || other.AcceptsDamage,
            };
            var advice = other.Advise(changed.Command(), canServe);
            return (other.FailureBeside(advice), advice with { Request = changed.IfLatest });
        }

        var restore = plan.Step<RestoreBackupSet>();
        var early = RecoverToTarget.TimelineLeftEarly(plan, failure);
        var same = this with { Timeline = early ?? Timeline };
        var damage = await restore.FindDamageAsync(deployment, same.Search, failure, cancellation)
            .ConfigureAwait(false);
        var next = damage switch
        {
            { Other: { } set } => same with { Set = set.Label, Repository = set.Repository },
            { Gap.UpperEdgeLsn: { } last } when Target.Kind is RecoveryTargetKind.Xid or RecoveryTargetKind.Name =>
                same with { Target = RecoveryTarget.To(last, exclusive: false) },
            { Gap: { } gap } when !StopAtWalGap && Target is { AsTime: not null } or { AsLsn: not null }
                or { Kind: RecoveryTargetKind.Latest } =>
                same with { Set = gap.Sets.Contains(Set) ? Set : null, StopAtWalGap = true },
            _ => null,
        };
        return (
            damage is null ? failure : failure.WithOnly(damage.Finding),
            next is null
                ? null
                : new(next.Command(), damage!.Loses, canServe)
                {
                    IsOnlyWay = early is not null,
                    Request = next.IfLatest,
                });
    }

    private PointInTimeRequest? IfLatest => Target.Kind == RecoveryTargetKind.Latest ? this : null;

    internal CmdletCall Command() => new CmdletCall("Restore-PgPointInTime")
        .With(Target.Value is null ? $"{Target.Kind}" : $"Target{Target.Kind}", (object?)Target.Value ?? true)
        .With("Exclusive", Target is { Kind: RecoveryTargetKind.Xid, IsExclusive: false }
            ? CmdletCall.Expression.SwitchOff
            : Target.IsExclusive)
        .With("TargetTimeline", Timeline)
        .With("BackupSet", Set)
        .With(nameof(Repository), Repository)
        .With(nameof(Node), Node)
        .With(nameof(Fenced), Fenced)
        .With(nameof(StopFirst), StopFirst)
        .With(nameof(InPlace), InPlace)
        .With(this)
        .With(nameof(TrustedPassword), TrustedPassword)
        .With("RollBackDatabase", RolledBackDatabases)
        .With(nameof(LeaveZabbixStopped), LeaveZabbixStopped)
        .With("ExcludeItem", ExcludedItems)
        .With(nameof(StopAtWalGap), StopAtWalGap)
        .With(nameof(AcceptStandbyRebuild), AcceptStandbyRebuild)
        .With(nameof(AcceptDamage), AcceptDamage);
}
