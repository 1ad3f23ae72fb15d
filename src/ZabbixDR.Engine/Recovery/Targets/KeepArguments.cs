using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Reads the arguments for the protection of a backup. Its end is written like a recovery target.</summary>
public static class KeepArguments
{
    /// <summary>Makes the mark.</summary>
    /// <param name="until">A date, which lasts to its end in UTC, or a time with an offset; null for good.</param>
    /// <param name="reason">The reason; null for none.</param>
    /// <exception cref="DrException"><c>KeepTimeUnreadable</c>, <c>KeepTimePassed</c>.</exception>
    public static KeepMark Read(string? until, string? reason)
    {
        var end = until is null ? null : KeepMark.EndOfDay(until.Trim()) ?? TimeOf(until);
        return end <= Clock.Now
            ? throw KeepErrors.KeepTimePassed(end.Value)
            : new KeepMark(end, string.IsNullOrWhiteSpace(reason) ? null : reason.Trim());
    }

    // A mark has whole seconds.
    private static DateTimeOffset? TimeOf(string text)
    {
        try
        {
            return DateTimeOffset.FromUnixTimeSeconds(TargetTime.Parse(text, timeZone: null).ToUnixTimeSeconds());
        }
        catch (DrException)
        {
            throw KeepErrors.KeepTimeUnreadable(text);
        }
    }
}
