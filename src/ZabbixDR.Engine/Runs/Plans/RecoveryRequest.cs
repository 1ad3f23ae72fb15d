using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The options of a recovery. It creates the plan of the recovery, and the plan that undoes it.</summary>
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

    /// <summary>Creates the plan that undoes a run of this recovery; null if it cannot be undone.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="undone">The run to undo.</param>
    /// <param name="run">The id of the new run.</param>
    /// <param name="cancellation">Cancels the planning.</param>
    internal virtual Task<DrPlan>? PlanUndoAsync(
        DeploymentSession deployment, RunHistory undone, string run, CancellationToken cancellation) => null;

    /// <summary>What the user can do instead of an undo, once that is impossible; null for nothing special.</summary>
    internal virtual string? InsteadOfUndo() => null;
}
