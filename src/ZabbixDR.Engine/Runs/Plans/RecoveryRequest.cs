using ZabbixDR.Engine.Deployment;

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

    /// <summary>The result of a run that has succeeded. Default: the run itself.</summary>
    internal virtual DrRun ResultOf(DrPlan plan, DrRun run) => run;
}
