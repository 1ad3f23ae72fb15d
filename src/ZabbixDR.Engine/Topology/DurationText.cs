namespace ZabbixDR.Engine.Topology;

/// <summary>
/// Durations, in the topology file and in parameters: numbers with units (30s, 1.5h, 1 d 6 h), or hours, minutes and
/// seconds with colons (24:00:00, 7.00:00:00).
/// </summary>
public static partial class DurationText
{
    /// <summary>Examples, for messages.</summary>
    public const string Examples = "30s, 15m, 1.5h, 1d6h, 2w or 24:00:00";

    // Ten years. No realistic setting is longer, and TimeSpan can hold it easily.
    private const long Longest = 3650 * TimeSpan.TicksPerDay;

    // The largest first. The names are those of systemd.time(7).
    private static readonly (long Ticks, string[] Names)[] s_units =
    [
        (7 * TimeSpan.TicksPerDay, ["w", "week", "weeks"]),
        (TimeSpan.TicksPerDay, ["d", "day", "days"]),
        (TimeSpan.TicksPerHour, ["h", "hr", "hour", "hours"]),
        (TimeSpan.TicksPerMinute, ["m", "min", "mins", "minute", "minutes"]),
        (TimeSpan.TicksPerSecond, ["s", "sec", "secs", "second", "seconds"]),
        (TimeSpan.TicksPerMillisecond, ["ms", "msec"]),
    ];

    /// <summary>Parses a duration; null if the text is not valid. A number without a unit is seconds.</summary>
    public static TimeSpan? Parse(string text) => Read(text).Duration;

    /// <summary>The same as <see cref="Parse"/>, with the reason why a text is not valid.</summary>
    public static (TimeSpan? Duration, string? Why) Read(string text) => text.Trim() switch
    {
        ['-', ..] => (null, "it is negative"),
        var clock when clock.Contains(':', StringComparison.Ordinal) => WithColons(clock),
        [_, ..] seconds when seconds.All(char.IsAsciiDigit) => WithUnits($"{seconds}s"),
        var other => WithUnits(other),
    };

    /// <summary>Formats a duration in the largest unit up to days that gives a whole number.</summary>
    public static string Of(TimeSpan duration)
    {
        var (ticks, names) = s_units.Skip(1).FirstOrDefault(unit => duration.Ticks % unit.Ticks == 0, s_units[^1]);
        return duration == TimeSpan.Zero
            ? "0"
            : string.Create(CultureInfo.InvariantCulture, $"{(decimal)duration.Ticks / ticks:0.####}{names[0]}");
    }

    private static (TimeSpan?, string?) WithUnits(string text)
    {
        if (Units().Match(text) is not { Success: true } match)
        {
            return (null, "it is not a number with a unit");
        }

        var (sum, previous) = (0m, -1);
        foreach (var (number, name) in match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures))
        {
            var index = Array.FindIndex(
                s_units, unit => unit.Names.Contains(name.Value, StringComparer.OrdinalIgnoreCase));
            var why = name.Value switch
            {
                "M" => "M can mean minutes or months",
                _ when MonthsOrYears().IsMatch(name.Value) => "months and years have no fixed length",
                _ when index < 0 => $"the unit '{name.Value}' is unknown",
                _ when index <= previous => "each unit must be smaller than the one before it",
                _ when number.Value is [.., ',', _, _, _] => $"the comma in {number} can mean thousands or decimals",
                _ => null,
            };
            if (why is not null)
            {
                return (null, why);
            }

            sum += Number(number.Value) * s_units[index].Ticks;
            previous = index;
        }

        return sum > Longest ? (null, "it is longer than ten years") : (TimeSpan.FromTicks((long)sum), null);
    }

    // Not TimeSpan.Parse: it takes the first of three numbers for days if that is above 23.
    private static (TimeSpan?, string?) WithColons(string text)
    {
        var match = Colons().Match(text);
        var (days, seconds) = (match.Groups["days"], match.Groups["seconds"]);
        if (!match.Success || (days.Success && Part("hours") > 23) || Part("minutes") > 59 || Part("seconds") >= 60)
        {
            return (null, "it is not hh:mm:ss or d.hh:mm:ss");
        }

        if (!seconds.Success && Part("hours") > 23)
        {
            return (null, "it can mean hours and minutes, or minutes and seconds");
        }

        var total = (((((Part("days") * 24) + Part("hours")) * 60) + Part("minutes")) * 60) + Part("seconds");
        return (TimeSpan.FromTicks((long)(total * TimeSpan.TicksPerSecond)), null);

        decimal Part(string name) => match.Groups[name] is { Success: true } part ? Number(part.Value) : 0;
    }

    // PowerShell prints a decimal comma in many cultures.
    private static decimal Number(string text) => decimal.Parse(text.Replace(',', '.'), CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A(?:(?<number>[0-9]{1,12}(?:[.,][0-9]{1,7})?)\s*(?<unit>[A-Za-z]+)\s*)+\z")]
    private static partial Regex Units();

    // Days end with a colon only before three more numbers, as in PowerShell's format g.
    [GeneratedRegex(
        @"\A(?:(?<days>[0-9]{1,5})(?:\.|:(?=[0-9]+:[0-9]+:)))?(?<hours>[0-9]{1,5}):(?<minutes>[0-9]{1,2})"
        + @"(?::(?<seconds>[0-9]{1,2}(?:[.,][0-9]{1,7})?))?\z")]
    private static partial Regex Colons();

    [GeneratedRegex(@"\A(?:mo|mon|month|y|yr|year)s?\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex MonthsOrYears();
}
