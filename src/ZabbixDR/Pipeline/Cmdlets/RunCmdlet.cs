using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Approval;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that runs a recovery: it asks, shows the progress, and writes the result.</summary>
public abstract class RunCmdlet : ArchiveCmdlet
{
    /// <summary>Prepares the journal's code while the command makes its plan.</summary>
    protected RunCmdlet() => RunControl.WarmUp();

    /// <summary>True if the command itself requires the approvals that the topology asks for.</summary>
    protected virtual bool ChecksApprovals => false;

    /// <summary>
    /// Tries the logins and programs that a plan needs. Then shows the plan, asks, and runs it. Writes the result.
    /// </summary>
    /// <param name="details">What the plan changes in files; null for nothing.</param>
    /// <returns>False after a no, and with -WhatIf.</returns>
    protected async Task<bool> RunPlanAsync(DrPlan plan, string? details, CancellationToken cancellation)
    {
        if (!ChecksApprovals && !PlansOnly.IsOn && !Confirmation.IsWhatIf(MyInvocation, GetVariableValue))
        {
            PlanApprovals.RequireStartable(Deployment.Topology, plan);
        }

        await PlanPrerequisites.TryAsync(Deployment, plan, Messages(), cancellation);
        var summary = PlanSummary.Of(plan);
        return AskToRun(summary, details) is { } permit && await FollowAsync(
            summary,
            (onStep, messages) => RunControl.StartAsync(Deployment, plan, permit, onStep, messages, cancellation),
            cancellation);
    }

    /// <summary>Shows the remaining steps of a run, asks, and runs them. Writes the result.</summary>
    /// <param name="run">The run, and what the operator accepts.</param>
    /// <returns>False after a no, and with -WhatIf.</returns>
    protected async Task<bool> ResumeRunAsync(ResumeRequest run, CancellationToken cancellation)
    {
        var rest = await ResumableRun.FindRestAsync(Deployment, run, cancellation);
        return AskToRun(rest) is { } permit && await FollowAsync(
            rest,
            (onStep, messages) => RunControl.ResumeAsync(Deployment, run, permit, onStep, messages, cancellation),
            cancellation);
    }

    private async Task<bool> FollowAsync(
        PlanSummary summary,
        Func<Action<DrStepResult>, PipelineMessages, Task<DrRun?>> run,
        CancellationToken cancellation)
    {
        var plan = summary.Plan;
        DrRun? result;
        using (var progress = Progress(plan.Title))
        {
            result = await run(new RunProgress(this, summary, progress).Report, Messages(progress));
        }

        if (result is null)
        {
            Say("The run was rolled back. The service runs as before.");
            return false;
        }

        WriteObject(result);
        if (result.ToDo.Count > 0)
        {
            Say($"\nLeft to do:\n- {string.Join("\n- ", result.ToDo)}", result.Id);
        }

        var incomplete = result.Steps.Where(step => step.Status == DrStepStatus.Incomplete);
        var findings = incomplete.Select(step => ((string?)(step.Node ?? "the deployment"), $"{step.Detail}."))
            .Distinct();
        foreach (var finding in NameList.ByText(findings))
        {
            WriteWarning($"A step is incomplete on {finding}");
        }

        await foreach (var task in TasksAfterRun.FindAsync(Deployment, plan, this, cancellation))
        {
            WriteWarning(task);
        }

        if (MissingData.After(result) is { } missing)
        {
            WriteFailure(missing);
        }

        if (HistoryErrors.After(plan, result) is { } notCarried)
        {
            WriteFailure(notCarried);
        }

        // A script may collect the warnings for the next shift. It must not miss a task, such as keeping a fence.
        foreach (var task in MyInvocation.BoundParameters.ContainsKey("WarningVariable") ? result.ToDo : [])
        {
            WriteWarning(task);
        }

        return true;
    }
}
