namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>
/// The times in the label of a backup set. pgBackRest takes them from the primary's clock, and writes them in its own
/// time zone. The module runs pgBackRest in UTC, so its next label competes with these times as if they were UTC.
/// </summary>
/// <param name="Text">The label.</param>
/// <param name="FullTime">The time of the full backup.</param>
/// <param name="OwnTime">The time of the set itself.</param>
internal sealed partial record BackupLabel(string Text, DateTimeOffset FullTime, DateTimeOffset OwnTime)
{
    /// <summary>Reads a label, or the label in the path of a history file; null if there is none.</summary>
    public static BackupLabel? In(string text)
    {
        var match = Label().Match(text);
        var times = match.Groups["time"].Captures.Select(time => Parse(time.Value)).ToList();
        return times is [{ } full, ..] && times[^1] is { } own ? new(match.Value, full, own) : null;
    }

    /// <summary>Whether pgBackRest has refused a backup because of an existing label (error 106).</summary>
    public static bool IsRefusedIn(string error) =>
        error.Contains("is not later than latest backup label", StringComparison.Ordinal);

    private static DateTimeOffset? Parse(string text) => DateTimeOffset.TryParseExact(
        text, "yyyyMMdd-HHmmss", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;

    [GeneratedRegex("(?<time>[0-9]{8}-[0-9]{6})F(_(?<time>[0-9]{8}-[0-9]{6})[DI])?")]
    private static partial Regex Label();
}
