using System.Globalization;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// Shows a run: a bar for the current phase, a line for each phase that has ended, and with -Verbose each step.
/// </summary>
/// <param name="cmdlet">The command.</param>
/// <param name="summary">The phases.</param>
/// <param name="bar">The bar. The steps report their own progress to it too.</param>
internal sealed class RunProgress(AsyncCmdlet cmdlet, PlanSummary summary, PipelineProgress bar)
{
    private readonly SynchronizationContext _pipeline = SynchronizationContext.Current!;
    private readonly Dictionary<string, DrStepResult> _ended = new(StringComparer.Ordinal);

    /// <summary>Receives a step that has begun or ended. Any thread may report.</summary>
    public void Report(DrStepResult step) => _pipeline.Post(_ => Show(step), null);

    private void Show(DrStepResult step)
    {
        if (step.Status != DrStepStatus.Begun)
        {
            cmdlet.WriteVerbose(StepLine(step));
        }

        var index = summary.Phases.TakeWhile(phase => phase.Steps.All(one => one.Id != step.Step)).Count();
        if (step.Run != summary.Plan.Id || index == summary.Phases.Count)
        {
            // After a no, another run undoes this one.
            bar.Begin("Roll back", new OperationProgress(step.What, (step.Number - 1.0) / step.Of));
        }
        else if (step.Status == DrStepStatus.Begun)
        {
            ShowBegin(step, index);
        }
        else
        {
            ShowEnd(step, index);
        }
    }

    private void ShowBegin(DrStepResult step, int index)
    {
        var (name, steps) = summary.Phases[index];
        var left = steps.Where(one => !_ended.ContainsKey(one.Id)).ToList();
        var expected = (summary.Plan with { Steps = left }).Expected;
        var done = 1 - ((double)left.Count / steps.Count);
        bar.Begin($"{Number(index)} {name}", new OperationProgress(step.What, done, expected));
    }

    private void ShowEnd(DrStepResult step, int index)
    {
        _ended[step.Step] = step;
        var (name, steps) = summary.Phases[index];
        var ended = steps.Where(one => _ended.ContainsKey(one.Id)).ToList();
        var results = ended.ConvertAll(one => _ended[one.Id].Status);
        var isFirstFailure = step.Status == DrStepStatus.Failed && results.Count(one => one == step.Status) == 1;
        if (!isFirstFailure && (ended.Count < steps.Count || results.Contains(DrStepStatus.Failed)))
        {
            return;
        }

        // The plan knows which steps overlap, and a step's duration leaves the wait for an answer out.
        var timed = ended.Select(one => one with { Expected = _ended[one.Id].Elapsed });
        var seconds = (summary.Plan with { Steps = [.. timed] }).Expected?.TotalSeconds;
        var outcome = results.Contains(DrStepStatus.Incomplete) ? DrStepStatus.Incomplete : DrStepStatus.Done;
        var mark = Mark(isFirstFailure ? DrStepStatus.Failed : outcome);
        cmdlet.Say(
            string.Create(CultureInfo.InvariantCulture, $"{Number(index),4} {mark} {name,-58} {seconds,7:0.0} s"),
            step.Run);
    }

    private string Number(int index) => $"{index + 1}/{summary.Phases.Count}";

    private static string StepLine(DrStepResult step) => string.Create(
        CultureInfo.InvariantCulture,
        $"{step.Number}/{step.Of} {Mark(step.Status)} {step.Step} ({step.Elapsed?.TotalSeconds:0.0} s): "
            + $"{(step.Status == DrStepStatus.Failed ? "failed" : step.Detail?.ReplaceLineEndings(" "))}");

    private static string Mark(DrStepStatus status) => status switch
    {
        DrStepStatus.Failed => "✗",
        DrStepStatus.Incomplete => "!",
        DrStepStatus.AlreadyDone => "=",
        _ => "✓",
    };
}
