using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Figures;

/// <summary>The moments of a run that has succeeded, from its journal.</summary>
internal sealed class RunTimes(RunHistory history)
{
    // The time of a promotion has whole seconds, and is by another clock than the journal.
    private static readonly TimeSpan s_tolerance = TimeSpan.FromSeconds(2);

    private DateTimeOffset Start => history.Lines[0].At;

    // The primary's own times are compared with it. Without a measured difference, the clocks count as equal.
    private DateTimeOffset StartOnPrimary =>
        Start + (Time(PrimaryTimes.Now) - Time(PrimaryTimes.Answered) ?? TimeSpan.Zero);

    /// <summary>When the primary was promoted; null if that was not during the run, or is not known.</summary>
    public DateTimeOffset? Promotion =>
        Time(PrimaryTimes.Promoted) is { } promoted && promoted > StartOnPrimary - s_tolerance ? promoted : null;

    /// <summary>The figures of a run that does not replace the primary itself. Patroni may still do that.</summary>
    public RunFigures Observed
    {
        get
        {
            var (replayed, started) = (Time(PrimaryTimes.Replayed), Time(PrimaryTimes.Started));
            var figures = new RunFigures { RecoveryTime = WorkUntil(null) };
            if (Promotion is not { } promotion)
            {
                return started < StartOnPrimary ? WithRunningPrimary(figures) : figures;
            }

            // Patroni demotes a primary by a restart. If that server is promoted again, it has replayed no commit.
            // Another server may have led in between, so that does not prove that nothing is lost.
            return replayed is null && started < StartOnPrimary
                ? figures with { Outage = RunFigures.Between(started, promotion) }
                : figures with { Outage = RunFigures.Between(replayed, promotion), LastCommit = replayed };
        }
    }

    /// <summary>When the work of a step first began.</summary>
    public DateTimeOffset? BeginOf(DrPlanStep? step) =>
        step is null ? null : history.Lines.FirstOrDefault(line => line.Step == step.Id)?.At;

    public DateTimeOffset? EndOf(DrPlanStep? step) => step is null ? null : history.Last(step)?.At;

    /// <summary>When a wait ended with its service running; null if it ended without.</summary>
    public DateTimeOffset? ServingAt(DrPlanStep? step) =>
        step is not null && history.Last(step) is { Status: not DrStepStatus.Incomplete } end ? end.At : null;

    /// <summary>When the server accepted writes that a step has found to be the primary.</summary>
    public DateTimeOffset? WritableAt(DrPlanStep? step) =>
        Promotion < EndOf(step) + s_tolerance ? Promotion : EndOf(step);

    /// <summary>The newest value of a fact.</summary>
    public string? Fact(string name) =>
        history.Lines.Select(line => line.Facts?.GetValueOrDefault(name)).LastOrDefault(value => value is not null);

    /// <summary>The newest value of a fact that is a time.</summary>
    public DateTimeOffset? Time(string name) =>
        DateTimeOffset.TryParseExact(Fact(name), "O", CultureInfo.InvariantCulture, default, out var time)
            ? time.ToUniversalTime()
            : null;

    /// <summary>The time from the start to the end of a step, or of the run, without waits for an answer.</summary>
    public TimeSpan? WorkUntil(DrPlanStep? last)
    {
        var end = EndOf(last) ?? history.Lines.First(line => line.Outcome == DrRunStatus.Succeeded).At;
        var waits = history.Plan.Steps.Where(step => EndOf(step) <= end).Sum(step => WaitIn(step).Ticks);
        return RunFigures.Between(Start + TimeSpan.FromTicks(waits), end);
    }

    // A load balancer drops a primary whose Patroni is frozen, so Zabbix can lose a database that runs. A rollback may
    // find Patroni frozen already, and its journal does not tell since when.
    private RunFigures WithRunningPrimary(RunFigures figures)
    {
        var steps = history.Plan.Steps;
        var frozen = steps.LastOrDefault(step => step is IAffectsHealthCheck { AnswersAfterwards: false });
        var back = steps.FirstOrDefault(step => step is IAffectsHealthCheck { AnswersAfterwards: true });
        return figures with
        {
            Outage = frozen is null && back is not null ? null : TimeSpan.Zero,
            BalancerOutage = RunFigures.Between(BeginOf(frozen), EndOf(back)),
            Lost = TimeSpan.Zero,
            PrimaryKeptRunning = true,
        };
    }

    // A step's duration leaves the wait out. A run that was interrupted at its question waits until it is resumed.
    private TimeSpan WaitIn(DrPlanStep step)
    {
        var begins = history.Lines.Where(line => line.Event == JournalEvent.Begun && line.Step == step.Id);
        var (begin, end) = (step.Asks ? begins.FirstOrDefault() : begins.LastOrDefault(), history.Last(step));
        return RunFigures.Between(begin?.At + end?.Elapsed, end?.At) ?? TimeSpan.Zero;
    }
}
