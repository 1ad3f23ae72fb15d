namespace ZabbixDR.Engine;

/// <summary>
/// Repeats a check until it holds. This is the engine's only polling loop, and it follows the <see cref="Clock"/>.
/// </summary>
internal sealed record Poll
{
    // A check costs a round trip, and slows down the work that it waits for. A pause of a tenth of the time waited so
    // far notices the end at most a tenth late, and a long wait needs few checks.
    private const int PauseShare = 10;
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(100);

    private TimeSpan Pause { get; init; }

    private bool IsPeriodic { get; init; }

    private TimeSpan Limit { get; init; } = TimeSpan.MaxValue;

    /// <summary>Checks at once, and then after pauses that begin short and grow to the longest one.</summary>
    public static Poll UpTo(TimeSpan longestPause) => new() { Pause = longestPause };

    /// <summary>Pauses for the same time before each check, the first one too.</summary>
    public static Poll Every(TimeSpan pause) => new() { Pause = pause, IsPeriodic = true };

    /// <summary>
    /// Ends the wait when a check fails after this time. A running check is not cancelled, and there is always one.
    /// Without a limit, only the cancellation token or an exception of the check ends a wait in vain.
    /// </summary>
    public Poll For(TimeSpan limit) => this with { Limit = limit };

    /// <returns>True if the condition holds; false if the limit has passed.</returns>
    public Task<bool> UntilAsync(Func<Task<bool>> condition, CancellationToken cancellation) =>
        UntilAsync(condition, holds => holds, cancellation);

    /// <returns>The last reading. It is not the wanted one if the limit has passed.</returns>
    public async Task<T> UntilAsync<T>(Func<Task<T>> read, Func<T, bool> isWanted, CancellationToken cancellation)
    {
        SettingsCache.End();
        var waited = ElapsedTimer.StartNew();
        for (var isFirst = true; ; isFirst = false)
        {
            if (IsPeriodic || !isFirst)
            {
                await Clock.DelayAsync(PauseAfter(waited.Elapsed), cancellation).ConfigureAwait(false);
            }

            var reading = await read().ConfigureAwait(false);
            if (isWanted(reading) || waited.Elapsed >= Limit)
            {
                return reading;
            }
        }
    }

    private TimeSpan PauseAfter(TimeSpan waited) => IsPeriodic
        ? Pause
        : TimeSpan.FromTicks(Math.Min(Math.Max(waited.Ticks / PauseShare, s_shortestPause.Ticks), Pause.Ticks));
}
