using System.Globalization;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// The text of a plan that the user reads before confirming: each step, then the observed facts. What decides the
/// answer comes last, right above the question: a long plan scrolls its beginning away. -WhatIf adds the exact
/// commands, which are several times as long.
/// </summary>
internal static class PlanText
{
    public static string Of(DrPlan plan, bool withCommands)
    {
        var facts = plan.Observed.Select(fact => $"  {fact.Name}: {fact.Value}");
        IEnumerable<string> lines = [.. Steps(plan, withCommands), "", .. facts, "", .. Summary(plan, withCommands)];
        return string.Join('\n', lines);
    }

    private static IEnumerable<string> Steps(DrPlan plan, bool withCommands)
    {
        foreach (var (step, index) in plan.Steps.Select((step, index) => (step, index)))
        {
            var node = step.Node is null ? "" : $"{step.Node}: ";
            var mark = step.Destructive ? " [destructive]" : "";
            var time = step.Expected is { } expected ? $" (about {Seconds(expected)})" : "";
            yield return string.Create(CultureInfo.InvariantCulture, $"{index + 1,3}. {node}{step.What}{mark}{time}");
            foreach (var command in withCommands ? step.Commands : [])
            {
                yield return $"       {command}";
            }
        }
    }

    private static IEnumerable<string> Summary(DrPlan plan, bool withCommands)
    {
        yield return $"{plan.Title} (run {plan.Id})";
        var nodes = plan.Steps.Select(step => step.Node).OfType<string>().Distinct();
        if (nodes.Any())
        {
            yield return $"  works on: {string.Join(", ", nodes)}";
        }

        if (plan.Expected is { } total)
        {
            yield return $"  expected: {Seconds(total)} "
                + "(median of your earlier runs, not scaled to the amount of data)";
        }

        if (plan.Loses is { } loss)
        {
            yield return $"  loses: {loss}";
        }

        if (plan.Steps.Any(step => step.Asks))
        {
            yield return "  stops: nothing before you are asked again";
        }

        if (!withCommands)
        {
            yield return "  commands: -WhatIf shows them";
        }
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds < 10
        ? string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.0} s")
        : string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0} s");
}
