namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>
/// Reads several repositories so that a dead one hides no other. pgBackRest reads them one after the other, and prints
/// nothing before the end. So if its answer is late, each repository is also asked by itself.
/// </summary>
/// <param name="repositories">Their numbers.</param>
/// <param name="read">Reads one repository, or all for null.</param>
/// <param name="late">The failure of a repository that was given up after some time.</param>
internal sealed class SeparateReads(
    IReadOnlyList<int> repositories,
    Func<int?, CancellationToken, Task<StanzaContent>> read,
    Func<int, TimeSpan, DrException> late)
{
    private static readonly TimeSpan s_usual = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_leastPatience = TimeSpan.FromSeconds(6);

    public AnswerLimits Limits { get; init; } = AnswerLimits.Default;

    /// <summary>Reads them.</summary>
    /// <param name="patience">
    /// The time after which the others are given up if one has answered. Default: a multiple of its time, since a busy
    /// node slows all of them.
    /// </param>
    /// <exception cref="DrException">Those of the reading, if no repository could be read.</exception>
    public async Task<StanzaContent> RunAsync(TimeSpan? patience, CancellationToken cancellation)
    {
        using var stop = Clock.Limit(Timeout.InfiniteTimeSpan, cancellation);
        var clock = ElapsedTimer.StartNew();
        var whole = read(null, stop.Token);
        await Task.WhenAny(whole, Clock.DelayAsync(s_usual, stop.Token)).ConfigureAwait(false);
        if (whole.IsCompleted)
        {
            return await whole.ConfigureAwait(false);
        }

        var alone = Task.WhenAll(repositories.Select(AloneAsync));
        await Task.WhenAny(whole, alone).ConfigureAwait(false);
        if (whole.IsCompletedSuccessfully)
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }

        var parts = await alone.ConfigureAwait(false);
        if (parts.Any(part => part.Failures.Count > 0) && parts.Any(part => part.Repositories.Count > 0))
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }

        // If all have answered, the whole answer is near. Only that one compares the repositories.
        await ((Task)whole).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var hasPart = parts.Any(part => part.Repositories.Count > 0);

        // On a busy node, the caller's time limit may end first. The repositories that have answered still count.
        if (patience is null || !hasPart)
        {
            cancellation.ThrowIfCancellationRequested();
        }

        return whole.IsCompletedSuccessfully || !hasPart ? await whole.ConfigureAwait(false) : StanzaContent.Of(parts);

        async Task<StanzaContent> AloneAsync(int repository)
        {
            try
            {
                var content = await read(repository, stop.Token).ConfigureAwait(false);
                if (content.Repositories.Count > 0)
                {
                    var least = Limits.Scale(s_leastPatience);
                    var left = (patience ?? new[] { least, 3 * clock.Elapsed }.Max()) - clock.Elapsed;
                    stop.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
                }

                return content;
            }
            catch (DrException failure)
            {
                return new StanzaContent([], [failure]);
            }
            catch (OperationCanceledException)
            {
                return new StanzaContent([], [late(repository, clock.Elapsed)]);
            }
        }
    }
}
