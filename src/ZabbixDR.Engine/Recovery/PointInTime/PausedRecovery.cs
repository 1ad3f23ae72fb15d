using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>A recovery that has paused at its target, and that can continue to a later one.</summary>
/// <param name="server">The server on the recovered data.</param>
/// <param name="request">The request, with the set that was chosen.</param>
internal sealed class PausedRecovery(StandaloneServer server, IChangingNode node, PointInTimeRequest request)
{
    private static readonly TimeSpan s_query = TimeSpan.FromMinutes(1);

    // PostgreSQL allows one target.
    private static readonly string[] s_forget =
        [.. new[] { "", "_name", "_xid", "_lsn" }.Select(kind => $"ALTER SYSTEM RESET recovery_target{kind}")];

    private const string LastCommit = "SELECT to_char(pg_last_xact_replay_timestamp() AT TIME ZONE 'UTC', "
        + "'YYYY-MM-DD HH24:MI:SS.US\"+00\"')";

    /// <summary>Reads the time of the last commit that was replayed; null if there was none.</summary>
    public Task<DateTimeOffset?> ReadLastCommitAsync(CancellationToken cancellation) =>
        ReadTimeAsync(LastCommit, cancellation);

    /// <summary>Reads the server's target. An interrupted run may have set a later one than the request's.</summary>
    public async Task<RecoveryTarget> ReadTargetAsync(CancellationToken cancellation)
    {
        var time = await ReadTimeAsync("SELECT current_setting('recovery_target_time')", cancellation)
            .ConfigureAwait(false);
        return time is { } later && later != request.Target.AsTime
            ? RecoveryTarget.To(later, exclusive: false)
            : request.Target;
    }

    /// <summary>
    /// Sets a later target, and stops the server. Its next start recovers to that target, also after a reboot.
    /// </summary>
    /// <param name="from">The present target.</param>
    /// <param name="typed">The later time, as the user typed it.</param>
    /// <exception cref="DrException">
    /// <c>TargetNotLater</c>, and those of <see cref="TargetTime"/> and <see cref="PathSelection"/>.
    /// </exception>
    public async Task<RecoveryTarget> SetTargetAsync(
        DeploymentSession deployment, RecoveryTarget from, string typed, CancellationToken cancellation)
    {
        var time = TargetTime.Parse(typed, timeZone: null);
        var reached = await ReadLastCommitAsync(cancellation).ConfigureAwait(false);
        if (time <= from.AsTime || time <= reached)
        {
            throw TargetNotLater(from, time);
        }

        var target = RecoveryTarget.To(time, exclusive: false);
        var search = (request with { Target = target }).Search;
        await PathSelection.RequireAsync(deployment, search, isArchiving: false, cancellation).ConfigureAwait(false);
        string[] statements = [.. s_forget, $"ALTER SYSTEM SET recovery_target_time = '{target.Value}'"];
        var change = Psql.OnCluster(server.Reached, statements) with { TimeLimit = s_query };
        await change.RunAsync(node, cancellation).ConfigureAwait(false);
        await server.StopAsync(node, cancellation).ConfigureAwait(false);
        return target;
    }

    private async Task<DateTimeOffset?> ReadTimeAsync(string query, CancellationToken cancellation)
    {
        var found = await server.AskAsync(node, Psql.MaintenanceDatabase, s_query, cancellation, query)
            .ConfigureAwait(false);
        return found.Length > 0 ? TargetTime.Parse(found, timeZone: null) : null;
    }

    /// <error>The new target time is not later than the one that was reached.</error>
    private static DrException TargetNotLater(RecoveryTarget from, DateTimeOffset time) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Recovering from {from} to {time.UtcDateTime:u}",
        "a recovery can only move forward",
        "Enter a later time. For an earlier one, answer No and start again.");
}
