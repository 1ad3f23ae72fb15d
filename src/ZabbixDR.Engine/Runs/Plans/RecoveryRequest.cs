using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The options of a recovery. It creates the plan of the recovery, and the result of its run.</summary>
public abstract record RecoveryRequest : DrPlanRequest
{
    private const string Suffix = "Request";

    /// <summary>The recovery's name in plans and runs.</summary>
    internal string Runbook => GetType().Name[..^Suffix.Length];

    /// <summary>Checks the deployment and creates the plan. Changes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="run">The id of the new run.</param>
    /// <param name="cancellation">Cancels the planning.</param>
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
}
