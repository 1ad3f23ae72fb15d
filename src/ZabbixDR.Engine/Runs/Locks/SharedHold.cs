namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>
/// Holds a node's lock shared during work that is not a command on the node, such as a call of a service's API. A
/// waiting command on the node holds the lock until this object is disposed or this machine dies.
/// </summary>
internal sealed class SharedHold : IAsyncDisposable
{
    private const string Held = "held";
    private readonly CancellationTokenSource _end = new();
    private readonly Task _waiting;

    private SharedHold(IChangingNode node, string purpose, TimeSpan limit, TaskCompletionSource held)
    {
        var seconds = ((long)limit.TotalSeconds).ToString(CultureInfo.InvariantCulture);

        // The purpose is among the arguments: a run that wants the lock reads there who holds it.
        var command = new ChangingCommand("sh", "-c", "echo held; sleep \"$1\"", purpose, seconds)
        {
            User = "root",
            TimeLimit = limit,
            Title = "the wait that holds the node's lock",
        };
        _waiting = node.RunAsync(command, line => Answer(line, held), _end.Token);
    }

    /// <summary>Takes the lock.</summary>
    /// <param name="permit">The work that needs the lock.</param>
    /// <param name="limit">The maximum time that the lock is held.</param>
    /// <exception cref="DrException"><c>RunHoldsNode</c>, and those of <see cref="INode"/>.</exception>
    public static async Task<SharedHold> TakeAsync(
        IChangingNode node, ChangePermit permit, TimeSpan limit, CancellationToken cancellation)
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var shared = await SharedNode.OfAsync(node, cancellation, permit.Command).ConfigureAwait(false);
        var hold = new SharedHold(shared, permit.Reason, limit, held);
        try
        {
            // If the command ends before it holds the lock, awaiting it throws the reason.
            var first = await Task.WhenAny(held.Task, hold._waiting).WaitAsync(cancellation).ConfigureAwait(false);
            await first.ConfigureAwait(false);
            return hold;
        }
        catch
        {
            await hold.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync().ConfigureAwait(false);
        await _waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private static void Answer(string line, TaskCompletionSource held)
    {
        if (line == Held)
        {
            held.TrySetResult();
        }
    }
}
