namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// The fields of a time of crontab(5) or of systemd.time(7). Both write a field as a list of values and ranges, each
/// with an optional step. Months are ignored.
/// </summary>
/// <param name="Day">The day of the month; null if the time has no date.</param>
internal sealed record TimeFields(string Minute, string Hour, string? Day, string Weekday)
{
    private const string Any = "*";

    // How often a day of the month occurs in a week.
    private const double Monthly = 7 * 12 / 365.0;
    private static readonly string[] s_days = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

    // Stands for a time that is not understood. It counts as monthly, and has no minute in common with another.
    private static readonly TimeFields s_unknown = new("?", "?", "?", Any);

    public IEnumerable<int> Minutes => Values(Minute, 60);

    public IEnumerable<int> Hours => Values(Hour, 24);

    /// <summary>Sunday is 0.</summary>
    public IEnumerable<int> Weekdays => Values(Weekday, 7);

    /// <summary>How often it occurs in a week, closely enough to compare two schedules.</summary>
    public double PerWeek => Count(Minute, 60) * Count(Hour, 24) * (Day, Weekday) switch
    {
        (null, _) => Count(Weekday, 7),
        (_, Any) => Count(Day, 28) * Monthly,
        _ => (Count(Day, 28) * Monthly) + Count(Weekday, 7),
    };

    public static TimeFields OfCron(string time) =>
        time.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) switch
        {
            [var minute, var hour, var day, _, var weekday] => new(minute, hour, day == Any ? null : day, weekday),
            ["@hourly"] => OfCron("0 * * * *"),
            ["@daily" or "@midnight"] => OfCron("0 0 * * *"),
            ["@weekly"] => OfCron("0 0 * * 0"),
            ["@monthly" or "@yearly" or "@annually"] => OfCron("0 0 1 * *"),
            _ => s_unknown,
        };

    public static TimeFields OfCalendar(string time)
    {
        var parts = time.Replace("*-*-* ", "", StringComparison.Ordinal).Split(' ');
        return parts[^1].Split(':') is not [var hour, var minute, ..] ? s_unknown : parts switch
        {
            [_] => new(minute, hour, null, Any),
            [[var first, ..] weekday, _] when char.IsLetter(first) => new(minute, hour, null, weekday),
            [var date, _] => new(minute, hour, date.Split('-', '~')[^1], Any),

            // Weekdays among some days of the month, such as the first Sunday.
            _ => s_unknown with { Minute = minute, Hour = hour },
        };
    }

    /// <summary>Whether two times have a minute in common. False if the one of systemd has a date.</summary>
    public static bool Overlap(string cron, string calendar)
    {
        var (one, other) = (OfCron(cron), OfCalendar(calendar));

        // A day of the month falls on each weekday sooner or later.
        return other.Day is null && one.Minutes.Intersect(other.Minutes).Any() && one.Hours.Intersect(other.Hours).Any()
            && (one.Day is [not '*', ..] || one.Weekdays.Intersect(other.Weekdays).Any());
    }

    // An item that is not understood, such as cronie's random 0~30, counts as one value.
    private static int Count(string field, int all) =>
        Math.Min(all, field.Split(',').Sum(item => Math.Max(1, Values(item, all).Count())));

    // A range may wrap around, as Sat..Mon does. Sunday is both 0 and 7.
    private static IEnumerable<int> Values(string field, int all) => field.Split(',').SelectMany(item =>
    {
        var parts = item.Split('/');
        var step = parts is [_, var every] ? Math.Max(1, Number(every)) : 1;
        var (first, last) = parts[0].Split(["..", "-"], StringSplitOptions.None) switch
        {
            [Any] => (0, all - 1),
            [var from] when parts.Length > 1 => (Number(from), all - 1),
            var ends => (Number(ends[0]), Number(ends[^1])),
        };
        var span = first < 0 || last < 0 ? -1 : last - first + (last < first ? all : 0);
        return Enumerable.Range(0, 60).Where(offset => offset <= span && offset % step == 0)
            .Select(offset => (first + offset) % all);
    });

    // The value of a number, or of the name of a weekday; -1 for any other text.
    private static int Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : Array.IndexOf(s_days, text.ToLowerInvariant());
}
