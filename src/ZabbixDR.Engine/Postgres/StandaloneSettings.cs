namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The settings of a <see cref="StandaloneServer"/>. They are on its command line, so they override every configuration
/// file, also those in the backup. standalone-server.sh adds what only the node knows: libraries, limits,
/// the sizes of the buffers and of pg_wal, and the recovery targets that must not count.
/// </summary>
internal static class StandaloneSettings
{
    private const int FirstWithKeepSize = 13;
    private const int Newest = int.MaxValue;

    // Only the log says why a recovery has stopped. Times in its messages follow TimeZone, not log_timezone.
    private static readonly string[] s_log =
    [
        "logging_collector=off", "log_destination=stderr", "log_line_prefix=%m [%p] ", "log_error_verbosity=default",
        "log_min_messages=info", "lc_messages=C", "log_timezone=UTC", "TimeZone=UTC", "DateStyle=ISO,MDY",
        "log_statement=none", "log_min_duration_statement=-1", "log_transaction_sample_rate=0", "log_duration=off",
        "log_connections=off", "log_disconnections=off", "debug_print_parse=off", "debug_print_rewritten=off",
        "debug_print_plan=off", "pgaudit.log=none",
    ];

    // With hot standby off, nobody can read before the recovery has ended, and no limit can stop it
    // (CheckRequiredParameterValues in xlogrecovery.c).
    private static readonly string[] s_recovery =
    [
        "hot_standby=off", "max_standby_archive_delay=30s", "recovery_min_apply_delay=0", "recovery_end_command=",
        "archive_cleanup_command=", "archive_command=", "archive_timeout=0", "synchronous_standby_names=",
        "primary_conninfo=", "primary_slot_name=", "superuser_reserved_connections=0",
    ];

    // Somebody may have turned these on to get at damaged data. The recovered data would then seem intact.
    private static readonly string[] s_damage =
        ["ignore_checksum_failure=off", "zero_damaged_pages=off", "ignore_system_indexes=off"];

    // A server does not start with a setting that its version lacks.
    private static readonly (int First, int Last, string Setting)[] s_byVersion =
    [
        (13, Newest, "ignore_invalid_pages=off"), (13, Newest, "log_min_duration_sample=-1"),
        (15, Newest, "archive_library="), (16, Newest, "reserved_connections=0"),
        (0, 15, "promote_trigger_file="), (0, 16, "trace_recovery_messages=log"),

        // The start flushes the restored data. File by file, that takes seconds even if pgBackRest has done it already.
        (14, Newest, "recovery_init_sync_method=syncfs"),

        // Debian's folder for the files of the statistics is the one of the server in use.
        (0, 14, "stats_temp_directory=pg_stat_tmp"),

        // Without hot standby no summarizer runs. PostgreSQL would still keep all WAL for it, and wait for it at the
        // end of the recovery (KeepLogSeg and CleanupAfterArchiveRecovery in xlog.c).
        (17, Newest, "summarize_wal=off"), (17, Newest, "sync_replication_slots=off"),

        // A later target is set with ALTER SYSTEM. A login trigger could refuse each session, or change the data.
        (17, Newest, "allow_alter_system=on"), (17, Newest, "event_triggers=off"),
        (19, Newest, "debug_print_raw_parse=off"),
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

    // The huge pages belong to the server in use. In a container that may not use them, even huge_pages=try ends the
    // server with SIGBUS.
    private static readonly string[] s_memory = ["wal_buffers=-1", "huge_pages=off"];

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
        ["archive_mode=off", "max_worker_processes=0", "max_prepared_transactions=1000"];

    /// <summary>
    /// For a standby on kept data, which is only read. It has no source of WAL, and nothing can promote it. It removes
    /// no WAL: some may not be archived.
    /// </summary>
    public static IEnumerable<string> ForKeptData(PostgresSettings postgres) =>
    [
        .. ForStandby, "shared_buffers=256MB", "restore_command=", "recovery_target_timeline=current",
        postgres.Version >= FirstWithKeepSize ? "wal_keep_size=100000000" : "wal_keep_segments=10000000",
    ];

    /// <summary>For a standby beside the service that has no primary and no target, and is never promoted.</summary>
    public static IReadOnlyList<string> ForStandby { get; } =
    [
        "hot_standby=on", "archive_mode=off", "recovery_target_action=pause", "recovery_target=",
        "recovery_target_time=", "recovery_target_xid=", "recovery_target_lsn=", "recovery_target_name=",
    ];

    /// <summary>For a server that no standby follows: it keeps no WAL for one.</summary>
    public static string KeepsNoWal(PostgresSettings postgres) =>
        postgres.Version >= FirstWithKeepSize ? "wal_keep_size=0" : "wal_keep_segments=0";

    /// <summary>The settings of every such server. Debian's files have the paths of the server in use.</summary>
    public static IEnumerable<string> Of(string folder, string data, PostgresSettings postgres) =>
    [
        $"data_directory={data}", $"hba_file={folder}/hba.conf", "ident_file=/dev/null",
        $"external_pid_file={folder}/pid", "cluster_name=zabbixdr",
        "listen_addresses=", $"port={postgres.Port}", "ssl=off",
        $"unix_socket_directories={folder}", "unix_socket_permissions=0700", "unix_socket_group=",
        .. s_log, .. s_recovery, .. s_damage, .. s_background, .. s_memory,
        .. s_byVersion.Where(one => postgres.Version >= one.First && postgres.Version <= one.Last)
            .Select(one => one.Setting),
    ];

    /// <summary>Settings as arguments of the server. Of two values for one setting, the later one counts.</summary>
    public static string[] Arguments(IEnumerable<string> settings) =>
        [.. settings.SelectMany(setting => new[] { "-c", setting })];
}
