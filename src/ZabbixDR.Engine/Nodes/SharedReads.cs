using System.Collections.Concurrent;

namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// What the parts of one look at a deployment read only once. It holds for all work that <see cref="Start"/> has
/// started. That work must change nothing, and must not wait for a change of what it shares.
/// </summary>
internal sealed class SharedReads : IAsyncDisposable
{
    private static readonly AsyncLocal<SharedReads?> s_current = new();
    private readonly ConcurrentDictionary<object, Lazy<Task<object>>> _reads = new();
    private readonly ConcurrentDictionary<object, Lazy<object>> _values = new();
    private readonly ConcurrentDictionary<object, SemaphoreSlim> _turns = new();
    private readonly CancellationTokenSource _end = new();

    /// <summary>The look that this work is a part of; null if there is none.</summary>
    public static SharedReads? Current => s_current.Value;

    /// <summary>Reads once for the current look; anew if there is none.</summary>
    public static Task<T> ReadAsync<T>(
        object key, Func<CancellationToken, Task<T>> read, CancellationToken cancellation)
        where T : notnull => Current?.OnceAsync(key, read, cancellation) ?? read(cancellation);

    /// <summary>The same for what this machine works out without waiting.</summary>
    public static T Read<T>(object key, Func<T> read)
        where T : notnull =>
        Current is { } look ? (T)look._values.GetOrAdd(key, _ => new(() => read())).Value : read();

    /// <summary>Starts work outside of any look, for an answer that must be newer than what was just read.</summary>
    public static T Anew<T>(Func<T> start) => StartIn(null, start);

    /// <summary>Starts work as a part of this look.</summary>
    public T Start<T>(Func<T> start) => StartIn(this, start);

    private static T StartIn<T>(SharedReads? look, Func<T> start)
    {
        var before = s_current.Value;
        s_current.Value = look;
        try
        {
            return start();
        }
        finally
        {
            s_current.Value = before;
        }
    }

    /// <summary>Reads, unless another part has. A failure is shared too. The cancellation ends only the wait.</summary>
    public async Task<T> OnceAsync<T>(object key, Func<CancellationToken, Task<T>> read, CancellationToken cancellation)
        where T : notnull
    {
        var reading = _reads.GetOrAdd(key, _ => new(async () => await read(_end.Token).ConfigureAwait(false)));
        return (T)await reading.Value.WaitAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Uses something that serves one part at a time. The cancellation ends only the wait.</summary>
    public Task<T> InTurnAsync<T>(object used, Func<CancellationToken, Task<T>> use, CancellationToken cancellation)
        where T : notnull => OnceAsync(
        new object(),
        async stop =>
        {
            var turn = _turns.GetOrAdd(used, _ => new SemaphoreSlim(1));
            await turn.WaitAsync(stop).ConfigureAwait(false);
            try
            {
                return await use(stop).ConfigureAwait(false);
            }
            finally
            {
                turn.Release();
            }
        },
        cancellation);

    /// <summary>Ends what is still being read, and closes what was opened.</summary>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        var reads = _reads.Values.Select(read => read.Value).ToList();
        await ((Task)Task.WhenAll(reads)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var read in reads.Where(read => read.IsCompletedSuccessfully))
        {
            var result = await read.ConfigureAwait(false);
            if (result is IAsyncDisposable opened)
            {
                await opened.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                (result as IDisposable)?.Dispose();
            }
        }

        _end.Dispose();
    }
}
