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
}
