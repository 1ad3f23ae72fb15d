using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Waits;
using JournalCopy = (
    string Run, string Place, System.Collections.Generic.IReadOnlyList<ZabbixDR.Engine.Runs.Journals.JournalLine> Lines);

namespace ZabbixDR.Engine.Runs;

/// <summary>Starts, resumes and lists runs.</summary>
public static class RunControl
{
    // A plan that is older when the user confirms it is checked again.
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(30);

    /// <summary>Runs a plan from its first step.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="plan">The plan.</param>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="onStep">Receives each step when it begins and when it ends.</param>
    /// <param name="messages">Receives the messages of the steps.</param>
    /// <param name="cancellation">Stops the run. It can be resumed.</param>
    /// <exception cref="DrException">
    /// <c>PlanDrifted</c> if the plan no longer matches the deployment; <c>StepFailed</c>, <c>LockHeld</c>, and the
    /// errors of a required node that cannot be reached.
    /// </exception>
    public static async Task<DrRun> StartAsync(
        DeploymentSession deployment,
        DrPlan plan,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // The deployment may have changed while the question was open. A run that is being undone may also be active in
        // another session.
        if (plan.Undoes is not null || DateTimeOffset.UtcNow - plan.CreatedAt > s_fresh)
        {
            await PlanControl.RequireFitAsync(deployment, plan, cancellation).ConfigureAwait(false);
        }

        return await BeginAsync(deployment, plan, permit, onStep, messages, cancellation).ConfigureAwait(false);
    }

    /// <summary>Runs a plan that was checked just now.</summary>
    internal static Task<DrRun> BeginAsync(
        DeploymentSession deployment,
        DrPlan plan,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation) =>
        RunAsync(deployment, RunHistory.Begin(plan), permit, onStep, messages, cancellation);

    /// <summary>Runs a saved plan, after checking again that it still matches the deployment.</summary>
    /// <inheritdoc cref="StartAsync"/>
    public static async Task<DrRun> InvokeAsync(
        DeploymentSession deployment,
        CheckedPlan plan,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        await PlanControl.RequireFitAsync(deployment, plan.Plan, cancellation).ConfigureAwait(false);
        return await BeginAsync(deployment, plan.Plan, permit, onStep, messages, cancellation).ConfigureAwait(false);
    }

    /// <summary>Continues a run where its journal ends. The journal may be on this machine or on a node.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="run">The run's id, as <see cref="ListAsync"/> returns it.</param>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="onStep">Receives each step when it begins and when it ends.</param>
    /// <param name="messages">Receives the messages of the steps.</param>
    /// <param name="cancellation">Stops the run. It can be resumed.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="FindRestAsync"/>, <c>PlanUnconfirmed</c>, and those of <see cref="StartAsync"/>.
    /// </exception>
    public static async Task<DrRun> ResumeAsync(
        DeploymentSession deployment,
        string run,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var history = await FindResumableAsync(deployment, run, cancellation).ConfigureAwait(false);
        return await RunAsync(deployment, history, permit, onStep, messages, cancellation).ConfigureAwait(false);
    }

    /// <summary>The plan of a run, with only the steps that are not done yet.</summary>
    /// <exception cref="DrException">
    /// <c>RunNotFound</c>, <c>RunNeverBegan</c>, <c>RunHasSucceeded</c> if the run holds no lock any more, and
    /// <c>RunUndone</c>.
    /// </exception>
    public static async Task<DrPlan> FindRestAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var history = await FindResumableAsync(deployment, run, cancellation).ConfigureAwait(false);
        return history.Plan with { Title = $"Resume run {run}: {history.Plan.Title}", Steps = [.. StepsLeft(history)] };
    }

    /// <summary>
    /// Lists the deployment's runs, newest first, from the journals on this machine and on all nodes that answer.
    /// </summary>
    /// <returns>The runs, and the errors of nodes that could not be read.</returns>
    public static async Task<(IReadOnlyList<DrRun> Runs, IReadOnlyList<DrException> Failures)> ListAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var (histories, failures) = await ReadAsync(deployment, cancellation).ConfigureAwait(false);
        return ([.. histories.Select(history => history.Describe()).OrderByDescending(run => run.StartedAt)], failures);
    }

    /// <summary>Lists the runs that have a journal on this machine, newest first. Asks no node.</summary>
    public static IEnumerable<DrRun> ListHere(DrTopology topology) =>
        Merge(CopiesHere(StateFiles.Runs, []), topology).Select(history => history.Describe())
            .OrderByDescending(run => run.StartedAt);

    /// <summary>Removes the lock from a node, whoever holds it. The run that held it is given up.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="node">The node.</param>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="reason">The reason, which is written to the node's system journal.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>The lock that was removed; null if there was none.</returns>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<DrLock?> BreakLockAsync(
        DeploymentSession deployment, INode node, ChangePermit permit, string reason, CancellationToken cancellation)
    {
        var held = await NodeLock.ReadAsync(node, cancellation).ConfigureAwait(false);
        if (held.Run is null)
        {
            return null;
        }

        var changing = await deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
        var note = $"the lock of run {held.Run} ({held.Owner}) was removed by {RunIdentity.Operator}: {reason}";
        var log = new ChangingCommand("logger", "-t", "zabbixdr", "--", note) { User = "root" };
        await changing.RunAsync(log, cancellation).ConfigureAwait(false);
        await NodeLock.ReleaseAsync(changing, held.Run, cancellation).ConfigureAwait(false);
        return held;
    }

    /// <summary>Reads the lock of a node.</summary>
    /// <exception cref="DrException"><c>LockUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public static Task<DrLock> ReadLockAsync(INode node, CancellationToken cancellation) =>
        NodeLock.ReadAsync(node, cancellation);

    /// <summary>
    /// Whether a run holds the lock on any node that answers. A run that died while it released the lock still holds it
    /// on some nodes.
    /// </summary>
    internal static async Task<bool> HoldsLockAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.All;
        var locks = nodes.ForEachAsync(NodeLock.ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in locks.ConfigureAwait(false))
        {
            if (outcome.Value?.Run == run)
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<DrRun> RunAsync(
        DeploymentSession deployment,
        RunHistory history,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // A step that may wait does not need its node now.
        var left = StepsLeft(history).Where(step => step.Node is not null).ToList();
        var needed = left.Where(step => !step.MayWait).Select(step => step.Node!).ToHashSet(StringComparer.Ordinal);
        var fenced = history.Plan.Steps.OfType<RunStep>().SelectMany(step => step.LeavesOut())
            .Except(needed).ToHashSet(StringComparer.Ordinal);
        var tried = deployment.Nodes.All.Where(node => !fenced.Contains(node.Name));
        var nodes = await RunNodes.ReachAsync(deployment, tried, permit, needed, messages, cancellation)
            .ConfigureAwait(false);
        history.RequireKnownTo(left.Select(step => step.Node!).Where(nodes.IsReached));
        var journal = new JournalCopies(nodes, deployment.Journals, history.Lines, messages);
        var executor = new RunExecutor(WorkOf, history, journal, nodes, onStep)
        {
            Services = step => ServiceWatch.Of(deployment, nodes, history.Plan.Id, (RunStep)step).ReadAsync,
        };
        return await executor.RunAsync(messages, cancellation).ConfigureAwait(false);

        IStepWork WorkOf(DrPlanStep step) =>
            step is RunStep known ? known.In(deployment, nodes) : throw PlanControl.PlanOutdated(history.Plan);
    }

    private static async Task<RunHistory> FindResumableAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var history = await FindAsync(deployment, run, cancellation).ConfigureAwait(false);
        if (history.UndoneBy is { } undo)
        {
            throw RunUndone(run, undo);
        }

        if (history.Describe().Status == DrRunStatus.Abandoned)
        {
            throw RunNeverBegan(run);
        }

        if (history.HasSucceeded && !await HoldsLockAsync(deployment, run, cancellation).ConfigureAwait(false))
        {
            throw RunHasSucceeded(run);
        }

        return history;
    }

    private static async Task<RunHistory> FindAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var (histories, _) = await ReadAsync(deployment, cancellation).ConfigureAwait(false);
        return histories.FirstOrDefault(one => one.Plan.Id == run) ?? throw RunNotFound(run);
    }

    private static IEnumerable<DrPlanStep> StepsLeft(RunHistory history) => history.Plan.Steps.Where(
        step => history.Last(step)?.Status is not (DrStepStatus.Done or DrStepStatus.AlreadyDone));

    /// <summary>Reads the journals of the deployment's runs and merges the copies of each.</summary>
    /// <returns>The runs, and the errors of nodes that could not be read.</returns>
    internal static async Task<(IReadOnlyList<RunHistory> Histories, IReadOnlyList<DrException> Failures)> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var failures = new List<DrException>();
        var copies = CopiesHere(deployment.Journals, failures).ToList();
        var nodes = deployment.Nodes.All;
        var remote = nodes.ForEachAsync(RunJournals.ReadOnAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in remote.ConfigureAwait(false))
        {
            if (outcome.Failure is { } failure)
            {
                failures.Add(failure);
            }
            else
            {
                copies.AddRange(outcome.Value!.Select(journal => (journal.Run, outcome.Node.Name, journal.Lines)));
            }
        }

        var histories = Merge(copies, deployment.Topology).ToList();
        RunHistory.Relate(histories);
        failures.AddRange(
            from history in histories from node in history.DisputedBy select JournalDisputed(history, node));
        return (histories, failures);
    }

    private static IEnumerable<JournalCopy> CopiesHere(ILineFiles journals, ICollection<DrException> failures) =>
        RunJournals.ReadHere(journals, failures).Select(journal => (journal.Run, RunHistory.Here, journal.Lines));

    private static IEnumerable<RunHistory> Merge(IEnumerable<JournalCopy> copies, DrTopology topology)
    {
        var deployment = DeploymentIdentity.Of(topology);
        return copies.GroupBy(copy => copy.Run, StringComparer.Ordinal)
            .Select(run => RunHistory.Merge(run.Select(copy => (copy.Place, copy.Lines))))
            .OfType<RunHistory>()
            .Where(history => DeploymentIdentity.Of(history.Plan).IsSameAs(deployment));
    }

    /// <error>A copy of the journal has another plan than the other copies, and was ignored.</error>
    private static DrException JournalDisputed(RunHistory history, string node) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading the journal of run {history.Plan.Id}",
        $"the copy there has another plan than the copies on {string.Join(", ", history.FoundAt)}",
        "The copy was ignored. The module never changes a plan: check who can write files on that node.");

    /// <summary>The error for an id that no run has.</summary>
    /// <error>Neither the management host nor a node that answers has the run's journal.</error>
    public static DrException RunNotFound(string run) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the run {run}",
        "neither the management host nor a node that answers has its journal",
        "Get-DrRun lists the known runs.");

    /// <error>Another run rolls this run back, or has done so.</error>
    internal static DrException RunUndone(string run, string undo) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the run {run}",
        $"run {undo} undoes it, or has undone it",
        $"See Get-DrRun {undo}. If that run stopped early, continue it with Resume-DrRun {undo}. "
            + "Or abandon it with Remove-DrLock, and start a new undo.");

    /// <error>The run ended before it changed anything in use, so there is nothing to resume.</error>
    private static DrException RunNeverBegan(string run) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        "it ended before it changed anything in use, and has released the lock",
        "Start again with the original command. It makes a new plan from the current state.");

    /// <error>The run has succeeded, so there is nothing to resume.</error>
    private static DrException RunHasSucceeded(string run) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Resuming the run {run}",
        "it has succeeded already",
        "Get-DrRun shows it.");
}
