namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>
/// Times as percentages of a picture's width. The pictures have no fixed size, so their text keeps its size on a phone.
/// </summary>
internal sealed class TimeAxis
{
    // As many as have room on a phone.
    private const int MostTicks = 5;
    private const double Margin = 2;

    private static readonly TimeSpan[] s_steps =
    [
        .. new[] { 5, 15, 30, 60, 120, 300, 600, 900, 1800 }.Select(seconds => TimeSpan.FromSeconds(seconds)),
        .. new[] { 1, 2, 3, 6, 12 }.Select(hours => TimeSpan.FromHours(hours)),
        .. new[] { 1, 2, 4, 7, 14, 28, 56, 91, 182, 364, 728, 1456 }.Select(days => TimeSpan.FromDays(days)),
    ];

    private readonly DateTimeOffset _from;
    private readonly TimeSpan _length;

    /// <summary>An axis that has all these times.</summary>
    public TimeAxis(IReadOnlyCollection<DateTimeOffset> times)
    {
        var to = times.Max();
        _length = TimeSpan.FromTicks(Math.Max((to - times.Min()).Ticks, 4 * s_steps[0].Ticks));
        _from = to - _length;
    }

    public double At(DateTimeOffset time) => Margin + ((100 - (2 * Margin)) * ((time - _from) / _length));

    /// <summary>The grid from the top of a picture down to a height, and the times below it.</summary>
    public Html Draw(int height)
    {
        var step = s_steps.FirstOrDefault(one => _length / one <= MostTicks - 1, _length);
        var format = step switch
        {
            { TotalMinutes: < 1 } => "HH:mm:ss",
            { TotalHours: < 6 } => "HH:mm",
            { TotalDays: < 1 } => "d MMM HH'h'",
            { TotalDays: < 91 } => "d MMM",
            _ => "MMM yyyy",
        };
        var ticks = new List<Html>();
        var first = new DateTimeOffset((_from.UtcTicks + step.Ticks - 1) / step.Ticks * step.Ticks, TimeSpan.Zero);
        for (var time = first; time <= _from + _length; time += step)
        {
            var x = At(time);
            var label = time.ToString(format, CultureInfo.InvariantCulture);
            ticks.Add($"<line class=\"grid\" x1=\"{x}%\" x2=\"{x}%\" y1=\"0\" y2=\"{height + 4}\"/>");
            if (x is > 10 and < 90)
            {
                ticks.Add($"<text x=\"{x}%\" y=\"{height + 18}\" text-anchor=\"middle\">{label}</text>");
            }
        }

        return $"{ticks}<line class=\"axis\" x1=\"0\" x2=\"100%\" y1=\"{height}\" y2=\"{height}\"/>";
    }
}
