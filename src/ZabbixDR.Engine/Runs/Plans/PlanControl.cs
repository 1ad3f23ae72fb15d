using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Decides whether a saved plan may run.</summary>
public static class PlanControl
{
    /// <summary>
    /// Checks a saved plan: it must be for this deployment, must not have run yet, and must still match the state of
    /// the deployment. A plan of an earlier version gets the steps of this one. Changes nothing.
    /// </summary>
    /// <returns>The plan to run.</returns>
    /// <exception cref="DrException">
    /// <c>PlanOfAnotherDeployment</c>, <c>PlanWasRun</c>, <c>PlanDrifted</c>, and the errors of making the plan.
    /// </exception>
    public static async Task<DrPlan> CheckAsync(
        DeploymentSession deployment, DrPlan plan, CancellationToken cancellation)
    {
        RequireSameDeployment(deployment.Topology, plan);
        var catalog = await RunCatalog.OpenAsync(deployment, cancellation).ConfigureAwait(false);
        if (catalog.Outlines.Any(run => run.Plan.Id == plan.Id))
        {
            throw PlanWasRun(plan);
        }

        var again = await MakeAgainAsync(deployment, plan, cancellation).ConfigureAwait(false);
        var (drift, toRun) = PlanDrift.IsOfEarlierVersion(plan, again)
            ? (PlanDrift.AcrossVersions(plan, again), again)
            : (PlanDrift.Between(plan, again), plan);
        return drift.Count == 0 ? toRun : throw PlanDrifted(plan, drift);
    }

    /// <exception cref="DrException"><c>PlanOfAnotherDeployment</c>.</exception>
    internal static void RequireSameDeployment(DrTopology topology, DrPlan plan)
    {
        var (planned, current) = (DeploymentIdentity.Of(plan), DeploymentIdentity.Of(topology));
        if (!planned.IsSameAs(current))
        {
            throw PlanOfAnotherDeployment(plan.Id, planned, current);
        }
    }

    /// <summary>Makes the plan again, and throws if the new plan differs.</summary>
    /// <exception cref="DrException"><c>PlanDrifted</c>, and the errors of making the plan.</exception>
    internal static async Task RequireFitAsync(
        DeploymentSession deployment, DrPlan plan, CancellationToken cancellation)
    {
        var current = await MakeAgainAsync(deployment, plan, cancellation).ConfigureAwait(false);
        var drift = PlanDrift.Between(plan, current);
        if (drift.Count > 0)
        {
            throw PlanDrifted(plan, drift);
        }
    }

    private static Task<DrPlan> MakeAgainAsync(
        DeploymentSession deployment, DrPlan plan, CancellationToken cancellation) =>
        (plan.Request as RecoveryRequest ?? throw PlanOutdated(plan)).PlanAsync(deployment, plan.Id, cancellation);

    /// <error>The plan belongs to another deployment.</error>
    private static DrException PlanOfAnotherDeployment(
        string plan, DeploymentIdentity planned, DeploymentIdentity current) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the plan {plan}",
        $"it is for the deployment {planned}, and this one is {current}",
        "Connect to that deployment, or make a plan for this one with New-DrPlan.");

    /// <summary>The error for a plan with steps that this version does not know.</summary>
    /// <error>The plan has a format that this version cannot run.</error>
    internal static DrException PlanOutdated(DrPlan plan) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Checking the plan {plan.Id}",
        $"version {plan.ModuleVersion} of the module wrote it, in a format that this version cannot run",
        "Run it with that version, or make a new plan.");

    /// <error>The plan has already run.</error>
    private static DrException PlanWasRun(DrPlan plan) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Checking the plan {plan.Id}",
        "the plan has already run: its run has a journal",
        $"See that run with Get-DrRun {plan.Id}. If it stopped early, continue it with Resume-DrRun {plan.Id}. "
            + "To repeat the work, make a new plan with New-DrPlan.");

    /// <error>The deployment changed after the plan was made.</error>
    internal static DrException PlanDrifted(DrPlan plan, IReadOnlyList<string> drift) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Comparing the plan {plan.Id} with the current state",
        "the deployment has changed since the plan was made",
        "Check what happened. Then make a new plan, with the same command or with New-DrPlan. Differences:"
            + string.Concat(drift.Select(difference => $"\n  {difference}")));
}
