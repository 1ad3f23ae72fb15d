namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>The text of a target time, as users type and read it. A time without an offset needs a time zone.</summary>
public static class TargetTime
{
    /// <summary>Parses a time.</summary>
    /// <param name="text">
    /// Date and time as PostgreSQL, Zabbix, Patroni, systemd, PowerShell or this module prints them, with or without a
    /// zone (<c>+01:00</c>, <c>UTC</c>, <c>CEST</c>), or a Unix time.
    /// </param>
    /// <param name="timeZone">The zone of a time without one, such as Europe/Berlin; null for none.</param>
    /// <exception cref="DrException">
    /// <c>TargetTimeUnreadable</c>, <c>TargetTimeWithoutOffset</c>, <c>TimeZoneUnknown</c>, <c>TargetTimeAmbiguous</c>.
    /// </exception>
    public static DateTimeOffset Parse(string text, string? timeZone)
    {
        try
        {
            var (clock, zone) = WrittenTime.Parse(text);
            var offset = zone is null
                ? OffsetIn(text, clock, timeZone ?? throw TargetTimeWithoutOffset(text))
                : OwnOffset(text, clock, zone, timeZone);
            return new DateTimeOffset(clock, offset).ToUniversalTime();
        }
        catch (FormatException error)
        {
            throw TargetTimeUnreadable(text, error.Message);
        }
        catch (ArgumentOutOfRangeException)
        {
            throw TargetTimeUnreadable(text, "in UTC, it is not within the years 1 to 9999");
        }
    }

    /// <summary>Parses a time, or an age with a unit: <c>90m</c>, or <c>now-90m</c> as in Zabbix.</summary>
    /// <exception cref="DrException">Those of <see cref="Parse"/>.</exception>
    public static DateTimeOffset ParseOrAge(string text, string? timeZone, DateTimeOffset now)
    {
        // A number alone is a Unix time, and 02:40 a time of day.
        var age = text.StartsWith("now-", StringComparison.OrdinalIgnoreCase) ? text[4..] : text;
        try
        {
            return age.Any(char.IsAsciiLetter) && DurationText.Parse(age) is { } duration
                ? now - duration
                : Parse(text, timeZone);
        }
        catch (DrException error) when (error.Id == nameof(TargetTimeUnreadable))
        {
            throw error.With("Or write an age: 90m, 2h or 1d.");
        }
    }

    /// <summary>A time in UTC, with microseconds.</summary>
    internal static string Text(DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss.ffffff}Z");

    // Some abbreviations are names of zones too. After a time, CET is one offset. In -TimeZone, it is the zone.
    private static TimeSpan OwnOffset(string text, DateTime clock, string zone, string? timeZone) =>
        WrittenZone.Offset(zone)
        ?? WrittenZone.Abbreviation(zone, clock, timeZone is null ? null : WrittenZone.Find(timeZone))
        ?? OffsetIn(text, clock, zone);

    private static TimeSpan OffsetIn(string text, DateTime clock, string timeZone)
    {
        if (WrittenZone.Find(timeZone) is not { } zone)
        {
            return WrittenZone.Offset(timeZone)
                ?? WrittenZone.Abbreviation(timeZone, clock, zone: null)
                ?? throw TimeZoneUnknown(timeZone);
        }

        if (zone.IsAmbiguousTime(clock))
        {
            throw TargetTimeAmbiguous(text, timeZone, "it occurs twice, because the clocks are set back");
        }

        return zone.IsInvalidTime(clock)
            ? throw TargetTimeAmbiguous(text, timeZone, "it does not exist, because the clocks skip forward over it")
            : zone.GetUtcOffset(clock);
    }

    /// <error>The text is not a valid date and time, or can mean more than one.</error>
    private static DrException TargetTimeUnreadable(string text, string why) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Parsing the time '{text}'",
        why,
        "Write the date and the time with the offset: 2026-03-14 02:45:12+00, or 2026-03-14T03:45:12.5+01:00. "
            + "In a script, pass the date object itself, or its text from .ToString('o').");

    /// <error>The time has no offset, and -TimeZone is missing.</error>
    private static DrException TargetTimeWithoutOffset(string text) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Parsing the time '{text}'",
        "it has no offset, so the time zone is unknown",
        "Add the offset (+00 for UTC), or specify the time zone with -TimeZone, for example -TimeZone Europe/Berlin.");

    /// <error>The management host does not know the time zone.</error>
    private static DrException TimeZoneUnknown(string timeZone) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Finding the time zone '{timeZone}'",
        "the management host does not know that name",
        "Specify a name such as UTC or Europe/Berlin, or the time with its offset.");

    /// <error>The time occurs twice or not at all in the time zone, since the clocks change.</error>
    private static DrException TargetTimeAmbiguous(string text, string timeZone, string why) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Parsing the time '{text}' in {timeZone}",
        why,
        "Specify the time with its offset.");
}
