namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>A date and a time of day as a program printed them, before the time zone is applied.</summary>
/// <param name="Clock">What the clock showed.</param>
/// <param name="Zone">The offset or the name of the zone in the text; null if it has none.</param>
internal sealed partial record WrittenTime(DateTime Clock, string? Zone)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;
    private const string Weekday = @"\A(?:(?<weekday>(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*),? )?";
    private const string MonthName = "(?<month>(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*)";
    private const string Fraction = "(?:[.,](?<fraction>[0-9]{1,9}))?";
    private const string TimeOfDay =
        "(?<hour>[0-9]{1,2}):(?<minute>[0-9]{2})(?::(?<second>[0-9]{2})" + Fraction + @")?(?: ?(?<half>[AP]M)\b)?";

    private const string AnyZone = "(?: ?(?<zone>[+-][0-9:]+|[A-Z][A-Z0-9_/:+-]*))?";
    private const string Year = "(?: (?<year>[0-9]{4}))?";
    private static readonly DateTimeFormatInfo s_english = DateTimeFormatInfo.InvariantInfo;

    /// <summary>Reads a text.</summary>
    /// <exception cref="FormatException">It is no time, or can be more than one. The message is the reason.</exception>
    public static WrittenTime Parse(string text)
    {
        // .NET puts a narrow no-break space before AM and PM. Zabbix and PostgreSQL pad with spaces.
        text = string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        text = Remark().Replace(text, "");
        if (UnixTime().Match(text) is { Success: true } unix)
        {
            return FromUnixTime(unix, text);
        }

        var match = new[] { YearFirst(), Compact(), YearLast(), NamedMonth() }.Select(form => form.Match(text))
            .FirstOrDefault(one => one.Success) ?? throw new FormatException(WhyNoForm(text));
        var clock = DateOf(match).ToDateTime(TimeOf(match));
        if (match.Groups["weekday"] is { Success: true } weekday && !Abbreviates(weekday.Value, $"{clock.DayOfWeek}"))
        {
            throw new FormatException($"that date is a {clock.DayOfWeek}");
        }

        return new WrittenTime(clock, match.Groups["zone"] is { Success: true } zone ? zone.Value : null);
    }

    private static WrittenTime FromUnixTime(Match match, string text)
    {
        if (DateTime.TryParseExact(text, "yyyyMMddHH", s_english, DateTimeStyles.None, out var date)
            && date.Year is >= 2000 and < 2100)
        {
            throw new FormatException($"it can be a date with an hour, or a Unix time. For a Unix time, write @{text}");
        }

        var seconds = long.Parse(match.Groups["seconds"].Value, CultureInfo.InvariantCulture);
        return new WrittenTime(DateTime.UnixEpoch.AddSeconds(seconds).AddTicks(Ticks(match)), "Z");
    }

    private static string WhyNoForm(string text) => text switch
    {
        _ when BackupLabel().IsMatch(text) => "it is the label of a backup set, which belongs in -BackupSet",
        _ when OnlyDate().IsMatch(text) => "it has no time of day",
        _ when OnlyTime().IsMatch(text) => "it has no date",
        _ when Relative().IsMatch(text) =>
            "it is a duration. For a time before now, use an expression such as (Get-Date).AddHours(-1)",
        _ => "it is not a valid date and time",
    };

    private static DateOnly DateOf(Match match)
    {
        if (!match.Groups["year"].Success)
        {
            throw new FormatException("it has no year");
        }

        var year = Number(match, "year");
        var (month, day) = match.Groups["first"].Success
            ? Ordered(Number(match, "first"), Number(match, "next"))
            : (MonthOf(match), Number(match, "day"));
        return year > 0 && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month)
            ? new DateOnly(year, month, day)
            : throw new FormatException("there is no such date");
    }

    private static (int Month, int Day) Ordered(int first, int next) =>
        first != next && first is >= 1 and <= 12 && next is >= 1 and <= 12
            ? throw new FormatException(
                $"day and month could be swapped: it can be {s_english.GetMonthName(first)} {next} "
                + $"or {s_english.GetMonthName(next)} {first}")
            : (Math.Min(first, next), Math.Max(first, next));

    private static int MonthOf(Match match) => match.Groups["month"].Value is [> '9', ..] name
        ? Array.FindIndex(s_english.MonthNames, month => Abbreviates(name, month)) + 1
        : Number(match, "month");

    private static TimeOnly TimeOf(Match match)
    {
        var (hour, minute, second) = (Number(match, "hour"), Number(match, "minute"), Number(match, "second"));
        var half = match.Groups["half"];
        if ((half.Success ? hour is 0 or > 12 : hour > 23) || minute > 59 || second > 59)
        {
            throw new FormatException("there is no such time of day");
        }

        if (half.Success)
        {
            hour = (hour % 12) + (half.Value[0] is 'P' or 'p' ? 12 : 0);
        }

        return new TimeOnly(hour, minute, second).Add(TimeSpan.FromTicks(Ticks(match)));
    }

    // A tick is the seventh decimal of a second.
    private static int Ticks(Match match) =>
        int.Parse(match.Groups["fraction"].Value.PadRight(7, '0').AsSpan(0, 7), CultureInfo.InvariantCulture);

    private static int Number(Match match, string name) =>
        match.Groups[name] is { Success: true } part ? int.Parse(part.Value, CultureInfo.InvariantCulture) : 0;

    private static bool Abbreviates(string text, string name) =>
        name.StartsWith(text, StringComparison.OrdinalIgnoreCase);

    // ISO 8601, PostgreSQL, Patroni, pgBackRest, etcd, systemctl and the frontend of Zabbix.
    [GeneratedRegex(
        Weekday + "(?<year>[0-9]{4})[-/.](?<month>[0-9]{1,2})[-/.](?<day>[0-9]{1,2})[T ]"
        + TimeOfDay + AnyZone + @"\z",
        Options)]
    private static partial Regex YearFirst();

    // The log of Zabbix, with or without the process id, and the names of snapshots and archives.
    [GeneratedRegex(
        @"\A(?:[0-9]{1,7}:)?(?<year>[0-9]{4})(?<month>[0-9]{2})(?<day>[0-9]{2})[T:_ -]?"
        + "(?<hour>[0-9]{2})(?<minute>[0-9]{2})(?<second>[0-9]{2})" + Fraction
        + @"(?![FDI](?:_|\z))" + AnyZone + @"\z",
        Options)]
    private static partial Regex Compact();

    // PowerShell, and PostgreSQL's DateStyle SQL and German.
    [GeneratedRegex(
        Weekday + "(?<first>[0-9]{1,2})[-/.](?<next>[0-9]{1,2})[-/.](?<year>[0-9]{4}),? " + TimeOfDay + AnyZone + @"\z",
        Options)]
    private static partial Regex YearLast();

    // Get-Date, date(1), journalctl, mail and HTTP headers, and PostgreSQL's DateStyle Postgres.
    [GeneratedRegex(
        Weekday + "(?:" + MonthName + " (?<day>[0-9]{1,2})|(?<day>[0-9]{1,2}) " + MonthName + "),?"
        + "(?:(?: (?<year>[0-9]{4})),? " + TimeOfDay + AnyZone
        + "| " + TimeOfDay + "(?:" + Year + AnyZone + "|" + AnyZone + Year + @"))\z",
        Options)]
    private static partial Regex NamedMonth();

    // Seconds, as in the clock columns of Zabbix, or milliseconds, microseconds or nanoseconds.
    [GeneratedRegex(@"\A@?(?<seconds>[0-9]{10})(?:\.(?<fraction>[0-9]{1,9})|(?<fraction>(?:[0-9]{3}){1,3}))?\z")]
    private static partial Regex UnixTime();

    // systemctl status adds "; 3h 5min ago", and Go's programs add the name of the zone to its offset.
    [GeneratedRegex(@"; [0-9a-z. ]+ (?:ago|left)\z|(?<= [+-][0-9]{4}) [A-Z]{3,5}\z")]
    private static partial Regex Remark();

    [GeneratedRegex(@"\A-?(?:[0-9.]{1,7} ?(?:[smhdw]|min|(?:second|minute|hour|day|week)s?) ?)+(?:ago)?\z", Options)]
    private static partial Regex Relative();

    [GeneratedRegex(@"\A[0-9]{8}-[0-9]{6}F(?:_|\z)")]
    private static partial Regex BackupLabel();

    [GeneratedRegex(@"\A[0-9]{1,4}[-/.][0-9]{1,2}[-/.][0-9]{1,4}\z")]
    private static partial Regex OnlyDate();

    [GeneratedRegex(@"\A" + TimeOfDay + AnyZone + @"\z", Options)]
    private static partial Regex OnlyTime();
}
