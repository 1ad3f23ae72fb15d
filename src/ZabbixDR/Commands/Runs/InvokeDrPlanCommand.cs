using ZabbixDR.Engine.Runs.Approval;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Commands.Runs;

/// <summary>Runs a plan from New-DrPlan if it still matches the deployment.</summary>
/// <remarks>
/// <para>It checks the nodes again and re-creates the plan from the same request. If a fact is different now (the
/// primary, its timeline, a version, on a cluster also etcd or the content of the snapshot), or if a step would be
/// different, it refuses, and the error lists each difference (PlanDrifted). It also refuses a plan of another
/// deployment (PlanOfAnotherDeployment) and one that was already run (PlanWasRun).</para>
/// <para>A plan of an earlier version of the module runs with the steps and defaults of this version, and says so.
/// Its facts must still be true.</para>
/// <para>If the topology has the approval section, it runs only a file that a second person has signed with
/// Approve-DrPlan (ApprovalMissing, ApprovalInvalid).</para>
/// <para>-WhatIf does the same checks, shows the plan and changes nothing. The run is the same as with the original
/// command: it has a journal and the lock, and Resume-DrRun can resume it.</para>
/// </remarks>
/// <example>
/// <code>Invoke-DrPlan ./restore.json</code>
/// <para>Checks the plan, shows it, prompts for confirmation, and runs it.</para>
/// </example>
/// <example>
/// <code>New-DrPlan { Restore-PgPointInTime -Latest } | Invoke-DrPlan -WhatIf</code>
/// <para>Shows a plan without saving it to a file.</para>
/// </example>
/// <seealso cref="NewDrPlanCommand"/>
/// <seealso cref="GetDrRunCommand"/>
/// <seealso cref="ResumeDrRunCommand"/>
[Cmdlet(VerbsLifecycle.Invoke, "DrPlan", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrRun), typeof(PgPointInTimeRestore))]
public sealed class InvokeDrPlanCommand : RunCmdlet
{
    /// <summary>Path of the plan file.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "File", ValueFromPipelineByPropertyName = true)]
    [Alias("FullName")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(FileInfo))]
    public string Path { get; set; } = "";

    /// <summary>Plan from New-DrPlan.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Plan", ValueFromPipeline = true)]
    [ValidateNotNull]
    public DrPlan? Plan { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override bool ChecksApprovals => true;

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var saved = await ApprovedAsync(cancellation);
        var plan = await PlanControl.CheckAsync(Deployment, saved, cancellation);
        if (plan.ModuleVersion != saved.ModuleVersion)
        {
            Say("An earlier version of the module made this plan. Its facts are still true. "
                + "This version runs its command with its own steps and defaults, which -WhatIf shows.");
        }

        await RunPlanAsync(plan, details: null, cancellation);
    }

    private async Task<DrPlan> ApprovedAsync(CancellationToken cancellation)
    {
        if (Plan is not null)
        {
            PlanApprovals.RequireWithoutFile(Deployment.Topology, Plan);
            return Plan;
        }

        var file = SavedPlan.Read(FileSystemPath(Path));
        if (await PlanApprovals.RequireAsync(Deployment.Topology, file, cancellation) is { } warning)
        {
            WriteWarning(warning);
        }

        return file.Plan;
    }
}
