namespace ZabbixDR.Engine;

/// <summary>Lists names in a message.</summary>
public static class NameList
{
    /// <summary>The first names, and the number of the rest: <c>a, b and 3 more</c>.</summary>
    public static string Of(IEnumerable<string> names, int most)
    {
        var all = names.ToList();
        return string.Join(", ", all.Take(most)) + (all.Count > most ? $" and {all.Count - most} more" : "");
    }

    /// <summary>Each text once, after the nodes that it is about: <c>a, b: text</c>.</summary>
    public static IEnumerable<string> ByText(IEnumerable<(string? Node, string Text)> findings) =>
        from finding in findings.Distinct()
        group finding.Node by finding.Text into same
        let nodes = string.Join(", ", same.OfType<string>())
        select nodes.Length == 0 ? same.Key : $"{nodes}: {same.Key}";

    /// <summary>
    /// Makes one text of those that differ only where they first name their node: <c>jobs on a, b would fail</c>.
    /// </summary>
    public static IEnumerable<string> Merge(IEnumerable<(string? Node, string Text)> findings) =>
        from finding in findings.Distinct()
        let parts = finding.Text.Split(finding.Node, 2)
        group finding.Node by (Before: parts[0], After: parts.ElementAtOrDefault(1)) into same
        select same.Key.After is null ? same.Key.Before : same.Key.Before + string.Join(", ", same) + same.Key.After;
}
