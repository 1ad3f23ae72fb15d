namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// Asks several nodes at once if one good answer is enough. Other nodes may add to it, but a dead node causes no delay.
/// </summary>
public static class FirstAnswer
{
    /// <summary>Asks all nodes. After the first sufficient answer, the others have a grace period.</summary>
    /// <param name="work">The question. It needs its own time limit, since all may be awaited.</param>
    /// <param name="isEnough">Whether an answer is sufficient.</param>
    /// <param name="grace">The grace period for the other nodes.</param>
    /// <returns>One outcome for each node, in the same order; <c>NodeLate</c> for a node that was too slow.</returns>
    public static async Task<IReadOnlyList<NodeOutcome<T>>> AskAsync<T>(
        IReadOnlyList<INode> nodes,
        Func<INode, CancellationToken, Task<T>> work,
        Predicate<T> isEnough,
        TimeSpan grace,
        CancellationToken cancellation)
    {
        using var stop = Clock.Limit(Timeout.InfiniteTimeSpan, cancellation);
        return await Task.WhenAll(nodes.Select(AskOneAsync)).ConfigureAwait(false);

        async Task<NodeOutcome<T>> AskOneAsync(INode node)
        {
            try
            {
                var answer = await work(node, stop.Token).ConfigureAwait(false);
                if (isEnough(answer))
                {
                    stop.CancelAfter(grace);
                }

                return new NodeOutcome<T>(node, answer, null);
            }
            catch (DrException failure)
            {
                return new NodeOutcome<T>(node, default, failure);
            }
            catch (OperationCanceledException cause) when (!cancellation.IsCancellationRequested)
            {
                return new NodeOutcome<T>(node, default, NodeLate(node, grace, cause));
            }
        }
    }

    /// <error>A node did not answer soon after another one had.</error>
    internal static DrException NodeLate(INode node, TimeSpan grace, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        node.Name,
        "Asking",
        $"it did not answer within {grace.TotalSeconds:0.#} s after another node had answered",
        "Run Get-DrNode to see whether the node can be reached.",
        cause);
}
