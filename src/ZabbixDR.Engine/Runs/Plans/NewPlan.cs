using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Creates the common part of every plan.</summary>
internal static class NewPlan
{
    /// <summary>The plan with the expected durations of its steps, but without observations.</summary>
    public static DrPlan Of(
        DeploymentSession deployment, string run, RecoveryRequest request, string title,
        IReadOnlyList<DrPlanStep> steps)
    {
        var plan = new DrPlan
        {
            Id = run,
            Runbook = request.Runbook,
            Request = request,
            Title = title,
            Deployment = deployment.Topology.Name,
            Servers = DeploymentIdentity.Of(deployment.Topology).Servers,
            CreatedAt = Clock.Now,
            CreatedBy = RunIdentity.Operator,
            ModuleVersion = RunIdentity.ModuleVersion,
            Observed = [],
            Steps = steps,
        };
        return StepDurations.Expect(plan, deployment.Journals);
    }
}
