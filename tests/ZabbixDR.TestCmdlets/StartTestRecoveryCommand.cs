using System.Management.Automation;
using ZabbixDR.Pipeline.Cmdlets;

namespace ZabbixDR.TestCmdlets;

/// <summary>Runs a plan, as the command of a recovery does.</summary>
[Cmdlet(VerbsLifecycle.Start, "TestRecovery", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
public sealed class StartTestRecoveryCommand : RunCmdlet
{
    [Parameter(Mandatory = true, Position = 0)]
    public DrPlan? Plan { get; set; }

    protected override Task EndAsync(CancellationToken cancellation) => RunPlanAsync(Plan!, null, cancellation);
}
