using System.Collections.Concurrent;

namespace ZabbixDR.Engine;

/// <summary>
/// The settings of nodes that a command has read. It ends for good when they may change: at the consent to a change,
/// at a wait, and when the command starts another one. Each later read then goes to the node.
/// </summary>
public sealed class SettingsCache
{
    private static readonly AsyncLocal<SettingsCache?> s_current = new();
    private readonly ConcurrentDictionary<object, object> _reads = new();
    private volatile bool _hasEnded;

    /// <summary>Runs a command with a cache of its own.</summary>
    public static async Task DuringAsync(Func<Task> command)
    {
        End();
        s_current.Value = new();
        try
        {
            await command().ConfigureAwait(false);
        }
        finally
        {
            End();
        }
    }

    internal static void End()
    {
        if (s_current.Value is { } cache)
        {
            cache._hasEnded = true;
            cache._reads.Clear();
        }
    }

    /// <summary>Reads, unless the command has. A failure is not kept: a late node may answer the next time.</summary>
    internal static async Task<T> ReadAsync<T>(object key, Func<Task<T>> read, CancellationToken cancellation)
    {
        var reads = s_current.Value is { _hasEnded: false } cache ? cache._reads : null;
        var own = new Lazy<Task<T>>(read);
        var first = (Lazy<Task<T>>)(reads?.GetOrAdd(key, own) ?? own);
        try
        {
            return await (first == own ? own.Value : first.Value.WaitAsync(cancellation)).ConfigureAwait(false);
        }
        catch when (first == own)
        {
            reads?.TryRemove(key, out _);
            throw;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The first reader had less time.
            return await read().ConfigureAwait(false);
        }
    }
}
