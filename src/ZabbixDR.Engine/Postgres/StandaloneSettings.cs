namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The settings of a <see cref="StandaloneServer"/>. They are on its command line, so they override every configuration
/// file, also those in the backup. standalone-server.sh adds what only the node knows: libraries and limits.
/// </summary>
internal static class StandaloneSettings
{
    private const int FirstWithKeepSize = 13;
    private const int FirstWithArchiveLibrary = 15;
    private const int FirstWithoutTriggerFile = 16;

    // Only the log says why a recovery has stopped. Times in its messages follow TimeZone, not log_timezone.
    private static readonly string[] s_log =
    [
        "logging_collector=off", "log_destination=stderr", "log_line_prefix=%m [%p] ", "log_error_verbosity=default",
        "log_min_messages=info", "lc_messages=C", "log_timezone=UTC", "TimeZone=UTC", "DateStyle=ISO,MDY",
        "log_statement=none", "log_min_duration_statement=-1", "log_transaction_sample_rate=0", "log_duration=off",
        "log_connections=off", "log_disconnections=off",
    ];

    // With hot standby off, nobody can read before the recovery has ended, and no limit can stop it
    // (CheckRequiredParameterValues in xlogrecovery.c).
    private static readonly string[] s_recovery =
    [
        "hot_standby=off", "max_standby_archive_delay=30s", "recovery_min_apply_delay=0", "recovery_end_command=",
        "archive_cleanup_command=", "archive_command=", "archive_timeout=0", "synchronous_standby_names=",
    ];

    // Nothing may change the recovered data, or reach other systems. A server ignores the settings of an extension that
    // it does not load. max_worker_processes=0 would stop all of them, but a hot standby needs the primary's value.
    // An older pg_cron has no switch, and finds no jobs in template1.
    private static readonly string[] s_background =
    [
        "autovacuum=off", "max_logical_replication_workers=0", "timescaledb.max_background_workers=0",
        "cron.launch_active_jobs=off", "cron.database_name=template1", "pg_partman_bgw.dbname=",
        "pg_prewarm.autoprewarm=off",
    ];

    /// <summary>For a server beside the service: it takes little memory.</summary>
    public static IReadOnlyList<string> Beside { get; } =
        ["shared_buffers=256MB", "wal_buffers=-1", "huge_pages=off"];

    /// <summary>For a server that pauses at its target, and can be read there.</summary>
    public static IReadOnlyList<string> Pausing { get; } = ["hot_standby=on", "recovery_target_action=pause"];

    /// <summary>
    /// For a server whose data goes into service. It archives nothing, but marks what Patroni's server is to archive.
    /// The worker of an unknown extension can only read: the module's own sessions override that setting.
    /// </summary>
    public static IReadOnlyList<string> ForService { get; } =
        ["archive_mode=on", "fsync=on", "full_page_writes=on", "default_transaction_read_only=on"];

    /// <summary>
    /// For a server whose data is removed. The limit for prepared transactions may have been raised since the backup.
    /// </summary>
    public static IReadOnlyList<string> ForDrill { get; } =
        ["archive_mode=off", "max_worker_processes=0", "max_prepared_transactions=1000", .. Beside];

    /// <summary>
    /// For a standby on kept data, which is only read. It has no source of WAL, and nothing can promote it. It removes
    /// no WAL: some may not be archived.
    /// </summary>
    public static IEnumerable<string> ForKeptData(PostgresSettings postgres) =>
    [
        .. ForStandby(postgres), "restore_command=", "recovery_target_timeline=current",
        postgres.Version >= FirstWithKeepSize ? "wal_keep_size=100000000" : "wal_keep_segments=10000000",
    ];

    /// <summary>For a standby beside the service that has no primary and no target, and is never promoted.</summary>
    public static IEnumerable<string> ForStandby(PostgresSettings postgres) =>
    [
        "hot_standby=on", "archive_mode=off", "primary_conninfo=", "recovery_target_action=pause", "recovery_target=",
        "recovery_target_time=", "recovery_target_xid=", "recovery_target_lsn=", "recovery_target_name=",
        .. postgres.Version < FirstWithoutTriggerFile ? ["promote_trigger_file="] : Array.Empty<string>(),
        .. Beside,
    ];

    /// <summary>For a server that no standby follows: it keeps no WAL for one.</summary>
    public static string KeepsNoWal(PostgresSettings postgres) =>
        postgres.Version >= FirstWithKeepSize ? "wal_keep_size=0" : "wal_keep_segments=0";

    /// <summary>The settings of every such server. Debian's files have the paths of the server in use.</summary>
    public static IEnumerable<string> Of(string folder, string data, PostgresSettings postgres) =>
    [
        $"data_directory={data}", $"hba_file={folder}/hba.conf", "ident_file=/dev/null",
        $"external_pid_file={folder}/pid", "cluster_name=zabbixdr", "huge_pages=try",
        "listen_addresses=", $"port={postgres.Port}", "ssl=off",
        $"unix_socket_directories={folder}", "unix_socket_permissions=0700", "unix_socket_group=",
        .. s_log, .. s_recovery, .. s_background,

        // Older versions keep their statistics in files, and Debian's folder for those is the one of the server in use.
        .. postgres.Version >= FirstWithArchiveLibrary ? ["archive_library="] : Array.Empty<string>(),
        .. postgres.Version < FirstWithArchiveLibrary ? ["stats_temp_directory=pg_stat_tmp"] : Array.Empty<string>(),
    ];

    /// <summary>Settings as arguments of the server. Of two values for one setting, the later one counts.</summary>
    public static string[] Arguments(IEnumerable<string> settings) =>
        [.. settings.SelectMany(setting => new[] { "-c", setting })];
}
