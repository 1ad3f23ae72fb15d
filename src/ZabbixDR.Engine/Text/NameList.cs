namespace ZabbixDR.Engine;

/// <summary>Lists names in a message.</summary>
internal static class NameList
{
    /// <summary>The first names, and the number of the rest: <c>a, b and 3 more</c>.</summary>
    public static string Of(IEnumerable<string> names, int most)
    {
        var all = names.ToList();
        return string.Join(", ", all.Take(most)) + (all.Count > most ? $" and {all.Count - most} more" : "");
    }
}
