using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// Runs a plan, or continues it after the last line of its journal. It takes the lock first. For each step it checks
/// the state, writes the start to the journal, runs the step, checks the state again, and writes the result. It stops
/// at the first failure and keeps the lock, because nobody else should change a half-finished recovery. If nothing in
/// use was changed yet, it releases the lock instead.
/// </summary>
internal sealed class RunExecutor
{
    // For looks and idempotent steps. A fault that lasts longer needs the user.
    private const int Attempts = 3;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // Enough for a check of one node, or of all members in parallel.
    private static readonly TimeSpan s_lastCheck = TimeSpan.FromSeconds(30);

    // Nodes that do not answer any more must not delay the release on the others.
    private static readonly TimeSpan s_release = TimeSpan.FromSeconds(30);
    private readonly Func<DrPlanStep, IStepWork> _work;
    private readonly IJournalCopies _journal;
    private readonly IRunLock _lock;
    private readonly RunHistory _history;
    private readonly RunErrors _errors;
    private readonly Action<DrStepResult> _onStep;
    private int _lastNumber;

    /// <summary>Creates the executor. It does nothing yet.</summary>
    /// <param name="work">Returns the work of a step.</param>
    /// <param name="history">The plan, and the part of it that is already done.</param>
    /// <param name="journal">Stores the journal.</param>
    /// <param name="runLock">The deployment's lock.</param>
    /// <param name="onStep">Receives each step when it begins and when it ends.</param>
    public RunExecutor(
        Func<DrPlanStep, IStepWork> work, RunHistory history, IJournalCopies journal, IRunLock runLock,
        Action<DrStepResult> onStep)
    {
        _work = work;
        _journal = journal;
        _lock = runLock;
        _history = history;
        _lastNumber = history.LastNumber;
        _errors = new RunErrors(history);
        _onStep = onStep;
    }

    /// <summary>Returns the reader of the services behind a step. Default: there are none.</summary>
    public Func<IStepWork, Func<CancellationToken, Task<WaitReport>>> Services { get; init; } =
        _ => _ => Task.FromResult(WaitReport.Nothing);

    /// <summary>Returns how long the run has waited for the user's answers. That is no part of a step's time.</summary>
    public Func<TimeSpan> Waited { get; init; } = () => TimeSpan.Zero;

    /// <summary>Reads facts for the figures of the run, when all steps are done. Default: there are none.</summary>
    public Func<CancellationToken, Task<IReadOnlyDictionary<string, string>>>? Measure { get; init; }

    /// <summary>Starts the services that have died since their steps were done. Default: none is started.</summary>
    public DeadServices? DeadServices { get; init; }

    /// <summary>Reads the nodes after a failure, so that the error advises only what would work.</summary>
    public Func<CancellationToken, Task<RunLeftovers>>? Observe { get; init; }

    /// <summary>See <see cref="RecoveryRequest.ExplainAsync"/>.</summary>
    public Func<DrException, CancellationToken, Task<(DrException, NewAttempt?)>>? Explain { get; init; }

    private DrPlan Plan => _history.Plan;

    /// <summary>Runs the plan to its end.</summary>
    /// <param name="messages">Receives messages from the steps.</param>
    /// <param name="cancellation">Stops the run between two steps or within one. The run can be resumed.</param>
    /// <exception cref="DrException">
    /// <c>StepFailed</c>; <c>NothingBegun</c> if the lock was released; those of the lock and the journal.
    /// </exception>
    /// <exception cref="RunStoppedException">The user stopped the run.</exception>
    public async Task<DrRun> RunAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var isNew = _history.LastNumber == 0;
        if (isNew)
        {
            // Before the lock: if this process dies while it takes the lock, the journal shows whose lock it is.
            await WriteAsync(JournalEvent.Planned, null, line => line with { Plan = Plan }, cancellation)
                .ConfigureAwait(false);
        }

        var fence = await TakeAsync(isNew, cancellation).ConfigureAwait(false);
        try
        {
            JournalLine Take(JournalLine line) => line with { Fence = fence, Facts = DescribeDropped() };
            await WriteAsync(JournalEvent.Taken, null, Take, cancellation).ConfigureAwait(false);
            if (DeadServices is { } dead && !_history.HasSucceeded)
            {
                await dead.StartAsync(RepeatStartAsync, cancellation).ConfigureAwait(false);
            }

            await RunStepsAsync(messages, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DrException or OperationCanceledException)
        {
            var told = await BreakOffAsync(error as DrException).ConfigureAwait(false);
            throw cancellation.IsCancellationRequested
                ? new RunStoppedException(_errors.AfterStop(told), told, cancellation)
                : told;
        }

        // All steps are done. Cancellation and failures now cost only the figures.
        IReadOnlyDictionary<string, string>? facts = null;
        if (Measure is { } measure)
        {
            await TryAsync(async () => facts = await measure(cancellation).ConfigureAwait(false)).ConfigureAwait(false);
        }

        await CloseAsync(DrRunStatus.Succeeded, facts).ConfigureAwait(false);
        await _lock.ReleaseAsync(CancellationToken.None).ConfigureAwait(false);
        return _history.Describe();
    }

    private Dictionary<string, string>? DescribeDropped()
    {
        var facts = new Dictionary<string, string>();
        if (_history.Dropped is [_, ..] nodes)
        {
            facts[JournalLine.FencedFact] = string.Join(',', nodes);
        }

        if (_history is { SkipsBackup: true, FinalBackup: { } backup })
        {
            facts[JournalLine.SkippedFact] = backup.Id;
        }

        return facts.Count == 0 ? null : facts;
    }

    // The start has an id of its own in the journal. If its step counted as begun again, the next resume would repeat
    // it without the checks of DeadServices.
    private async Task RepeatStartAsync(NodeStep step, string unit, CancellationToken cancellation)
    {
        var again = step with { Id = $"{step.Id}-again" };
        JournalLine Begin(JournalLine line) => line with { Status = DrStepStatus.Begun, Detail = $"{unit} has died" };
        await WriteAsync(JournalEvent.Begun, again, Begin, cancellation).ConfigureAwait(false);
        await step.StartAgainAsync(unit, cancellation).ConfigureAwait(false);
        await WriteAsync(JournalEvent.Ended, again, line => line with { Status = DrStepStatus.Done }, cancellation)
            .ConfigureAwait(false);
    }

    // After a failure no other step begins, and those that run come to their end.
    private async Task RunStepsAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var missing = new ConcurrentDictionary<string, DrException>(StringComparer.Ordinal);
        var failures = new ConcurrentDictionary<string, Exception>(StringComparer.Ordinal);
        await Task.WhenAll(StepOrder.Follow<Task>(Plan.Steps, RunAfterAsync)).ConfigureAwait(false);
        var failure = Plan.Steps.Select(step => failures.GetValueOrDefault(step.Id)).Concat(missing.Values)
            .FirstOrDefault(error => error is not null);
        if (failure is not null)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        async Task RunAfterAsync(DrPlanStep step, IReadOnlyList<Task> earlier)
        {
            await Task.WhenAll(earlier).ConfigureAwait(false);
            try
            {
                await (failures.IsEmpty ? RunOrSkipAsync(step, missing, messages, cancellation) : Task.CompletedTask)
                    .ConfigureAwait(false);
            }
            catch (Exception error) when (error is DrException or OperationCanceledException)
            {
                failures[step.Id] = error;
            }
        }
    }

    // A node that comes back later must not keep the service down: its steps wait for the next Resume-DrRun.
    private async Task RunOrSkipAsync(
        DrPlanStep step,
        ConcurrentDictionary<string, DrException> missing,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        if (step.MayWait && missing.ContainsKey(step.Node!))
        {
            return;
        }

        try
        {
            await RunAsync(step, messages, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (step.MayWait && failure.IsAway && failure.Node == step.Node)
        {
            // A step asks other nodes too, such as the primary. Without those, the run cannot go on.
            missing[step.Node!] = failure;
            messages?.Report(new OperationMessage(
                IsWarning: true, $"{step.Node} does not answer. The run continues without it."));
        }
    }

    private async Task<long> TakeAsync(bool isNew, CancellationToken cancellation)
    {
        try
        {
            return await _lock.TakeAsync(Plan.Id, Plan.Undoes, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (isNew && error is DrException or OperationCanceledException)
        {
            // The run never began, so nobody should resume it.
            await CloseAsync(DrRunStatus.Abandoned).ConfigureAwait(false);
            throw;
        }
    }

    private async Task RunAsync(DrPlanStep step, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var isRepeated = step is RunStep guard && guard.IsRepeatedBefore(_history.StepsLeft);
        if ((_history.IsDone(step) && !isRepeated) || _history.IsDropped(step))
        {
            return;
        }

        cancellation.ThrowIfCancellationRequested();
        var (clock, waited) = (ElapsedTimer.StartNew(), Waited());
        var watch = Watch(step, messages);
        try
        {
            var (status, state) = await watch.RunAsync(WorkAsync, cancellation).ConfigureAwait(false);
            await EndAsync(step, status, state, Worked()).ConfigureAwait(false);
        }
        catch (DrException failure) when (
            _history.SkipsBackup && step is RunStep known && known.FailsWithoutBackup(failure.Id))
        {
            var state = StepState.Incomplete($"{failure.Finding}. Follow Get-DrScenario");
            await EndAsync(step, DrStepStatus.Done, state, Worked()).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DrException or OperationCanceledException
            || NodeErrors.IsUnexpected(error))
        {
            var failure = error switch
            {
                DrException known => known,
                not OperationCanceledException => DrException.InternalError(step.Node, error, step.What),
                _ when cancellation.IsCancellationRequested => _errors.StepStopped(step, error),
                _ => await TimeOutAsync(step, watch.Last, error).ConfigureAwait(false),
            };
            var facts = new Dictionary<string, string> { [JournalLine.ErrorFact] = failure.Id };
            if (Explain is { } explain)
            {
                await TryAsync(async () =>
                {
                    (failure, var instead) = await explain(failure, cancellation).ConfigureAwait(false);
                    instead?.AddTo(facts);
                }).ConfigureAwait(false);
            }

            var state = StepState.NotDone(failure.Message) with { Facts = facts };
            await EndAsync(step, DrStepStatus.Failed, state, Worked()).ConfigureAwait(false);
            throw failure;
        }

        TimeSpan Worked() => clock.Elapsed - (Waited() - waited);

        async Task<(DrStepStatus, StepState)> WorkAsync(CancellationToken limit)
        {
            var work = _work(step);
            var before = await LookAsync(work, limit).ConfigureAwait(false);
            if (before is { IsDone: true, IsIncomplete: false })
            {
                return (DrStepStatus.AlreadyDone, before);
            }

            JournalLine Begin(JournalLine line) => line with { Status = DrStepStatus.Begun, Detail = before.Detail };
            await WriteAsync(JournalEvent.Begun, step, Begin, limit).ConfigureAwait(false);
            _onStep(_history.Result(step));
            return (DrStepStatus.Done, await DoAsync(step, work, watch, limit).ConfigureAwait(false));
        }
    }

    private WaitWatch Watch(DrPlanStep step, IProgress<OperationMessage>? messages)
    {
        // Most steps end before the first reading.
        Func<CancellationToken, Task<WaitReport>>? services = null;
        return new WaitWatch(step.What, step.Node, messages)
        {
            Limit = step.TimeLimit,
            EarlierFailures = () => _history.EarlierFailures,
            ReadServices = step.Asks ? null : stop => (services ??= Services(_work(step)))(stop),
            ReadState = stop => _work(step).LookAsync(stop),
        };
    }

    private async Task<DrException> TimeOutAsync(DrPlanStep step, WaitReport services, Exception error)
    {
        var state = await LastStateAsync(step).ConfigureAwait(false);
        using var limit = Clock.Limit(s_lastCheck, CancellationToken.None);
        await TryAsync(() => _work(step).AbandonAsync(limit.Token)).ConfigureAwait(false);
        return RunErrors.StepTimedOut(step, string.Join("; ", services.Errors.Prepend(state)), error);
    }

    // Returns the error for the user: the current state, and the next command.
    private async Task<DrException> BreakOffAsync(DrException? failure)
    {
        if (failure?.Id == FencedNode.FencedOutId)
        {
            return _errors.RunTakenOver(failure);
        }

        var isUntouched = Plan.Undoes is null && !_history.HasChangedAnything;
        var outcome = isUntouched ? DrRunStatus.Abandoned : DrRunStatus.Failed;
        var facts = failure is { EndsRun: true }
            ? new Dictionary<string, string> { [JournalLine.EndedFact] = failure.Finding }
            : null;
        var unwritten = await TryAsync(() => CloseAsync(outcome, facts)).ConfigureAwait(false);
        var at = _history.Describe().At is { } next ? Plan.Steps.First(step => step.Id == next.Step) : null;
        failure ??= _errors.StepStopped(at, null);
        using var limit = Clock.Limit(s_release, CancellationToken.None);
        if (!isUntouched)
        {
            if (failure.AdvisedCmdlets is [_, ..] advised)
            {
                await TryAsync(() => _lock.AdmitAsync(advised, limit.Token)).ConfigureAwait(false);
            }

            // Ctrl+C must not wait for nodes. Without their answers, the journal alone decides the advice.
            var found = RunLeftovers.None;
            if (Observe is { } observe && failure.Id != nameof(RunErrors.StepStopped))
            {
                using var reading = Clock.Limit(2 * s_lastCheck, CancellationToken.None);
                await TryAsync(async () => found = await observe(reading.Token).ConfigureAwait(false))
                    .ConfigureAwait(false);
            }

            return _errors.StepFailed(at, failure, found);
        }

        var unreleased = await TryAsync(() => _lock.ReleaseAsync(limit.Token)).ConfigureAwait(false);
        return _errors.NothingBegun(at, failure, unreleased ?? unwritten);
    }

    private static async Task<string?> TryAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
            return null;
        }
        catch (Exception error) when (error is DrException or OperationCanceledException)
        {
            return error.Message;
        }
    }

    private async Task<string> LastStateAsync(DrPlanStep step)
    {
        using var limit = Clock.Limit(s_lastCheck, CancellationToken.None);
        try
        {
            return (await _work(step).LookAsync(limit.Token).ConfigureAwait(false)).Detail;
        }
        catch (Exception error) when (error is DrException or OperationCanceledException)
        {
            return $"unknown, because the check failed ({error.Message})";
        }
    }

    // A slow login must not stop a run in the middle. Looking changes nothing, so it can always be repeated.
    private static Task<StepState> LookAsync(IStepWork work, CancellationToken limit) =>
        RepeatAsync(() => work.LookAsync(limit), failure => failure.Kind == DrErrorKind.Timeout, limit);

    private static Task<StepState> DoAsync(
        DrPlanStep step, IStepWork work, IProgress<OperationMessage>? messages, CancellationToken limit)
    {
        return RepeatAsync(OnceAsync, MayPass, limit);

        async Task<StepState> OnceAsync()
        {
            await work.DoAsync(messages, limit).ConfigureAwait(false);

            // If a node stalls just after the work, the check times out or reports the step as not done. That would
            // stop the run, so the check is repeated.
            return await RepeatAsync(VerifyAsync, IsUnproven, limit).ConfigureAwait(false);
        }

        static bool IsUnproven(DrException failure) =>
            failure.Kind == DrErrorKind.Timeout || failure.Id == nameof(RunErrors.StepUnproven);

        async Task<StepState> VerifyAsync()
        {
            var after = await work.LookAsync(limit).ConfigureAwait(false);
            return after.IsDone ? after : throw RunErrors.StepUnproven(step, after);
        }

        bool MayPass(DrException failure) => step.Idempotent
            && failure.Kind is DrErrorKind.Unreachable or DrErrorKind.Remote or DrErrorKind.Timeout;
    }

    private static async Task<StepState> RepeatAsync(
        Func<Task<StepState>> work, Func<DrException, bool> mayPass, CancellationToken limit)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await work().ConfigureAwait(false);
            }
            catch (DrException failure) when (attempt < Attempts && mayPass(failure))
            {
                await Clock.DelayAsync(attempt * s_pause, limit).ConfigureAwait(false);
            }
        }
    }

    private async Task EndAsync(DrPlanStep step, DrStepStatus status, StepState state, TimeSpan elapsed)
    {
        var facts = state.Facts.Count == 0 ? null : state.Facts;
        JournalLine End(JournalLine line) =>
            line with { Status = status, Detail = state.Detail, Facts = facts, Elapsed = elapsed };

        // The result is written even if the user has stopped the run.
        await WriteAsync(JournalEvent.Ended, step, End, CancellationToken.None).ConfigureAwait(false);
        _onStep(_history.Result(step));
    }

    private Task CloseAsync(DrRunStatus outcome, IReadOnlyDictionary<string, string>? facts = null) => WriteAsync(
        JournalEvent.Closed, null, line => line with { Outcome = outcome, Facts = facts }, CancellationToken.None);

    private async Task WriteAsync(
        JournalEvent what, DrPlanStep? step, Func<JournalLine, JournalLine> fill, CancellationToken cancellation)
    {
        var line = fill(new JournalLine
        {
            Run = Plan.Id,
            Number = Interlocked.Increment(ref _lastNumber),
            At = Clock.Now,
            Event = what,
            Operator = RunIdentity.Operator,
            Step = step?.Id,
        });
        await _journal.WriteAsync(line, step?.Node, cancellation).ConfigureAwait(false);
        _history.Add(line);
    }
}
