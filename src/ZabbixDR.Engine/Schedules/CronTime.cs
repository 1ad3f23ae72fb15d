namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// A time of systemd.time(7) that cron and the Task Scheduler know too: days of the week, or every day; and a time of
/// day, or a minute of every hour.
/// </summary>
internal sealed partial record CronTime
{
    private const string Day = "(Sun|Mon|Tue|Wed|Thu|Fri|Sat)";
    private readonly IReadOnlyList<int> _days;

    private CronTime(TimeFields time)
    {
        _days = [.. time.Weekdays.Distinct().Order()];
        Hour = time.Hours.ToList() is [var hour] ? hour : null;
        Minute = time.Minutes.Single();
    }

    /// <summary>The days.</summary>
    public IEnumerable<DayOfWeek> Weekdays => _days.Select(day => (DayOfWeek)day);

    /// <summary>The hour; null for every hour.</summary>
    public int? Hour { get; }

    public int Minute { get; }

    /// <summary>Reads it.</summary>
    /// <exception cref="DrException"><c>ScheduleTimeNotForCron</c>.</exception>
    public static CronTime Parse(string calendar) => TryParse(calendar) ?? throw ScheduleTimeNotForCron(calendar);

    /// <summary>Reads it; null if it needs systemd. Such a time is an error only where the job is installed.</summary>
    public static CronTime? TryParse(string calendar) =>
        Simple().IsMatch(calendar) ? new CronTime(TimeFields.OfCalendar(calendar)) : null;

    /// <summary>The last time that is not after a moment, and the next one.</summary>
    public (DateTimeOffset Last, DateTimeOffset Next) Around(DateTimeOffset moment, TimeZoneInfo zone)
    {
        // The longest gap is a week.
        const int Minutes = 8 * 24 * 60;
        var start = moment.AddTicks(-(moment.Ticks % TimeSpan.TicksPerMinute));
        var steps = Enumerable.Range(0, Minutes);
        return (
            steps.Select(minute => start.AddMinutes(-minute)).First(IsIt),
            steps.Select(minute => start.AddMinutes(minute + 1)).First(IsIt));

        bool IsIt(DateTimeOffset time)
        {
            var local = TimeZoneInfo.ConvertTime(time, zone);
            return local.Minute == Minute && (Hour ?? local.Hour) == local.Hour
                && _days.Contains((int)local.DayOfWeek);
        }
    }

    /// <summary>The first five fields of crontab(5).</summary>
    public override string ToString()
    {
        var days = _days.Count == 7 ? "*" : string.Join(',', _days);
        return string.Create(CultureInfo.InvariantCulture, $"{Minute} {(Hour is { } hour ? hour : "*")} * * {days}");
    }

    /// <error>The host has no systemd, and its scheduler does not support this time format in the schedule.</error>
    private static DrException ScheduleTimeNotForCron(string calendar) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Writing the time '{calendar}' for cron or the Task Scheduler, since this host has no systemd",
        "they support only days of the week with a time of day, or with a minute of every hour",
        "Use a time such as 'Sun 01:00', 'Mon..Sat 01:00', '02:00' or '*:30' in the schedule section of the topology.");

    [GeneratedRegex($@"\A({Day}((\.\.|,){Day})* )?(\*|[01]?[0-9]|2[0-3]):[0-5][0-9]\z")]
    private static partial Regex Simple();
}
