using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs;

/// <summary>Starts and resumes runs. Every command that runs a plan does it here.</summary>
public static class RunControl
{
    // A plan that is older when the user confirms it is checked again.
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(30);

    // The run holds the lock while it is measured.
    private static readonly TimeSpan s_measurement = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The first use of a journal compiles the JSON code of every kind of step. This begins that in the background, so
    /// that it is done while the plan waits for the nodes.
    /// </summary>
    public static void WarmUp() => _ = Task.Run(() => JsonSerializer.Serialize<JournalLine?>(null, RunJson.Line));

    /// <summary>Runs a plan from its first step.</summary>
    /// <param name="onStep">Receives each step when it begins and when it ends.</param>
    /// <param name="messages">Receives the messages of the steps.</param>
    /// <param name="cancellation">Stops the run. It can be resumed.</param>
    /// <returns>The result; null if the user has answered a step with no, and the run is undone.</returns>
    /// <exception cref="DrException">
    /// <c>PlanDrifted</c> if the plan no longer matches the deployment; <c>StepFailed</c>, <c>LockHeld</c>, and the
    /// errors of a required node that cannot be reached.
    /// </exception>
    public static async Task<DrRun?> StartAsync(
        DeploymentSession deployment,
        DrPlan plan,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // The deployment may have changed while the question was open. A run that is being undone may also be active in
        // another session. A saved plan may come from a machine whose clock is ahead.
        if (plan.Undoes is not null || (Clock.Now - plan.CreatedAt).Duration() > s_fresh)
        {
            await PlanControl.RequireFitAsync(deployment, plan, cancellation).ConfigureAwait(false);
        }

        return await BeginAsync(deployment, plan, permit, onStep, messages, cancellation).ConfigureAwait(false);
    }

    /// <summary>Runs a plan that was checked just now.</summary>
    internal static Task<DrRun?> BeginAsync(
        DeploymentSession deployment,
        DrPlan plan,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation) =>
        RunAsync(deployment, RunHistory.Begin(plan), null, permit, onStep, messages, cancellation);

    /// <summary>Continues a run where its journal ends. The journal may be on this machine or on a node.</summary>
    /// <param name="request">The run, and what the operator accepts.</param>
    /// <param name="onStep">Receives each step when it begins and when it ends.</param>
    /// <param name="messages">Receives the messages of the steps.</param>
    /// <param name="cancellation">Stops the run. It can be resumed.</param>
    /// <returns>The same as <see cref="StartAsync"/>.</returns>
    /// <exception cref="DrException">
    /// Those of <see cref="ResumableRun"/>, <c>PlanUnconfirmed</c>, and those of <see cref="StartAsync"/>.
    /// </exception>
    public static async Task<DrRun?> ResumeAsync(
        DeploymentSession deployment,
        ResumeRequest request,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var (history, _) = await ResumableRun.FindAsync(deployment, request, cancellation).ConfigureAwait(false);
        return await RunAsync(deployment, history, request, permit, onStep, messages, cancellation)
            .ConfigureAwait(false);
    }

    private static async Task<DrRun?> RunAsync(
        DeploymentSession deployment,
        RunHistory history,
        ResumeRequest? resumption,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var plan = history.Plan;
        try
        {
            var run = await ExecuteAsync(deployment, history, resumption, permit, onStep, messages, cancellation)
                .ConfigureAwait(false);
            return (plan.Request as RecoveryRequest)?.ResultOf(plan, run) ?? run;
        }
        catch (DrException stopped) when (
            stopped.InnerException is DrException failure && plan.Request is UndoableRequest request
            && (request.IsDeclined(failure) || request.IsUndoneAfter(failure)))
        {
            var undo = await UndoPlan.MakeAsync(deployment, new(plan.Id), cancellation).ConfigureAwait(false);
            await StartAsync(deployment, undo, permit, onStep, messages, cancellation).ConfigureAwait(false);
            return request.IsDeclined(failure) ? null : throw failure;
        }
        catch (DrException) when (history.ToDo is [_, ..] tasks)
        {
            // No result will list them if the user abandons the run.
            messages?.Report(new OperationMessage(IsWarning: true, $"Left to do: {string.Join("\n  ", tasks)}"));
            throw;
        }
    }

    private static async Task<DrRun> ExecuteAsync(
        DeploymentSession deployment,
        RunHistory history,
        ResumeRequest? resumption,
        ChangePermit permit,
        Action<DrStepResult> onStep,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        // A step that may wait does not need its node now.
        var left = history.StepsLeft.Where(step => step.Node is not null).ToList();
        var needed = left.Where(step => !step.MayWait).Select(step => step.Node!).ToHashSet(StringComparer.Ordinal);
        var fenced = history.LeftOut.Except(needed).ToHashSet(StringComparer.Ordinal);
        var tried = deployment.Nodes.All.Where(node => !fenced.Contains(node.Name));
        var nodes = await RunNodes.ReachAsync(deployment, tried, permit, needed, messages, cancellation)
            .ConfigureAwait(false);
        history.RequireKnownTo(left.Select(step => step.Node!).Where(nodes.IsReached));
        using var journal = new JournalCopies(nodes, deployment.Journals, history.Lines, messages);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var facts = new Lazy<Task<Dictionary<string, string>>>(() => ReadFactsAsync(deployment, history, ended.Token));
        var executor = new RunExecutor(WorkOf, history, journal, nodes, Report)
        {
            Services = step => ServiceWatch.Of(deployment, nodes, history.Plan.Id, (RunStep)step).ReadAsync,
            DeadServices = new(deployment, nodes, history, messages),
            Waited = () => permit.Waited,
            Observe = ObserveAsync,
            Explain = history.Plan.Request is RecoveryRequest request
                ? (failure, stop) => request.ExplainAsync(deployment, history.Plan, failure, stop)
                : null,
            Measure = stop => MeasureAsync(deployment, nodes, history, facts, stop),
        };
        try
        {
            return await executor.RunAsync(messages, cancellation).ConfigureAwait(false);
        }
        finally
        {
            if (history.HasChangedAnything || history.HasSucceeded)
            {
                permit.NoteChange();
            }

            await ended.CancelAsync().ConfigureAwait(false);
            await (facts.IsValueCreated ? facts.Value : Task.CompletedTask)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // By the final backup, the facts are settled. They are read while it runs.
        void Report(DrStepResult step)
        {
            _ = step.Step == history.FinalBackup?.Id ? facts.Value : null;
            onStep(step);
        }

        async Task<RunLeftovers> ObserveAsync(CancellationToken stop)
        {
            var found = await ReadLeftovers.AllAsync(deployment, fenced, stop, history.Plan.Id).ConfigureAwait(false);
            found = found with { Working = [] };
            found = await ReadLeftovers.AddQuorumAsync(deployment, found, stop).ConfigureAwait(false);
            return await ReadLeftovers.AddTrialAsync(deployment, found, stop).ConfigureAwait(false);
        }

        // Consent to a loss covers only one that the run has reported, and not one that a later step finds.
        IStepWork WorkOf(DrPlanStep step) => (step as RunStep ?? throw PlanControl.PlanOutdated(history.Plan)).In(
            deployment,
            nodes,
            resumption is null || history.Lines.Any(line => (line.Step, line.Status) == (step.Id, DrStepStatus.Failed))
                ? resumption
                : resumption with { AcceptsLoss = false });
    }

    private static async Task<IReadOnlyDictionary<string, string>> MeasureAsync(
        DeploymentSession deployment,
        RunNodes nodes,
        RunHistory history,
        Lazy<Task<Dictionary<string, string>>> facts,
        CancellationToken cancellation)
    {
        if (deployment.Topology.Postgres is not { } postgres || history.Plan.Request is not RecoveryRequest)
        {
            return new Dictionary<string, string>();
        }

        using var limit = Clock.Limit(s_measurement, cancellation);
        var servers = deployment.Nodes.With(NodeRole.Postgres).Where(server => nodes.IsReached(server.Name));
        var times = PrimaryTimes.ReadAsync(servers, postgres, limit.Token);
        await Task.WhenAll(times, facts.Value).ConfigureAwait(false);
        return (await times.ConfigureAwait(false)).Concat(await facts.Value.ConfigureAwait(false)).ToDictionary();
    }

    private static async Task<Dictionary<string, string>> ReadFactsAsync(
        DeploymentSession deployment, RunHistory history, CancellationToken cancellation)
    {
        if (history.Plan.Request is not RecoveryRequest request)
        {
            return [];
        }

        using var limit = Clock.Limit(s_measurement, cancellation);
        var (facts, _) = await DrException.TryAsync(() => request.ReadFactsAsync(deployment, history, limit.Token))
            .ConfigureAwait(false);
        return facts ?? [];
    }
}
