using System.Runtime.CompilerServices;

namespace ZabbixDR.Engine.Nodes;

/// <summary>Asks several nodes in parallel. A node that fails delays only itself and hides no other answer.</summary>
public static class NodeFanOut
{
    /// <summary>Default for the number of nodes that are asked in parallel.</summary>
    public const int DefaultThrottleLimit = 16;

    /// <summary>
    /// Runs the work on each node, at most <paramref name="throttleLimit"/> in parallel. The outcomes have the order of
    /// the nodes, so that the same deployment always prints the same table. The total time is that of the slowest node.
    /// </summary>
    /// <remarks>If the caller stops reading outcomes, the running work is cancelled and awaited.</remarks>
    public static async IAsyncEnumerable<NodeOutcome<T>> ForEachAsync<T>(
        this IEnumerable<INode> nodes,
        Func<INode, CancellationToken, Task<T>> work,
        int throttleLimit,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var slots = new SemaphoreSlim(throttleLimit);
        var running = nodes.Select(node => TryAsync(node, work, slots, stop.Token)).ToList();
        try
        {
            foreach (var outcome in running)
            {
                yield return await outcome.ConfigureAwait(false);
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(running)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Asks all nodes, and returns whether any has said yes. One that fails has not.</summary>
    public static async Task<bool> AnyAsync(
        this IEnumerable<INode> nodes,
        Func<INode, CancellationToken, Task<bool>> ask,
        CancellationToken cancellation)
    {
        var isAny = false;
        await foreach (var outcome in nodes.ForEachAsync(ask, DefaultThrottleLimit, cancellation).ConfigureAwait(false))
        {
            isAny |= outcome.Value;
        }

        return isAny;
    }

    private static async Task<NodeOutcome<T>> TryAsync<T>(
        INode node,
        Func<INode, CancellationToken, Task<T>> work,
        SemaphoreSlim slots,
        CancellationToken cancellation)
    {
        await slots.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            return new NodeOutcome<T>(node, await work(node, cancellation).ConfigureAwait(false), null);
        }
        catch (DrException failure)
        {
            return new NodeOutcome<T>(node, default, failure);
        }
        catch (Exception odd) when (NodeErrors.IsUnexpected(odd))
        {
            return new NodeOutcome<T>(node, default, NodeErrors.Unexpected(node.Name, odd));
        }
        finally
        {
            slots.Release();
        }
    }
}
