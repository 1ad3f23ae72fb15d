namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>How often a job runs in a week, closely enough to compare two schedules.</summary>
internal static class CronRate
{
    private const double Monthly = 7 * 12 / 365.0;
    private const double Hourly = 24 * 7;
    private static readonly string[] s_days = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];

    /// <summary>Of the time fields of crontab(5).</summary>
    public static double OfCron(string time) => time.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) switch
    {
        [var minute, var hour, "*", _, var weekday] => Count(minute, 60) * Count(hour, 24) * Count(weekday, 7),
        [var minute, var hour, var day, _, var weekday] => Count(minute, 60) * Count(hour, 24)
            * ((Count(day, 28) * Monthly) + (weekday == "*" ? 0 : Count(weekday, 7))),
        ["@hourly"] => Hourly,
        ["@daily" or "@midnight"] => 7,
        ["@weekly"] => 1,
        _ => Monthly,
    };

    /// <summary>Of a time of systemd.time(7). One with a date counts as if it named no month.</summary>
    public static double OfCalendar(string time)
    {
        var parts = time.Replace("*-*-* ", "", StringComparison.Ordinal).Split(' ');
        var clock = parts[^1].Split(':');
        var days = parts switch
        {
            [_] => 7,
            [var weekday, _] when char.IsLetter(weekday[0]) => Count(weekday, 7),
            [var date, _] => Count(date.Split('-', '~')[^1], 28) * Monthly,
            _ => Monthly,
        };
        return days * Count(clock[0], 24) * Count(clock[1], 60);
    }

    // A list of values and ranges, each with an optional step.
    private static double Count(string field, int all) => Math.Min(all, field.Split(',').Sum(item =>
    {
        var parts = item.Split('/');
        var span = parts[0].Split(["..", "-"], StringSplitOptions.None) switch
        {
            [var from, var to] => Number(to) - Number(from) + 1 + (Number(to) < Number(from) ? all : 0),
            [not "*"] when parts.Length == 1 => 1,
            _ => all,
        };
        return Math.Ceiling((double)span / (parts is [_, var step] ? Math.Max(1, Number(step)) : 1));
    }));

    /// <summary>The value of a number, or of the name of a weekday; -1 for any other text.</summary>
    public static int Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : Array.IndexOf(s_days, text.ToLowerInvariant());
}
