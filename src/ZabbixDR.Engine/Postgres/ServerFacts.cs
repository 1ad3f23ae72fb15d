using System.Data.Common;

namespace ZabbixDR.Engine.Postgres;

/// <summary>What a running server says of its role, its replication and its archiving, in one session.</summary>
/// <param name="Status">Its role, timeline and position.</param>
/// <param name="Archiver">The state of its archiver.</param>
internal sealed record ServerFacts(PostgresStatus Status, PgArchiver Archiver)
{
    private const string Tried = "Reading PostgreSQL's replication";

    private const string Query =
        """
        SELECT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming'), pg_last_xact_replay_timestamp(),
               (SELECT setting::int FROM pg_settings WHERE name = 'wal_sender_timeout'),
               current_setting('synchronous_standby_names'), current_setting('data_checksums')::bool,
               current_setting('restore_command'), pg_size_bytes(current_setting('wal_segment_size')),
               CASE WHEN pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE false END,
               coalesce(sum(checksum_failures), 0)::bigint, max(checksum_last_failure),
               sum(numbackends) + current_setting('superuser_reserved_connections')::int
                   + coalesce(current_setting('reserved_connections', true)::int, 0)
                   >= current_setting('max_connections')::int,
               current_setting('server_version_num')::int / 10000, pg_postmaster_start_time()
        FROM pg_stat_database
        """;

    private const string SendersQuery =
        """
        SELECT application_name, coalesce(host(client_addr), ''), sync_state
        FROM pg_stat_replication WHERE state = 'streaming'
        """;

    // Patroni copies the slots to the standbys, where they retain WAL too. Before PostgreSQL 13, there is no limit.
    private const string SlotsQuery =
        """
        SELECT slot_name::text, active, coalesce(current_setting('max_slot_wal_keep_size', true), '-1') <> '-1',
               greatest(pg_wal_lsn_diff(
                   CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END,
                   restart_lsn), 0)::bigint
        FROM pg_replication_slots ORDER BY 4 DESC, 1
        """;

    /// <summary>How far PostgreSQL's clock is at least ahead of this machine's; negative if it is behind.</summary>
    public TimeSpan Skew { get; init; }

    /// <summary>Whether it receives a WAL stream.</summary>
    public bool IsStreaming { get; init; }

    /// <summary>The time of the last commit that a standby has replayed since its start.</summary>
    public DateTimeOffset? LastReplayedCommit { get; init; }

    /// <summary>wal_sender_timeout; zero for no limit.</summary>
    public TimeSpan StandbyTimeout { get; init; }

    /// <summary>synchronous_standby_names.</summary>
    public string SynchronousStandbyNames { get; init; } = "";

    /// <summary>restore_command. Patroni sets it on standbys only.</summary>
    public string RestoreCommand { get; init; } = "";

    /// <summary>The size of a WAL segment, in bytes.</summary>
    public long SegmentSize { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>Its major version.</summary>
    public int Version { get; init; }

    /// <summary>Whether its pages have checksums.</summary>
    public bool HasChecksums { get; init; }

    /// <summary>How often it has read a page with a wrong checksum, since its statistics were reset.</summary>
    public long ChecksumFailures { get; init; }

    public DateTimeOffset? LastChecksumFailure { get; init; }

    /// <summary>Whether somebody has paused a standby's replay. It goes on streaming.</summary>
    public bool IsReplayPaused { get; init; }

    /// <summary>Whether only reserved connections are left, so that an ordinary role cannot log in.</summary>
    public bool IsFull { get; init; }

    /// <summary>Its replication slots. The first one retains the most WAL.</summary>
    public IReadOnlyList<ReplicationSlot> Slots { get; init; } = [];

    /// <summary>The standbys that stream from it.</summary>
    public IReadOnlyList<WalSender> Senders { get; init; } = [];

    /// <summary>Where synchronous_commit is set for Zabbix's database.</summary>
    public Fact<CommitSettings> Commits { get; init; }

    /// <summary>Reads the facts.</summary>
    /// <param name="postgres">The client.</param>
    /// <param name="node">The server's node.</param>
    /// <param name="database">Zabbix's database.</param>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>.</exception>
    public static Task<ServerFacts> ReadAsync(
        PostgresClient postgres, INode node, string database, CancellationToken cancellation)
    {
        return postgres.ReadInAsync(node, PostgresClient.MaintenanceDatabase, QueryAsync, cancellation);

        async Task<ServerFacts> QueryAsync(PostgresSession session, CancellationToken stop)
        {
            var status = await PostgresClient.GetStatusAsync(session, stop).ConfigureAwait(false);
            var asked = Clock.Now;
            var archiver = await PostgresClient.GetArchiverAsync(session, stop).ConfigureAwait(false);
            var facts = new ServerFacts(status, archiver)
            {
                Skew = ClockSkew.Of(archiver.ObservedAt, asked, Clock.Now),
            };
            return (await session.QueryAsync(Tried, Query, facts.With, stop).ConfigureAwait(false))[0] with
            {
                Senders = await session.QueryAsync(Tried, SendersQuery, Sender, stop).ConfigureAwait(false),
                Slots = await session.QueryAsync(Tried, SlotsQuery, Slot, stop).ConfigureAwait(false),
                Commits = await DrException.TryAsync(() => CommitSettings.ReadAsync(session, database, stop))
                    .ConfigureAwait(false),
            };
        }
    }

    private static WalSender Sender(DbDataReader row) =>
        new(row.SafeString(0), row.SafeString(1), Enum.Parse<PgSyncState>(row.SafeString(2), ignoreCase: true));

    private static ReplicationSlot Slot(DbDataReader row) =>
        new(row.SafeString(0), row.GetBoolean(1), row.GetInt64(3), IsLimited: row.GetBoolean(2));

    private ServerFacts With(DbDataReader row) => this with
    {
        IsStreaming = row.GetBoolean(0),
        LastReplayedCommit = row.IsDBNull(1) ? null : new DateTimeOffset(row.GetDateTime(1), TimeSpan.Zero),
        StandbyTimeout = TimeSpan.FromMilliseconds(row.GetInt32(2)),
        SynchronousStandbyNames = row.SafeString(3),
        HasChecksums = row.GetBoolean(4),
        RestoreCommand = row.SafeString(5),
        SegmentSize = row.GetInt64(6),
        IsReplayPaused = row.GetBoolean(7),
        IsFull = row.GetBoolean(10),
        Version = row.GetInt32(11),
        StartedAt = new DateTimeOffset(row.GetDateTime(12), TimeSpan.Zero),
        ChecksumFailures = row.GetInt64(8),
        LastChecksumFailure = row.IsDBNull(9) ? null : new DateTimeOffset(row.GetDateTime(9), TimeSpan.Zero),
    };
}

/// <summary>A standby's stream, as the primary has it.</summary>
/// <param name="Name">Its application_name, which Patroni sets to the member's name.</param>
/// <param name="Address">The address that it connects from.</param>
/// <param name="State">Whether commits wait for it.</param>
internal sealed record WalSender(string Name, string Address, PgSyncState State);
