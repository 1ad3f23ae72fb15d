namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>Whether a time of crontab(5) and one of systemd.time(7) have a minute in common.</summary>
internal static class CronOverlap
{
    /// <summary>False also for a time that is not understood, such as one with a date or a zone.</summary>
    public static bool Exists(string cron, string calendar)
    {
        var fields = cron.Trim() switch
        {
            "@hourly" => "0 * * * *",
            "@daily" or "@midnight" => "0 0 * * *",
            "@weekly" => "0 0 * * 0",
            "@monthly" or "@yearly" or "@annually" => "0 0 1 * *",
            _ => cron,
        };
        var parts = calendar.Replace("*-*-* ", "", StringComparison.Ordinal).Split(' ');
        var days = parts switch
        {
            [_] => "*",
            [[var first, ..] named, _] when char.IsLetter(first) => named,
            _ => null,
        };

        // A day of the month falls on each weekday sooner or later.
        return fields.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                is [var minute, var hour, var day, _, var weekday]
            && days is not null && parts[^1].Split(':') is [var hours, var minutes, ..]
            && Meet(minute, minutes, 60) && Meet(hour, hours, 24) && (day[0] != '*' || Meet(weekday, days, 7));
    }

    private static bool Meet(string one, string other, int all) => Values(one, all).Intersect(Values(other, all)).Any();

    // A list of values and ranges, each with an optional step. Sunday is both 0 and 7.
    private static IEnumerable<int> Values(string field, int all) => field.Split(',').SelectMany(item =>
    {
        var parts = item.Split('/');
        var ends = Array.ConvertAll(parts[0].Split(["..", "-"], StringSplitOptions.None), CronRate.Number);
        var first = parts[0] == "*" ? 0 : ends[0];
        var last = parts[0] == "*" || (parts.Length > 1 && ends.Length == 1) ? all - 1 : ends[^1];
        var step = parts is [_, var every] ? Math.Max(1, CronRate.Number(every)) : 1;
        var span = last - first + (last < first ? all : 0);
        return Enumerable.Range(0, all).Where(offset => first >= 0 && last >= 0 && offset <= span && offset % step == 0)
            .Select(offset => (first + offset) % all);
    });
}
