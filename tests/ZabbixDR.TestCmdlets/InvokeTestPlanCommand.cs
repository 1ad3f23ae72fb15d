using System.Management.Automation;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Pipeline;

namespace ZabbixDR.TestCmdlets;

/// <summary>Asks whether to run a plan, as a recovery does.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "TestPlan", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
public sealed class InvokeTestPlanCommand : AsyncCmdlet
{
    [Parameter(Mandatory = true, Position = 0)]
    public DrPlan? Plan { get; set; }

    protected override Task EndAsync(CancellationToken cancellation)
    {
        AskToRun(PlanSummary.Of(Plan!));
        return Task.CompletedTask;
    }
}
