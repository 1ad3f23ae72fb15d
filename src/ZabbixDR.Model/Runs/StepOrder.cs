namespace ZabbixDR;

/// <summary>Which steps of a plan wait for which.</summary>
internal static class StepOrder
{
    /// <summary>Gives each step a value that follows from those of the steps that it waits for.</summary>
    /// <returns>The values of the steps that no other waits for.</returns>
    public static IReadOnlyList<T> Follow<T>(IEnumerable<DrPlanStep> steps, Func<DrPlanStep, IReadOnlyList<T>, T> next)
    {
        IReadOnlyList<T> beforeLanes = [], beforeNodes = [];
        List<T> endedLanes = [];
        var nodes = new Dictionary<string, T>(StringComparer.Ordinal);
        int? lane = null;
        foreach (var step in steps)
        {
            if (step.Lane > lane)
            {
                endedLanes.AddRange(nodes.Values);
                beforeNodes = beforeLanes;
                nodes.Clear();
            }
            else if (step.Lane != lane)
            {
                beforeNodes = beforeLanes = [.. endedLanes, .. nodes.Values];
                endedLanes.Clear();
                nodes.Clear();
            }
            else if (!step.Parallel)
            {
                beforeNodes = [.. nodes.Values];
                nodes.Clear();
            }

            lane = step.Lane;
            var node = step.Node ?? "";
            nodes[node] = next(step, nodes.TryGetValue(node, out var previous) ? [previous] : beforeNodes);
        }

        return [.. endedLanes, .. nodes.Values];
    }
}
