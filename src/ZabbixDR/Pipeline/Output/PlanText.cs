using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Pipeline.Output;

/// <summary>The texts of a plan: the question before its run, and its steps with the observed facts.</summary>
internal static class PlanText
{
    /// <param name="summary">The plan.</param>
    /// <param name="differences">What it changes in files, with the changed lines indented; null for nothing.</param>
    /// <param name="withCommands">Whether the details have the commands, which are several times as long.</param>
    /// <param name="columns">The width of the screen; <see cref="int.MaxValue"/> for a log.</param>
    public static UserQuestion Question(PlanSummary summary, string? differences, bool withCommands, int columns)
    {
        var plan = summary.Plan;
        var files = ScreenLines.Split(differences ?? "").Where(line => line is [not ' ', ..]);
        var details = Details(summary, withCommands, columns);
        return new UserQuestion(plan.Title, plan.Steps.Count == 1 ? "Run it?" : $"Run these {plan.Steps.Count} steps?")
        {
            Parts = [.. summary.Parts.Take(1), new("Files", [.. files]), .. summary.Parts.Skip(1)],
            Details = string.Join('\n', differences is null ? details : [differences, "", .. details]),
        };
    }

    // A command stays on one line, so that it can be copied.
    private static IEnumerable<string> Details(PlanSummary summary, bool withCommands, int columns)
    {
        var number = 0;
        foreach (var (name, steps) in summary.Phases)
        {
            yield return Terminal.Wrap(name, columns);
            foreach (var step in steps)
            {
                var line = new ScreenLines(columns);
                line.Add(string.Create(CultureInfo.InvariantCulture, $"{++number,3}. {Describe(step)}"), 0, 5);
                yield return line.ToString();
                foreach (var command in withCommands ? step.Commands : [])
                {
                    yield return $"       {command}";
                }
            }
        }

        yield return withCommands ? "" : "-WhatIf shows the commands too.\n";
        foreach (var fact in summary.Plan.Observed)
        {
            yield return Terminal.Wrap($"  {fact.Name}: {fact.Value}", columns);
        }

        foreach (var task in summary.Plan.ToDo)
        {
            yield return Terminal.Wrap($"Afterwards: {task}", columns);
        }
    }

    private static string Describe(DrPlanStep step)
    {
        var node = step.Node is null ? "" : $"{step.Node}: ";
        var mark = step.Destructive ? " [destructive]" : "";
        var last = step.PointOfNoReturn ? " [point of no return]" : "";
        var time = step.Expected is { } expected ? $" (about {Seconds(expected)})" : "";
        return $"{node}{step.What}{mark}{last}{time}";
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds < 10
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0} s")
        : string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0} s");
}
