namespace ZabbixDR.Engine.Postgres;

/// <summary>What a <see cref="StandaloneServer"/> that accepts connections says of itself.</summary>
/// <param name="IsPaused">Whether its recovery pauses.</param>
/// <param name="Timeline">The timeline on which it takes writes; null while it is in recovery.</param>
/// <param name="LastTransactionAt">The time of the last transaction that it has replayed; null for none.</param>
internal sealed record StandaloneState(bool IsPaused, int? Timeline, DateTimeOffset? LastTransactionAt)
{
    // A refused connection would put a fatal error into the log (PM_STATUS_READY in src/include/utils/pidfile.h).
    private const string Script =
        """sed -n 8p "$1/postmaster.pid" | grep -q '^ready' && PATH=$2:$PATH && shift 2 && exec psql "$@" """;

    private const string Query =
        "SELECT CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() END, "
        + "CASE WHEN NOT pg_is_in_recovery() THEN left(pg_walfile_name(pg_current_wal_lsn()), 8) END, "
        + "pg_last_xact_replay_timestamp()";

    /// <summary>Asks the server; null if it accepts no connections.</summary>
    public static async Task<StandaloneState?> ReadAsync(
        StandaloneServer server, INode node, CancellationToken cancellation)
    {
        var psql = Psql.OnCluster(server.Reached, Query).ToObserving().Arguments;
        string[] arguments = ["-c", Script, "sh", server.DataDirectory, server.BinDirectory, .. psql];
        var command = new ObservingCommand("sh", arguments)
        {
            User = server.Settings.User,
            Title = "the query for the state of the recovery",
            AcceptedExitCodes = [0, 1, 2],
        };
        return Parse((await node.RunAsync(command, cancellation).ConfigureAwait(false)).Output);
    }

    /// <summary>Reads the answer; null if there is none.</summary>
    internal static StandaloneState? Parse(string answer)
    {
        if (answer.Trim().Split('|') is not [var paused, var digits, var time])
        {
            return null;
        }

        var isPromoted = int.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var timeline);
        return new StandaloneState(paused == "t", isPromoted ? timeline : null, RecoveryLog.Time(time));
    }
}
