namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>
/// Watches work from the outside. Without progress, it reports the state and the errors of the services. It ends the
/// work if an error is permanent, or if there was no progress within the limit.
/// </summary>
/// <param name="what">The work, for messages.</param>
/// <param name="node">Its node; null if it has several.</param>
/// <param name="messages">Receives the warnings, and the messages of the work.</param>
internal sealed class WaitWatch(string what, string? node, IProgress<OperationMessage>? messages)
    : IProgress<OperationMessage>
{
    // An unchanged warning is repeated after so many readings, which is a minute.
    private const int Reminder = 8;
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(20);

    // The time without progress before the first report.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(15);

    // Waits of a minute are ordinary: that is Zabbix's default failover delay. Without an error, they are no warning.
    private static readonly TimeSpan s_ordinary = TimeSpan.FromMinutes(2);
    private volatile string? _lastMessage;

    /// <summary>The longest time without progress. Default: no limit.</summary>
    public TimeSpan Limit { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Reads the services; null for work that waits for the user, which only has a limit.</summary>
    public required Func<CancellationToken, Task<WaitReport>>? ReadServices { get; init; }

    /// <summary>Reads what the work waits for; null if its name says that.</summary>
    public Func<CancellationToken, Task<StepState>>? ReadState { get; init; }

    /// <summary>Lists what has failed before this work. It may be the cause, on another node.</summary>
    public Func<IReadOnlyList<string>> EarlierFailures { get; init; } = () => [];

    /// <summary>The last reading of the services.</summary>
    public WaitReport Last { get; private set; } = WaitReport.Nothing;

    /// <summary>Passes a message of the work on. A new one counts as progress.</summary>
    public void Report(OperationMessage value)
    {
        _lastMessage = value.Text;
        messages?.Report(value);
    }

    /// <summary>Runs the work.</summary>
    /// <exception cref="DrException"><c>ServiceKeepsFailing</c>, and those of the work.</exception>
    /// <exception cref="OperationCanceledException">It was cancelled, or the limit has passed.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using var limit = Clock.Limit(Limit, cancellation);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        var watching = ReadServices is null ? Task.CompletedTask : WatchAsync(limit, over.Token);
        try
        {
            return await work(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (Last.IsHopeless && !cancellation.IsCancellationRequested)
        {
            throw ServiceKeepsFailing();
        }
        finally
        {
            // A failure of the watch must not fail the work.
            await over.CancelAsync().ConfigureAwait(false);
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WatchAsync(CancellationTokenSource limit, CancellationToken over)
    {
        var idle = ElapsedTimer.StartNew();
        var (message, told, readings) = (_lastMessage, (string?)null, 0);

        // Progress is the difference between two readings.
        await Poll.Every(s_patience / 2).UntilAsync(IsHopelessAsync, over).ConfigureAwait(false);
        await limit.CancelAsync().ConfigureAwait(false);

        async Task<bool> IsHopelessAsync()
        {
            var activity = Last.Activity;
            Last = await AskAsync(ReadServices, over).ConfigureAwait(false) ?? WaitReport.Nothing;
            if (Last.IsHopeless)
            {
                return true;
            }

            if (Last.Activity is { } news && news != activity)
            {
                messages?.Report(new OperationMessage(IsWarning: false, news) { IsNotice = true });
            }

            // Times and process ids do not make an error a new one.
            var errors = string.Concat(string.Concat(Last.Errors).Where(char.IsLetter));
            if (Last.HasProgress || message != _lastMessage)
            {
                (message, readings) = (_lastMessage, 0);
                idle.Restart();
                limit.CancelAfter(Limit);
            }
            else if (++readings % Reminder == 2 || (readings > 2 && errors != told))
            {
                // Work whose goal is reached is about to end. If it does not, the next reading reports it.
                var state = await AskAsync(ReadState, over).ConfigureAwait(false);
                over.ThrowIfCancellationRequested();
                told = state is { IsDone: true } && readings % Reminder == 2 ? null : errors;
                if (told is not null)
                {
                    messages?.Report(Describe(idle.Elapsed, state));
                }
            }

            return false;
        }
    }

    private OperationMessage Describe(TimeSpan idle, StepState? state)
    {
        string[] causes = [.. Last.Errors, .. EarlierFailures()];
        var isWarning = causes.Length > 0 || idle > s_ordinary;
        var lead = isWarning ? "No progress for" : "Still waiting after";
        string?[] lines =
        [
            $"{lead} {idle.TotalSeconds:0} s{(node is null ? "" : $" on {node}")}: {what}.",
            state is null ? null : $"State: {state.Detail}",
            .. causes,
        ];
        return new OperationMessage(isWarning, string.Join("\n  ", lines.OfType<string>())) { IsNotice = !isWarning };
    }

    // What hangs the work may hang the question too.
    private static async Task<T?> AskAsync<T>(Func<CancellationToken, Task<T>>? ask, CancellationToken over)
        where T : class
    {
        using var limit = Clock.Limit(s_answer, over);
        try
        {
            return ask is null ? null : await ask(limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is DrException or OperationCanceledException)
        {
            over.ThrowIfCancellationRequested();
            return null;
        }
    }

    /// <error>A service repeats an error that waiting does not fix.</error>
    private DrException ServiceKeepsFailing() => DrException.Of(
        DrErrorKind.Precondition,
        node,
        what,
        string.Join("; ", Last.Errors),
        EarlierFailures().Count == 0
            ? "Waiting does not fix this error. Fix it on that node, and start the service if it has stopped."
            : "Waiting does not fix this error. Its cause may be a failure earlier in this run.");
}
