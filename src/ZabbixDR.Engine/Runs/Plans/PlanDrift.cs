using System.Collections.Immutable;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Finds what has changed since a plan was created.</summary>
internal static partial class PlanDrift
{
    private const string Nothing = "nothing";

    /// <summary>Compares a plan with a new one that was created from the same request and under the same id.</summary>
    /// <returns>One line for each difference; empty if the plan is still valid.</returns>
    public static IReadOnlyList<string> Between(DrPlan planned, DrPlan found) =>
    [
        .. Values("module", planned.ModuleVersion, found.ModuleVersion),
        .. Observations(planned, found),
        .. Steps(planned, found),
    ];

    /// <summary>Whether an earlier build wrote a plan. A later version may have options that this one lacks.</summary>
    public static bool IsOfEarlierVersion(DrPlan planned, DrPlan found)
    {
        return planned.ModuleVersion != found.ModuleVersion && Number(planned) is { } number && number <= Number(found);

        static Version? Number(DrPlan plan) =>
            Version.TryParse(plan.ModuleVersion.Split('+', '-')[0], out var version) ? version : null;
    }

    /// <summary>
    /// Compares a plan of an earlier version with a new one. The steps are each version's own. The facts that the plan
    /// relied on must still be true, and no further node may lose a service or data.
    /// </summary>
    public static IReadOnlyList<string> AcrossVersions(DrPlan planned, DrPlan found)
    {
        var known = found.Observed.Where(fact => planned.Observed.Any(one => one.Name == fact.Name));
        var further = found.Steps.Where(step => step is { Destructive: true, Node: not null })
            .ExceptBy(planned.Steps.Select(step => step.Node), step => step.Node);
        return
        [
            .. Observations(planned, found with { Observed = [.. known] }),
            .. further.Select(step => $"step {step.Id}: not planned, but needed now"),
        ];
    }

    private static IEnumerable<string> Observations(DrPlan planned, DrPlan found)
    {
        var before = planned.Observed.ToLookup(fact => fact.Name, Comparable);
        var now = found.Observed.ToLookup(fact => fact.Name, Comparable);
        var names = before.Select(fact => fact.Key).Union(now.Select(fact => fact.Key));
        return names.SelectMany(name => Values(name, Text(before[name]), Text(now[name])));

        static string Text(IEnumerable<string> values) =>
            string.Join("; ", values) is { Length: > 0 } text ? text : Nothing;
    }

    // Data in use grows while the operator reads the plan. The new plan has checked the disk space for it again.
    // In place of a key that could not be read, a plan has the error, which each version may word differently.
    private static string Comparable(DrObservation fact) => fact switch
    {
        { Name: "primary" or "survivor" } => Size().Replace(fact.Value, ""),
        { Name: "Patroni's sync", Value: not ['{', ..] } => fact.Value.Split(':')[0],
        _ => fact.Value,
    };

    private static IEnumerable<string> Steps(DrPlan planned, DrPlan found)
    {
        List<string> before = [.. planned.Steps.Select(step => step.Id)];
        List<string> now = [.. found.Steps.Select(step => step.Id)];
        foreach (var step in planned.Steps)
        {
            if (now.Count(id => id == step.Id) != 1 || before.Count(id => id == step.Id) != 1)
            {
                yield return $"step {step.Id}: planned, but not needed now";
            }
            else if (Difference(step, found.Steps[now.IndexOf(step.Id)]) is { } difference)
            {
                yield return $"step {step.Id}: {difference}";
            }
        }

        foreach (var id in now.Except(before))
        {
            yield return $"step {id}: not planned, but needed now";
        }

        if (before.ToHashSet().SetEquals(now) && !before.SequenceEqual(now))
        {
            yield return $"steps: the order changed to {string.Join(", ", now)}";
        }
    }

    private static string? Difference(DrPlanStep planned, DrPlanStep found)
    {
        found = (found as RunStep)?.KnowingOnly(planned) ?? found;

        // A time limit may follow the size of data in use. The planned one still serves if it is near the new one.
        var isNear = (planned.TimeLimit - found.TimeLimit).Duration() <= found.TimeLimit / 4;
        var (before, now) = (Parts(planned), Parts(isNear ? found with { TimeLimit = planned.TimeLimit } : found));
        List<string> names = [.. before.Except(now).Select(part => part.Name).Distinct()];
        if (names.Count > 0)
        {
            return $"its {string.Join(", ", names)} changed";
        }

        return before.Count == now.Count ? null : "it would do more now";
    }

    // The expected duration does not count: it does not affect the work.
    private static ImmutableHashSet<(string Name, string Value)> Parts(DrPlanStep step)
    {
        var json = JsonSerializer.SerializeToNode(step with { Expected = null }, RunJson.Line)!.AsObject();
        return [.. json.Select(part => (part.Key, part.Value?.ToJsonString() ?? ""))];
    }

    private static IEnumerable<string> Values(string name, string planned, string found)
    {
        if (planned != found)
        {
            yield return $"{name}: planned {planned}; found {found}";
        }
    }

    [GeneratedRegex(@", [\d.]+ ([KMGTP]i)?B$")]
    private static partial Regex Size();
}
