namespace ZabbixDR.Engine;

/// <summary>Rules for a time that another clock has recorded.</summary>
internal static class ClockSkew
{
    /// <summary>A larger difference means that a clock is or was wrong.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(5);

    public static bool IsInFuture(DateTimeOffset? time, DateTimeOffset now) => time - now > Tolerance;

    /// <summary>
    /// Sorts by time. An item that is dated in the future would hide all newer ones until then, so it comes last.
    /// </summary>
    public static IOrderedEnumerable<T> NewestFirst<T>(
        IEnumerable<T> items, Func<T, DateTimeOffset> timeOf, DateTimeOffset now) =>
        items.OrderBy(item => IsInFuture(timeOf(item), now)).ThenByDescending(timeOf);

    /// <summary>
    /// How far another clock is at least ahead of this machine's; negative if it is behind. The other clock was read at
    /// some moment between the request and the answer, so a slow answer does not count as a difference.
    /// </summary>
    public static TimeSpan Of(DateTimeOffset other, DateTimeOffset asked, DateTimeOffset answered) => other switch
    {
        _ when other < asked => other - asked,
        _ when other > answered => other - answered,
        _ => TimeSpan.Zero,
    };
}
