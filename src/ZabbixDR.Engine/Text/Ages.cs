namespace ZabbixDR.Engine;

/// <summary>Writes ages and durations.</summary>
internal static class Ages
{
    /// <summary>The two largest units: "3 d 4 h", "12 min 5 s", "7 s".</summary>
    public static string Text(TimeSpan age)
    {
        (long Count, string Unit)[] parts =
            [((long)age.TotalDays, "d"), (age.Hours, "h"), (age.Minutes, "min"), (age.Seconds, "s")];
        var shown = parts.SkipWhile(part => part.Count == 0).Take(2).Where(part => part.Count > 0)
            .Select(part => string.Create(CultureInfo.InvariantCulture, $"{part.Count} {part.Unit}"));
        return string.Join(' ', shown) is { Length: > 0 } text ? text : "0 s";
    }

    /// <summary>The text for a maximum age.</summary>
    public static string Limit(TimeSpan limit) => $"at most {Text(limit)}";
}
