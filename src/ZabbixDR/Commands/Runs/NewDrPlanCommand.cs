using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Pipeline;

namespace ZabbixDR.Commands.Runs;

/// <summary>Creates the plan of a recovery, to be reviewed and run later.</summary>
/// <remarks>
/// <para>Write the recovery command in braces, with its parameters, as you would run it. The command checks the nodes
/// and refuses what it would refuse otherwise, but it does not run: New-DrPlan returns its plan. Run the plan with
/// Invoke-DrPlan. This works for each recovery that shows a plan with -WhatIf.</para>
/// <para>No command of this module changes anything in the braces. If the plan for a cluster needs a snapshot of etcd,
/// take it or fetch it from a node first. All other code does run: programs such as rm, and the functions of script
/// modules, ignore the -WhatIf that is set there. The first error ends the planning.</para>
/// <para>With -OutFile, it saves the plan as JSON: the facts that it found, and each step with its exact commands, its
/// reason, its postcondition (Proof), and its rollback (Undo). Expected shows how long such steps took in this user's
/// earlier runs, if there were any.</para>
/// </remarks>
/// <example>
/// <code>New-DrPlan { Restore-EtcdSnapshot ./etcd-snapshot-20261122T031500Z-etcd-2.db } -OutFile ./restore.json</code>
/// <para>Plans the restore of a cluster's etcd from a snapshot, and saves the plan.</para>
/// </example>
/// <example>
/// <code>New-DrPlan { Invoke-DrSwitchback A } -OutFile ./home.json</code>
/// <para>Plans a cluster's failback after a failover, so that another person can read it.</para>
/// </example>
/// <example>
/// <code>New-DrPlan { Restore-PgPointInTime '2026-03-14 02:40:00+00' } -OutFile ./pitr.json</code>
/// <para>Plans a point-in-time recovery.</para>
/// </example>
/// <example>
/// <code>(New-DrPlan { Restore-DrConfiguration -Node pg-siteA }).Steps | Format-Table Node, What, Commands</code>
/// <para>Shows the steps as objects.</para>
/// </example>
/// <seealso cref="InvokeDrPlanCommand"/>
/// <seealso cref="Evidence.ExportDrRunbookCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsCommon.New, "DrPlan", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(DrPlan))]
public sealed class NewDrPlanCommand : AsyncCmdlet
{
    /// <summary>Recovery command in braces.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [ValidateNotNull]
    public ScriptBlock? ScriptBlock { get; set; }

    /// <summary>File to save the plan to. Default: the plan is not saved.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? OutFile { get; set; }

    /// <summary>Replaces an existing file.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override Task EndAsync(CancellationToken cancellation)
    {
        var file = FileSystemPath(OutFile);
        if (file is not null)
        {
            PlanFile.RequireFree(file, Force);
        }

        var plan = Plan();
        var isSaved = file is not null && Ask(() => ShouldProcess(file, "Write plan"));
        WriteObject(isSaved ? PlanFile.Save(plan, file!, Force) : plan);
        return Task.CompletedTask;
    }

    private DrPlan Plan()
    {
        using var made = new PlansOnly();
        try
        {
            ScriptBlock!.InvokeWithContext(
                null, [new PSVariable("WhatIfPreference", true), new PSVariable("ErrorActionPreference", "Stop")]);
        }
        catch (RuntimeException refusal) when (refusal is not PipelineStoppedException)
        {
            ThrowTerminatingError(refusal.ErrorRecord);
        }

        return made.Plans.Count == 1 ? made.Plans[0] : throw NotOnePlan(made.Plans.Count);
    }

    /// <error>The script block of New-DrPlan made no plan, or several.</error>
    private static DrException NotOnePlan(int count) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Planning the commands in braces",
        count == 0 ? "they made no plan" : $"they made {count} plans, and New-DrPlan makes one",
        "Use one recovery command. With -WhatIf, it reports if it has nothing to do or needs a file from a node.");
}
