using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Whether another pgBackRest works on the stanza, on any node. pgBackRest's own lock is local to a host, and two hosts
/// that write into one repository damage each other's work.
/// </summary>
/// <param name="Running">The processes that were found.</param>
/// <param name="Unknown">One failure for each node that could not be asked.</param>
internal sealed record ConcurrentBackupCheck(IReadOnlyList<RunningBackRest> Running, IReadOnlyList<DrException> Unknown)
{
    // Each check runs a command on every node.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    // The time for the other nodes after the first answer. A site that is down must not prevent a backup of the other.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <summary>Asks all nodes with pgBackRest at once.</summary>
    public static async Task<ConcurrentBackupCheck> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var (nodes, client) = (RepositoryHost.AllWithPgBackRest(deployment), deployment.PgBackRest);
        var outcomes = await FirstAnswer.AskAsync(nodes, client.RunningAsync, _ => true, Grace, cancellation)
            .ConfigureAwait(false);
        return new ConcurrentBackupCheck(
            [.. outcomes.SelectMany(outcome => outcome.Value ?? [])],
            [.. outcomes.Select(outcome => outcome.Failure).OfType<DrException>()]);
    }

    /// <summary>Requires that no other pgBackRest runs.</summary>
    /// <exception cref="DrException"><c>LockHeld</c>.</exception>
    public void RequireNone(string tried)
    {
        if (Running is [var other, ..])
        {
            throw PgBackRestErrors.LockHeld(tried, other, null);
        }
    }

    /// <summary>Waits until no other pgBackRest runs.</summary>
    /// <param name="tried">The work that waits, for the error message.</param>
    /// <param name="limit">The longest wait.</param>
    /// <param name="progress">Receives the process that is waited for.</param>
    /// <exception cref="DrException"><c>LockHeld</c>, when another one still runs after the longest wait.</exception>
    public static async Task WaitAsync(
        DeploymentSession deployment,
        string tried,
        TimeSpan limit,
        IProgress<OperationProgress>? progress,
        CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        await Poll.UpTo(Interval).UntilAsync(IsFreeAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsFreeAsync()
        {
            if ((await ReadAsync(deployment, cancellation).ConfigureAwait(false)).Running is not [var other, ..])
            {
                return true;
            }

            var elapsed = clock.Elapsed;
            if (elapsed >= limit)
            {
                throw PgBackRestErrors.LockHeld(tried, other, limit);
            }

            progress?.Report(new OperationProgress($"Waiting for {other}", elapsed / limit, limit - elapsed));
            return false;
        }
    }
}
