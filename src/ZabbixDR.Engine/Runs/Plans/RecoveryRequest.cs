using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The options of a recovery. It creates the plan of the recovery, and the result of its run.</summary>
public abstract record RecoveryRequest : DrPlanRequest
{
    private const string Suffix = "Request";

    /// <summary>The recovery's name in plans and runs.</summary>
    internal string Runbook => GetType().Name[..^Suffix.Length];

    internal virtual bool ChangesOnlyFiles => false;

    /// <summary>Checks the deployment and creates the plan. Changes nothing.</summary>
    /// <param name="run">The id of the new run.</param>
    internal abstract Task<DrPlan> PlanAsync(DeploymentSession deployment, string run, CancellationToken cancellation);

    /// <summary>What the question and the progress say of a plan.</summary>
    internal abstract PlanOutline Outline(DrPlan plan);

    /// <summary>Reads what <see cref="Measure"/> needs beyond the times of the steps and of the primary.</summary>
    internal virtual Task<Dictionary<string, string>> ReadFactsAsync(
        DeploymentSession deployment, RunHistory history, CancellationToken cancellation) =>
        Task.FromResult(new Dictionary<string, string>());

    /// <summary>The figures of a run that has succeeded.</summary>
    internal virtual RunFigures Measure(RunHistory history) => new RunTimes(history).Observed;

    /// <summary>What a run that has succeeded leaves for the user to do.</summary>
    internal virtual IEnumerable<string> ToDo(DrPlan plan) => [];

    /// <summary>The result of a run that has succeeded. Default: the run itself.</summary>
    internal virtual DrRun ResultOf(DrPlan plan, DrRun run) => run;

    /// <summary>Whether the data that the run keeps has history and trends that the user has not given up.</summary>
    internal virtual bool LeavesLaterValues(DrPlan plan) => false;

    /// <summary>The label of the backup set that the plan restores; null if it is not known.</summary>
    internal virtual string? SetOf(DrPlan plan) => null;

    /// <summary>Whether the rest of a run can do its job if the steps of its dropped nodes are skipped.</summary>
    internal virtual bool CanDropNodes(RunHistory history) => false;

    /// <summary>The evidence that a new primary has overtaken a run that has not ended; null if none has.</summary>
    internal virtual Supersession? FindOvertaking(RunHistory history, RunLeftovers found)
    {
        // The package of a new host may have started a database of its own, but never under Patroni.
        var primary = found.Writers.FirstOrDefault(server => server.RunsPatroni
            && history.StepsLeft.OfType<RunStep>().Any(step => step.Displaces(server.Name, found.PatroniUnit)));
        return primary is null ? null : new($"{primary.Name} has become the primary");
    }

    /// <summary>What the run has done to the data of a service that is still blocked; null for nothing.</summary>
    internal virtual LeftData? DataLeftOn(RunHistory history, string node, NodeRole role) => null;

    /// <summary>The steps that make a blocked server fit to start, after <see cref="DataLeftOn"/>.</summary>
    internal virtual IEnumerable<DrPlanStep> CleanUp(LeftData data, INode node, string run) => [];

    /// <summary>Whether the operator has asked to start Zabbix by hand after this run.</summary>
    internal virtual bool KeepsZabbixStopped(RunHistory history) => false;

    /// <summary>Works out again what the rest of a run loses; null if the plan's own text still holds.</summary>
    internal virtual Task<ResumeLoss?> ReadLossAsync(
        DeploymentSession deployment, RunHistory history, RunLeftovers found, CancellationToken cancellation) =>
        Task.FromResult<ResumeLoss?>(null);

    /// <summary>
    /// The command that repeats the run, if it has left these members with the data of different clusters; null
    /// otherwise.
    /// </summary>
    internal virtual CmdletCall? RepeatIfEtcdIsMixed(RunHistory history, Func<string, bool> answers) => null;

    /// <summary>Adds to the failure of a step what is left, and finds the recovery that uses it.</summary>
    internal virtual Task<(DrException Failure, NewAttempt? Instead)> ExplainAsync(
        DeploymentSession deployment, DrPlan plan, DrException failure, CancellationToken cancellation) =>
        Task.FromResult<(DrException, NewAttempt?)>((failure, null));
}
