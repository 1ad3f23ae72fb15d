using ZabbixDR.Engine.Runs.Approval;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Pipeline;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Commands.Runs;

/// <summary>Approves a saved plan with your SSH key.</summary>
/// <remarks>
/// <para>It shows the plan, prompts for confirmation, and appends your name, the time and an SSH signature of the plan
/// to the file. Any later change to the plan makes the approval invalid. approval.allowedSigners in the topology says
/// whose keys count. The command needs ssh-keygen on this machine, and does not contact any node. ssh-keygen asks for
/// the passphrase of the key.</para>
/// <para>Invoke-DrPlan needs the approval of a second person: one whose name before the at sign is not the user who
/// made the plan. So make plans from personal accounts, not as root.</para>
/// </remarks>
/// <example>
/// <code>Approve-DrPlan ./restore.json</code>
/// <para>Shows the plan, prompts for confirmation, and signs it with ~/.ssh/id_ed25519.</para>
/// </example>
/// <seealso cref="NewDrPlanCommand"/>
/// <seealso cref="InvokeDrPlanCommand"/>
[Cmdlet(VerbsLifecycle.Approve, "DrPlan", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrPlan))]
public sealed class ApproveDrPlanCommand : DeploymentCmdlet
{
    /// <summary>Path of the plan file.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("FullName")]
    [ValidateNotNullOrEmpty]
    [PropertyOf(typeof(FileInfo))]
    public string Path { get; set; } = "";

    /// <summary>Private key, or the public key if an agent has the private one. Default: ~/.ssh/id_ed25519.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string KeyFile { get; set; } = System.IO.Path.Join(
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".ssh", "id_ed25519");

    /// <summary>
    /// Your name in the allowed signers file. Needed only if that file lists your key for several principals.
    /// </summary>
    [Parameter]
    [Form(TextForm.OneWord)]
    public string? Principal { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var saved = SavedPlan.Read(FileSystemPath(Path));
        var plan = saved.Plan;
        PlanApprovals.RequireSigners(Deployment.Topology, saved);
        var columns = Terminal.ColumnsOf(Host);
        var whole = PlanText.Question(PlanSummary.Of(plan), null, withCommands: true, columns);
        var text = QuestionPrompt.Everything(whole, columns);
        var question = $"{text}\nMade by {plan.CreatedBy} at {plan.CreatedAt:u}. Approve it?";
        if (!Ask(() => ShouldProcess(text, question, $"Approve {plan.Title}")))
        {
            return;
        }

        var principal = await PlanApprovals.ApproveAsync(
            Deployment.Topology, saved, FileSystemPath(KeyFile), Principal, cancellation);
        if (PlanApprovals.IsMaker(plan, principal))
        {
            WriteWarning($"You ({principal}) made this plan. It also needs the approval of another person.");
        }

        WriteObject(plan);
    }
}
