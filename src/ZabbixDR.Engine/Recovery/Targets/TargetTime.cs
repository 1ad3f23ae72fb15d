using System.Globalization;
using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>The text of a target time, as users type and read it. A time without an offset needs a time zone.</summary>
public static partial class TargetTime
{
    private static readonly string[] s_formats =
        [.. from separator in new[] { "'T'", "' '" }
            from time in new[] { "HH:mm:ss.FFFFFFF", "HH:mm:ss", "HH:mm" }
            select $"yyyy-MM-dd{separator}{time}"];

    /// <summary>Parses a time.</summary>
    /// <param name="text">
    /// Date and time as in <c>2026-03-14 02:45:12.5</c>, with or without an offset (<c>+00</c>, <c>+01:00</c>,
    /// <c>Z</c>).
    /// </param>
    /// <param name="timeZone">
    /// The time zone of a time without an offset: an IANA name such as Europe/Berlin; null for none.
    /// </param>
    /// <exception cref="DrException">
    /// <c>TargetTimeUnreadable</c>, <c>TargetTimeWithoutOffset</c>, <c>TimeZoneUnknown</c>, <c>TargetTimeAmbiguous</c>.
    /// </exception>
    public static DateTimeOffset Parse(string text, string? timeZone)
    {
        var match = Form().Match(text.Trim());
        if (!match.Success || !DateTime.TryParseExact(
            match.Groups["time"].Value, s_formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time))
        {
            throw TargetTimeUnreadable(text);
        }

        return match.Groups["offset"] is { Success: true } offset
            ? new DateTimeOffset(time, Offset(text, offset.Value)).ToUniversalTime()
            : Within(text, time, timeZone ?? throw TargetTimeWithoutOffset(text));
    }

    /// <summary>A time in UTC, with microseconds.</summary>
    internal static string Text(DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss.ffffff}Z");

    private static TimeSpan Offset(string text, string offset)
    {
        if (offset == "Z")
        {
            return TimeSpan.Zero;
        }

        var digits = offset[1..].Replace(":", "", StringComparison.Ordinal).PadRight(4, '0');
        var hours = int.Parse(digits.AsSpan(0, 2), CultureInfo.InvariantCulture);
        var minutes = int.Parse(digits.AsSpan(2, 2), CultureInfo.InvariantCulture);
        var length = new TimeSpan(hours, minutes, 0);
        if (length > TimeSpan.FromHours(14) || minutes > 59)
        {
            throw TargetTimeUnreadable(text);
        }

        return offset[0] == '-' ? -length : length;
    }

    private static DateTimeOffset Within(string text, DateTime time, string timeZone)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out var zone))
        {
            throw TimeZoneUnknown(timeZone);
        }

        if (zone.IsAmbiguousTime(time))
        {
            throw TargetTimeAmbiguous(text, timeZone, "it exists twice, because the clocks are set back");
        }

        return zone.IsInvalidTime(time)
            ? throw TargetTimeAmbiguous(text, timeZone, "it does not exist, because the clocks are set forward over it")
            : new DateTimeOffset(time, zone.GetUtcOffset(time)).ToUniversalTime();
    }

    /// <error>The text is not a valid date and time.</error>
    private static DrException TargetTimeUnreadable(string text) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Parsing the time '{text}'",
        "it is not a valid date and time",
        "Write the date and the time with the offset: 2026-03-14 02:45:12+00, or 2026-03-14T03:45:12.5+01:00.");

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

    /// <error>The time exists twice or not at all in the time zone, since the clocks change.</error>
    private static DrException TargetTimeAmbiguous(string text, string timeZone, string why) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Parsing the time '{text}' in {timeZone}",
        why,
        "Specify the time with its offset.");

    [GeneratedRegex(
        @"^(?<time>\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:\.\d{1,7})?)?) ?(?<offset>Z|[+-]\d\d(?::?\d\d)?)?$")]
    private static partial Regex Form();
}
