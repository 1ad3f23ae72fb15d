using System.Data.Common;

namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// Queries the PostgreSQL servers of a deployment through their own Unix sockets. It is read-only. It logs in as the
/// role that the topology names for this, or else as the user that owns the servers. Every member throws
/// <see cref="DrException"/>: <c>PostgresNotRunning</c>, <c>DatabaseMissing</c>, <c>PostgresNotAccepting</c>,
/// <c>PostgresEndedConnection</c>, <c>PostgresLoginRefused</c>, <c>PostgresPermissionDenied</c>,
/// <c>PostgresConnectionsExhausted</c>, <c>PostgresTimedOut</c>, <c>PostgresConnectionLost</c>,
/// <c>PostgresQueryFailed</c>, and those of <see cref="INode"/>.
/// </summary>
/// <param name="settings">The topology's PostgreSQL section.</param>
public class PostgresClient(PostgresSettings settings)
{
    // Every server has this database, and maintenance tools connect to it.
    internal const string MaintenanceDatabase = "postgres";

    private const string ReadingStatus = "Reading PostgreSQL's state";
    private const string ReadingArchiver = "Reading PostgreSQL's archiver statistics";

    private const string LastLsn =
        "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END";

    private const string StatusQuery =
        $"""
        SELECT pg_is_in_recovery(),
               CASE WHEN pg_is_in_recovery() THEN (SELECT timeline_id FROM pg_control_checkpoint())
                    ELSE ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int END,
               pg_wal_lsn_diff({LastLsn}, '0/0')::bigint,
               (SELECT system_identifier FROM pg_control_system())::text
        """;

    private const string ArchiverCounters =
        "archived_count, last_archived_wal, last_archived_time, failed_count, last_failed_wal, last_failed_time";

    // The .ready files list the WAL that waits, and pg_monitor may see them. The segments have the sizes.
    private const string ReadyFiles = "pg_ls_archive_statusdir() ready";
    private const string WaitingBytes = "coalesce(sum(segment.size), 0)::bigint";

    private const string ArchiverQuery =
        $"""
        SELECT pg_is_in_recovery(), current_setting('archive_mode'), current_setting('archive_command'),
               (SELECT setting::int FROM pg_settings WHERE name = 'archive_timeout'),
               {ArchiverCounters}, stats_reset, clock_timestamp(),
               current_setting('archive_library', true), waiting.files, waiting.bytes, waiting.oldest
        FROM pg_stat_archiver,
             (SELECT count(*) AS files, {WaitingBytes} AS bytes, min(ready.modification) AS oldest
              FROM {ReadyFiles} LEFT JOIN pg_ls_waldir() segment ON segment.name || '.ready' = ready.name
              WHERE ready.name LIKE '%.ready') waiting
        """;

    private const string FlushLagBytes = "pg_wal_lsn_diff(pg_current_wal_lsn(), sender.flush_lsn)::bigint";
    private const string ReplayLagBytes = "pg_wal_lsn_diff(pg_current_wal_lsn(), sender.replay_lsn)::bigint";

    // An unused slot has no sender, and a sender need not have a slot.
    private const string StandbysQuery =
        $"""
        SELECT sender.application_name, host(sender.client_addr), sender.state, sender.sync_state,
               pg_wal_lsn_diff(sender.sent_lsn, '0/0')::bigint, pg_wal_lsn_diff(sender.write_lsn, '0/0')::bigint,
               pg_wal_lsn_diff(sender.flush_lsn, '0/0')::bigint, pg_wal_lsn_diff(sender.replay_lsn, '0/0')::bigint,
               {FlushLagBytes}, {ReplayLagBytes},
               sender.flush_lag, sender.replay_lag,
               slot.slot_name, slot.active, pg_wal_lsn_diff(pg_current_wal_lsn(), slot.restart_lsn)::bigint
        FROM pg_stat_replication sender FULL JOIN pg_replication_slots slot ON slot.active_pid = sender.pid
        ORDER BY sender.application_name NULLS LAST, slot.slot_name
        """;

    private const string ReceiverQuery =
        "SELECT status, received_tli, pg_wal_lsn_diff(latest_end_lsn, '0/0')::bigint, last_msg_receipt_time, "
        + "sender_host, slot_name FROM pg_stat_wal_receiver";

    private const string WaitingQuery =
        "SELECT coalesce(array_agg(left(name, -6) ORDER BY name), '{}'), "
        + "coalesce(array_agg(modification ORDER BY name), '{}')\n"
        + "FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'";

    private readonly IdleSessions _idle =
        new((node, stop) => PostgresSession.OpenAsync(node, settings, MaintenanceDatabase, stop));

    /// <summary>Replaces peer authentication in <see cref="OpenAsync"/> and <see cref="ReadInAsync"/>.</summary>
    internal BorrowedLogin? Login { get; init; }

    /// <summary>Closes the sessions that are kept between queries.</summary>
    public Task CloseIdleAsync() => _idle.CloseAsync();

    /// <summary>
    /// Opens a session in a database of the server on the node. It is read-only, in time zone UTC. Statements may take
    /// 30 s, waits for a lock 10 s.
    /// </summary>
    /// <param name="database">The database; null for Zabbix's database in the topology.</param>
    public Task<PostgresSession> OpenAsync(INode node, string? database, CancellationToken cancellation) =>
        PostgresSession.OpenAsync(node, settings, database ?? settings.Database, cancellation, Login);

    /// <summary>Reads from Zabbix's database on the node.</summary>
    internal virtual Task<T> ReadInDatabaseAsync<T>(
        INode node, Func<PostgresSession, Task<T>> read, CancellationToken cancellation) =>
        ReadInAsync(node, null, (session, _) => read(session), cancellation);

    /// <summary>Reads from a database, by default Zabbix's. The checks of one run take turns in one session.</summary>
    internal virtual async Task<T> ReadInAsync<T>(
        INode node,
        string? database,
        Func<PostgresSession, CancellationToken, Task<T>> read,
        CancellationToken cancellation)
    {
        if (SharedReads.Current is not { } shared)
        {
            var session = await OpenAsync(node, database, cancellation).ConfigureAwait(false);
            await using (session.ConfigureAwait(false))
            {
                return await read(session, cancellation).ConfigureAwait(false);
            }
        }

        // If the session ends, as with the SSH connection below it, each check would fail although the server works.
        // So they share a second one, which shows the server as it is now.
        var first = await SessionAsync(1).ConfigureAwait(false);
        try
        {
            return await InTurnAsync(first).ConfigureAwait(false);
        }
        catch (DrException failure) when (PostgresErrors.IsSessionLost(failure))
        {
            return await InTurnAsync(await SessionAsync(2).ConfigureAwait(false)).ConfigureAwait(false);
        }

        Task<PostgresSession> SessionAsync(int attempt) =>
            shared.OnceAsync((this, node, database, attempt), stop => OpenAsync(node, database, stop), cancellation);

        // The tuple lets a result be null.
        async Task<T> InTurnAsync(PostgresSession open) => (await shared
            .InTurnAsync(open, async stop => Tuple.Create(await read(open, stop).ConfigureAwait(false)), cancellation)
            .ConfigureAwait(false)).Item1;
    }

    /// <summary>Reads the state of the server on the node.</summary>
    public virtual Task<PostgresStatus> GetStatusAsync(INode node, CancellationToken cancellation) =>
        ReadOneAsync(node, ReadingStatus, StatusQuery, Status, cancellation);

    /// <summary>
    /// Whether the server on the node is in recovery: a standby, or a server that has not finished its recovery.
    /// </summary>
    public async Task<bool> IsInRecoveryAsync(INode node, CancellationToken cancellation) =>
        (await GetStatusAsync(node, cancellation).ConfigureAwait(false)).IsInRecovery;

    /// <summary>Reads the ID that the next transaction of the server on the node will get.</summary>
    internal async Task<uint> GetNextTransactionAsync(INode node, CancellationToken cancellation) =>
        (uint)await ReadOneAsync(
            node,
            "Reading PostgreSQL's next transaction ID",
            "SELECT txid_snapshot_xmax(txid_current_snapshot()) & 4294967295",
            row => row.GetInt64(0),
            cancellation).ConfigureAwait(false);

    /// <summary>Reads the archiver's state of the server on the node.</summary>
    public Task<PgArchiver> GetArchiverAsync(INode node, CancellationToken cancellation) =>
        ReadOneAsync(node, ReadingArchiver, ArchiverQuery, row => Archiver(row, node.Name), cancellation);

    /// <summary>Reads the archiver's state through an open session.</summary>
    internal static async Task<PgArchiver> GetArchiverAsync(PostgresSession session, CancellationToken cancellation) =>
        (await session.QueryAsync(ReadingArchiver, ArchiverQuery, row => Archiver(row, session.Node.Name), cancellation)
            .ConfigureAwait(false))[0];

    /// <summary>Reads the server's state through an open session.</summary>
    internal static async Task<PostgresStatus> GetStatusAsync(PostgresSession session, CancellationToken stop) =>
        (await session.QueryAsync(ReadingStatus, StatusQuery, Status, stop).ConfigureAwait(false))[0];

    private static PostgresStatus Status(DbDataReader row) =>
        new(row.GetBoolean(0), row.GetInt32(1), Lsn(row, 2), row.SafeString(3));

    private static PgArchiver Archiver(DbDataReader row, string node) =>
        new()
        {
            Node = node,
            IsInRecovery = row.GetBoolean(0),
            ArchiveMode = Enum.Parse<PgArchiveMode>(row.SafeString(1), ignoreCase: true),
            // If archiving is off, the server shows "(disabled)" instead of the command.
            ArchiveCommand = row.SafeString(2) is { Length: > 0 } command and not "(disabled)" ? command : null,
            ArchiveLibrary = Text(row, 12) is { Length: > 0 } library ? library : null,
            ArchiveTimeout = row.GetInt32(3) is > 0 and var seconds ? TimeSpan.FromSeconds(seconds) : null,
            ArchivedCount = row.GetInt64(4),
            LastArchivedWal = Text(row, 5),
            LastArchivedTime = Time(row, 6),
            FailedCount = row.GetInt64(7),
            LastFailedWal = Text(row, 8),
            LastFailedTime = Time(row, 9),
            StatisticsSince = Time(row, 10),
            ObservedAt = Time(row, 11)!.Value,
            WaitingCount = row.GetInt64(13),
            WaitingBytes = row.GetInt64(14),
            OldestWaiting = Time(row, 15) is { } oldest ? Time(row, 11)!.Value - oldest : null,
        };

    /// <summary>Reads the data directory, version and system identifier of the server on the node.</summary>
    public Task<PostgresPlace> GetPlaceAsync(INode node, CancellationToken cancellation) => ReadOneAsync(
        node,
        "Reading PostgreSQL's data directory",
        "SELECT current_setting('data_directory'), current_setting('server_version_num')::int / 10000, "
            + "(SELECT system_identifier FROM pg_control_system())::text",
        row => new PostgresPlace(row.SafeString(0), row.GetInt32(1), row.SafeString(2)),
        cancellation);

    /// <summary>Reads the size of all databases of the server on the node, in bytes.</summary>
    internal Task<long> GetSizeAsync(INode node, CancellationToken cancellation) => ReadOneAsync(
        node,
        "Reading the size of PostgreSQL's databases",
        "SELECT sum(pg_database_size(oid))::bigint FROM pg_database",
        row => row.GetInt64(0),
        cancellation);

    /// <summary>Reads the primary's standbys and replication slots.</summary>
    /// <param name="primary">The primary's node.</param>
    /// <param name="timeline">The primary's timeline.</param>
    public Task<IReadOnlyList<PgStandby>> GetStandbysAsync(
        INode primary, int timeline, CancellationToken cancellation) =>
        ReadAllAsync(
            primary,
            "Reading PostgreSQL's standbys",
            StandbysQuery,
            row => Standby(row, primary.Name, timeline),
            cancellation);

    private static PgStandby Standby(DbDataReader row, string primary, int timeline) => new()
    {
        Name = Text(row, 0) ?? row.SafeString(12),
        Primary = primary,
        Timeline = timeline,
        Address = Text(row, 1),
        State = Text(row, 2) is { } state ? Enum.Parse<PgReplicationState>(state, ignoreCase: true) : null,
        SyncState = Text(row, 3) is { } sync ? Enum.Parse<PgSyncState>(sync, ignoreCase: true) : null,
        SentLsn = Lsn(row, 4),
        WriteLsn = Lsn(row, 5),
        FlushLsn = Lsn(row, 6),
        ReplayLsn = Lsn(row, 7),
        FlushLagBytes = Number(row, 8),
        ReplayLagBytes = Number(row, 9),
        FlushLag = Span(row, 10),
        ReplayLag = Span(row, 11),
        Slot = Text(row, 12),
        SlotActive = row.IsDBNull(13) ? null : row.GetBoolean(13),
        SlotRetainedBytes = Number(row, 14),
    };

    /// <summary>Reads the WAL receiver of the standby on the node; null if it receives no WAL stream.</summary>
    public virtual async Task<PgWalReceiver?> GetReceiverAsync(INode node, CancellationToken cancellation)
    {
        var receivers = await ReadAllAsync(
            node,
            "Reading PostgreSQL's WAL receiver",
            ReceiverQuery,
            row => new PgWalReceiver
            {
                Status = Text(row, 0) ?? "unknown",
                Timeline = row.IsDBNull(1) ? null : row.GetInt32(1),
                LatestEndLsn = Lsn(row, 2),
                LastMessageAt = Time(row, 3),
                SenderHost = Text(row, 4),
                SlotName = Text(row, 5),
            },
            cancellation).ConfigureAwait(false);
        return receivers is [var receiver, ..] ? receiver : null;
    }

    /// <summary>
    /// Lists the databases of the server on the node that accept connections, by their object identifiers.
    /// </summary>
    internal async Task<IReadOnlyDictionary<uint, string>> GetDatabasesAsync(
        INode node, CancellationToken cancellation)
    {
        var databases = await ReadAllAsync(
            node,
            "Listing PostgreSQL's databases",
            "SELECT oid::bigint, datname::text FROM pg_database WHERE datallowconn",
            row => (Oid: (uint)row.GetInt64(0), Name: row.SafeString(1)),
            cancellation).ConfigureAwait(false);
        return databases.ToDictionary(database => database.Oid, database => database.Name);
    }

    /// <summary>Lists the logical replication slots of the server on the node.</summary>
    internal Task<IReadOnlyList<string>> GetLogicalSlotsAsync(INode node, CancellationToken cancellation) =>
        ReadAllAsync(
            node,
            "Listing PostgreSQL's logical replication slots",
            "SELECT slot_name::text FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary ORDER BY 1",
            row => row.SafeString(0),
            cancellation);

    /// <summary>
    /// Lists the finished WAL files of the server on the node that are not archived yet, oldest first.
    /// </summary>
    public virtual Task<IReadOnlyList<PgWaitingWal>> GetWaitingWalAsync(INode node, CancellationToken cancellation) =>
        ReadOneAsync(
            node,
            "Listing the WAL waiting to be archived",
            WaitingQuery,
            row => (IReadOnlyList<PgWaitingWal>)
            [
                .. row.GetFieldValue<string[]>(0).Zip(
                    row.GetFieldValue<DateTime[]>(1),
                    (name, since) => new PgWaitingWal(name, new DateTimeOffset(since, TimeSpan.Zero))),
            ],
            cancellation);

    /// <summary>
    /// Reads the current values of settings of the server on the node. If archiving is off, the server shows the
    /// archive command as <c>(disabled)</c>. This reads its real value (pg_settings.reset_val).
    /// </summary>
    /// <param name="names">The names of the settings. Unknown ones are left out.</param>
    public Task<IReadOnlyDictionary<string, string>> GetSettingsAsync(
        INode node, IReadOnlyList<string> names, CancellationToken cancellation) =>
        ReadOneAsync(
            node,
            "Reading PostgreSQL's settings",
            "SELECT array_agg(name), array_agg(coalesce(reset_val, '')) "
                + $"FROM pg_settings WHERE name IN ({Quoted(names)})",
            row => (IReadOnlyDictionary<string, string>)row.GetFieldValue<string[]>(0)
                .Zip(row.GetFieldValue<string[]>(1))
                .ToDictionary(pair => pair.First, pair => pair.Second, StringComparer.Ordinal),
            cancellation);

    /// <summary>Runs queries in one session, in their order. Each returns two texts a row.</summary>
    internal Task<List<(string Name, string Value)>> GetPairsAsync(
        INode node, string[] queries, CancellationToken cancellation)
    {
        const string Tried = "Reading PostgreSQL's configuration";
        return ReadInAsync(node, MaintenanceDatabase, QueryAsync, cancellation);

        async Task<List<(string Name, string Value)>> QueryAsync(PostgresSession session, CancellationToken stop)
        {
            var rows = new List<(string, string)>();
            foreach (var query in queries)
            {
                rows.AddRange(await session
                    .QueryAsync(Tried, query, row => (row.SafeString(0), row.SafeString(1)), stop)
                    .ConfigureAwait(false));
            }

            return rows;
        }
    }

    /// <summary>Reads settings of the server on the node, each with the file that sets it.</summary>
    internal Task<IReadOnlyList<PgSettingOrigin>> GetSettingOriginsAsync(
        INode node, IReadOnlyList<string> names, CancellationToken cancellation) =>
        ReadAllAsync(
            node,
            "Reading the origin of PostgreSQL's settings",
            "SELECT name, coalesce(reset_val, ''), sourcefile, pending_restart "
                + $"FROM pg_settings WHERE name IN ({Quoted(names)}) ORDER BY name",
            row => new PgSettingOrigin(row.SafeString(0), row.SafeString(1), Text(row, 2), row.GetBoolean(3)),
            cancellation);

    internal Task<IReadOnlyList<DatabaseAge>> GetDatabaseAgesAsync(INode node, CancellationToken cancellation) =>
        ReadAllAsync(
            node,
            "Reading the age of the databases",
            "SELECT datname::text, age(datfrozenxid), mxid_age(datminmxid) FROM pg_database",
            row => new DatabaseAge(row.SafeString(0), row.GetInt32(1), row.GetInt32(2)),
            cancellation);

    private static string Quoted(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));

    internal async Task<T> ReadOneAsync<T>(
        INode node, string tried, string query, Func<DbDataReader, T> read, CancellationToken cancellation) =>
        (await ReadAllAsync(node, tried, query, read, cancellation).ConfigureAwait(false))[0];

    private Task<IReadOnlyList<T>> ReadAllAsync<T>(
        INode node, string tried, string query, Func<DbDataReader, T> read, CancellationToken cancellation) =>
        SharedReads.Current is null
            ? _idle.ReadAsync(node, open => open.QueryAsync(tried, query, read, cancellation), cancellation)
            : ReadInAsync(
                node, MaintenanceDatabase, (open, stop) => open.QueryAsync(tried, query, read, stop), cancellation);

    private static string? Text(DbDataReader row, int column) => row.IsDBNull(column) ? null : row.SafeString(column);

    private static long? Number(DbDataReader row, int column) => row.IsDBNull(column) ? null : row.GetInt64(column);

    private static PgLsn? Lsn(DbDataReader row, int column) =>
        Number(row, column) is { } position ? new PgLsn(position) : null;

    private static TimeSpan? Span(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : row.GetFieldValue<TimeSpan>(column);

    private static DateTimeOffset? Time(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : new DateTimeOffset(row.GetFieldValue<DateTime>(column), TimeSpan.Zero);
}
