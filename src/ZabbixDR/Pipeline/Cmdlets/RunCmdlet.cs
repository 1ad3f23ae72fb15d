using System.Globalization;
using ZabbixDR.Engine.Compatibility;
using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.PointInTime.Examination;
using ZabbixDR.Engine.Recovery.PointInTime.History;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that runs a recovery. It shows each step when the step has ended.</summary>
public abstract class RunCmdlet : ArchiveCmdlet
{
    /// <summary>True if the command itself requires the approvals that the topology asks for.</summary>
    protected virtual bool ChecksApprovals => false;

    /// <summary>
    /// Tries the logins and programs that a plan needs. Then shows the plan, asks, and runs it. Writes the result.
    /// </summary>
    /// <param name="plan">The plan.</param>
    /// <param name="details">What is shown above the plan; null for nothing.</param>
    /// <param name="cancellation">Stops the run.</param>
    /// <returns>False after a no, and with -WhatIf.</returns>
    protected async Task<bool> RunPlanAsync(DrPlan plan, string? details, CancellationToken cancellation)
    {
        if (!ChecksApprovals && !PlansOnly.IsOn && !Confirmation.IsWhatIf(MyInvocation, GetVariableValue))
        {
            PlanApprovals.RequireStartable(Deployment.Topology, plan);
        }

        await PlanPrerequisites.TryAsync(Deployment, plan, Messages(), cancellation);
        return AskToRun(plan, details) is { } permit && await FollowAsync(
            plan,
            (onStep, messages) => RunControl.StartAsync(Deployment, plan, permit, onStep, messages, cancellation),
            cancellation);
    }

    /// <summary>Shows the remaining steps of a run, asks, and runs them. Writes the result.</summary>
    /// <param name="run">The run's id.</param>
    /// <param name="cancellation">Stops the run.</param>
    /// <returns>False after a no, and with -WhatIf.</returns>
    protected async Task<bool> ResumeRunAsync(string run, CancellationToken cancellation)
    {
        var rest = await ResumableRun.FindRestAsync(Deployment, run, cancellation);
        return AskToRun(rest) is { } permit && await FollowAsync(
            rest,
            (onStep, messages) => RunControl.ResumeAsync(Deployment, run, permit, onStep, messages, cancellation),
            cancellation);
    }

    private async Task<bool> FollowAsync(
        DrPlan plan, Func<Action<DrStepResult>, PipelineMessages, Task<DrRun?>> run, CancellationToken cancellation)
    {
        DrRun? result;
        using (var progress = Progress(plan.Title))
        {
            result = await run(Steps(progress), Messages(progress));
        }

        if (result is null)
        {
            Say("The run is undone. The service runs as before.");
            return false;
        }

        WriteObject(result);
        foreach (var step in result.Steps.Where(step => step.Status == DrStepStatus.Incomplete))
        {
            WriteWarning($"Step {step.Step} is incomplete. On {step.Node}: {step.Detail}.");
        }

        await foreach (var task in TasksAfterRun.FindAsync(Deployment, plan, this, cancellation))
        {
            WriteWarning(task);
        }

        if (MissingData.After(result) is { } missing)
        {
            WriteFailure(missing);
        }

        if (result is PgPointInTimeRestore { HistoryFailure: not null } recovery)
        {
            WriteFailure(HistoryErrors.HistoryNotCarried(recovery));
        }

        return true;
    }

    /// <summary>
    /// Creates a sink for steps. It shows the total progress, and a line for each step that has ended. The host shows
    /// these lines, and <c>6></c> redirects them.
    /// </summary>
    private Action<DrStepResult> Steps(PipelineProgress progress)
    {
        var pipeline = SynchronizationContext.Current!;
        return step =>
        {
            var node = step.Node is null ? "" : $" on {step.Node}";
            var status = $"{step.Number}/{step.Of} {step.What}{node}";
            progress.Report(new Engine.OperationProgress(status, (step.Number - 1.0) / step.Of, step.Remaining));
            if (step.Status != DrStepStatus.Begun)
            {
                pipeline.Post(_ => Say(Line(step), step.Run), null);
            }
        };
    }

    private static string Line(DrStepResult step)
    {
        var mark = step.Status switch
        {
            DrStepStatus.Failed => "✗",
            DrStepStatus.Incomplete => "!",
            DrStepStatus.AlreadyDone => "=",
            _ => "✓",
        };
        var detail = step.Status == DrStepStatus.Failed ? "failed" : step.Detail?.ReplaceLineEndings(" ");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{step.Number,3}/{step.Of} {mark} {step.Step,-30} {step.Elapsed?.TotalSeconds,6:0.0} s  {detail}");
    }
}
