namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// Keeps one session for each server between queries that follow each other closely, as those of a wait do. A new
/// session costs four round trips, sudo and a relay, and the query only one.
/// </summary>
internal sealed class IdleSessions(Func<INode, CancellationToken, Task<PostgresSession>> open)
{
    // An open session takes a channel, delays a smart shutdown, and does not show that the server refuses new ones. So
    // its time counts from the login, and no use prolongs it.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromSeconds(4);

    private readonly Dictionary<string, Lease> _idle = new(StringComparer.Ordinal);
    private readonly List<Task> _closing = [];

    /// <summary>Runs a query that leaves no state in its session.</summary>
    public async Task<T> ReadAsync<T>(INode node, Func<PostgresSession, Task<T>> read, CancellationToken cancellation)
    {
        Lease? kept;
        lock (_idle)
        {
            _idle.Remove(node.Name, out kept);
        }

        if (kept is not null)
        {
            try
            {
                return await UseAsync(kept, read).ConfigureAwait(false);
            }
            catch (DrException failure) when (failure.Kind != DrErrorKind.Timeout)
            {
                // The server may have stopped or restarted meanwhile. Only a new session tells which.
            }
        }

        var session = await open(node, cancellation).ConfigureAwait(false);
        var lease = new Lease(session, Clock.Limit(s_lifetime, CancellationToken.None));
        lease.Limit.Token.Register(() => CloseIfIdle(lease));
        return await UseAsync(lease, read).ConfigureAwait(false);
    }

    public Task CloseAsync()
    {
        lock (_idle)
        {
            _idle.Values.ToList().ForEach(CloseIfIdle);
            return Task.WhenAll(_closing);
        }
    }

    private async Task<T> UseAsync<T>(Lease lease, Func<PostgresSession, Task<T>> read)
    {
        var isKept = false;
        try
        {
            var answer = await read(lease.Session).ConfigureAwait(false);
            lock (_idle)
            {
                isKept = !lease.Limit.IsCancellationRequested && _idle.TryAdd(lease.Session.Node.Name, lease);
            }

            return answer;
        }
        finally
        {
            if (!isKept)
            {
                await lease.EndAsync().ConfigureAwait(false);
            }
        }
    }

    private void CloseIfIdle(Lease lease)
    {
        lock (_idle)
        {
            if (_idle.ContainsValue(lease))
            {
                _idle.Remove(lease.Session.Node.Name);
                _closing.RemoveAll(closing => closing.IsCompleted);
                _closing.Add(Task.Run(lease.EndAsync));
            }
        }
    }

    private sealed record Lease(PostgresSession Session, CancellationTokenSource Limit)
    {
        public async Task EndAsync()
        {
            Limit.Dispose();
            await Session.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
