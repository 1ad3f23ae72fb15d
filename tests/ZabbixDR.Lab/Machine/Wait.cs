using System.Diagnostics;
using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>Waits that end, and that say what they were waiting for when they end in vain.</summary>
internal static class Wait
{
    /// <summary>Also true if the task has failed: its exception is thrown where the task itself is awaited.</summary>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <param name="what">What shall become true, for the message.</param>
    /// <param name="limit">How long to wait.</param>
    /// <param name="missing">What is still missing, or null once nothing is.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="LabException">It did not become true within the limit.</exception>
    public static async Task UntilAsync(
        string what, TimeSpan limit, Func<CancellationToken, Task<string?>> missing, CancellationToken cancellation)
    {
        var clock = Stopwatch.StartNew();
        for (var began = clock.Elapsed; await missing(cancellation) is { } reason; began = clock.Elapsed)
        {
            if (clock.Elapsed > limit)
                throw new LabException(string.Create(
                    CultureInfo.InvariantCulture, $"waited {limit.TotalSeconds:0} s for {what}: {reason}"));

            // A question that starts many programs would take the processors from what it waits for.
            var pause = Math.Clamp((clock.Elapsed - began).Ticks * 2, Pause.Ticks, 3 * TimeSpan.TicksPerSecond);
            await Task.Delay(TimeSpan.FromTicks(pause), cancellation);
        }
    }

    /// <inheritdoc cref="UntilAsync(string, TimeSpan, Func{CancellationToken, Task{string}}, CancellationToken)"/>
    public static Task UntilAsync(string what, TimeSpan limit, Func<string?> missing, CancellationToken cancellation) =>
        UntilAsync(what, limit, _ => Task.FromResult(missing()), cancellation);
}
