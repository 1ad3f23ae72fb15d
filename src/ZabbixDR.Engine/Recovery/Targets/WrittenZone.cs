namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Time zones as people and programs write them: an offset, a name or an abbreviation.</summary>
internal static partial class WrittenZone
{
    // Abbreviations of the tz database, each with its offset in hours and one zone that uses it.
    private static readonly (string Name, double Hours, string Zone)[] s_abbreviations =
    [
        ("WET", 0, "Europe/Lisbon"), ("WEST", 1, "Europe/Lisbon"), ("BST", 1, "Europe/London"),
        ("CET", 1, "Europe/Berlin"), ("CEST", 2, "Europe/Berlin"), ("EET", 2, "Europe/Riga"),
        ("EEST", 3, "Europe/Riga"), ("MSK", 3, "Europe/Moscow"), ("WAT", 1, "Africa/Lagos"),
        ("CAT", 2, "Africa/Maputo"), ("SAST", 2, "Africa/Johannesburg"), ("EAT", 3, "Africa/Nairobi"),
        ("IST", 5.5, "Asia/Kolkata"), ("IST", 2, "Asia/Jerusalem"), ("IST", 1, "Europe/Dublin"),
        ("IDT", 3, "Asia/Jerusalem"), ("PKT", 5, "Asia/Karachi"), ("WIB", 7, "Asia/Jakarta"),
        ("WITA", 8, "Asia/Makassar"), ("WIT", 9, "Asia/Jayapura"), ("HKT", 8, "Asia/Hong_Kong"),
        ("JST", 9, "Asia/Tokyo"), ("KST", 9, "Asia/Seoul"), ("AWST", 8, "Australia/Perth"),
        ("ACST", 9.5, "Australia/Adelaide"), ("ACDT", 10.5, "Australia/Adelaide"), ("AEST", 10, "Australia/Sydney"),
        ("AEDT", 11, "Australia/Sydney"), ("NZST", 12, "Pacific/Auckland"), ("NZDT", 13, "Pacific/Auckland"),
        ("NST", -3.5, "America/St_Johns"), ("NDT", -2.5, "America/St_Johns"), ("AST", -4, "America/Halifax"),
        ("ADT", -3, "America/Halifax"), ("EST", -5, "America/New_York"), ("EDT", -4, "America/New_York"),
        ("CST", -6, "America/Chicago"), ("CST", 8, "Asia/Shanghai"), ("CST", -5, "America/Havana"),
        ("CDT", -5, "America/Chicago"), ("CDT", -4, "America/Havana"), ("MST", -7, "America/Denver"),
        ("MDT", -6, "America/Denver"), ("PST", -8, "America/Los_Angeles"), ("PST", 8, "Asia/Manila"),
        ("PDT", -7, "America/Los_Angeles"), ("AKST", -9, "America/Anchorage"), ("AKDT", -8, "America/Anchorage"),
        ("HST", -10, "Pacific/Honolulu"),
    ];

    /// <summary>Reads Z, UTC, GMT, +01, +0100 or +01:00. Null for another text.</summary>
    /// <exception cref="FormatException">It has a sign, but is no clear offset. The message is the reason.</exception>
    public static TimeSpan? Offset(string text)
    {
        if (Offsets().Match(text) is not { Success: true } match)
        {
            return text is ['+' or '-', ..] ? throw new FormatException($"{text} is not a valid offset") : null;
        }

        var offset = new TimeSpan(Number("hours"), Number("minutes"), 0);
        if (offset > TimeSpan.FromHours(14) || Number("minutes") > 59)
        {
            throw new FormatException($"{text} is not a valid offset");
        }

        if (match.Groups["utc"].Success && offset != TimeSpan.Zero)
        {
            throw new FormatException($"{text} is east of Greenwich for some programs, and west for PostgreSQL");
        }

        return match.Groups["sign"].Value == "-" ? -offset : offset;

        int Number(string name) => int.Parse($"0{match.Groups[name].Value}", CultureInfo.InvariantCulture);
    }

    /// <summary>Finds a zone by its name, in any case. Null if this machine has none.</summary>
    public static TimeZoneInfo? Find(string name) => TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone)
        ? zone
        : TimeZoneInfo.GetSystemTimeZones()
            .FirstOrDefault(one => one.Id.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The offset that an abbreviation such as CEST has at a time. Null if it is no abbreviation.</summary>
    /// <param name="name">The abbreviation.</param>
    /// <param name="clock">The time, as the clock showed it.</param>
    /// <param name="zone">The zone that the user named as well; null for none.</param>
    /// <exception cref="FormatException">It can mean several offsets. The message is the reason.</exception>
    public static TimeSpan? Abbreviation(string name, DateTime clock, TimeZoneInfo? zone)
    {
        var meanings = s_abbreviations.Where(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(one => (Offset: TimeSpan.FromHours(one.Hours), one.Zone)).ToList();
        var confirmed = meanings.FindAll(one => IsInForce(one.Offset, zone));

        // People write CET in summer too, and then mean the time of the wall clock.
        return (confirmed, meanings) switch
        {
            ([var one], _) => one.Offset,
            (_, []) => null,
            (_, [var one]) when IsInForce(one.Offset, Find(one.Zone)) => one.Offset,
            (_, [var one]) => throw new FormatException($"{one.Zone} does not use {name} on that date"),
            _ => throw new FormatException(
                $"{name} can be the time of {string.Join(" or ", meanings.Select(one => one.Zone))}"),
        };

        bool IsInForce(TimeSpan offset, TimeZoneInfo? where) => where is not null
            && (where.IsAmbiguousTime(clock)
                ? where.GetAmbiguousTimeOffsets(clock).Contains(offset)
                : where.GetUtcOffset(clock) == offset);
    }

    [GeneratedRegex(
        @"\A(?:Z|UTC|GMT|(?<utc>UTC|GMT)?(?<sign>[+-])(?:(?<hours>[0-9]{2})(?<minutes>[0-9]{2})"
        + @"|(?<hours>[0-9]{1,2})(?::(?<minutes>[0-9]{2}))?))\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Offsets();
}
