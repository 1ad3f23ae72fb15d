namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>
/// A reason for which a running PostgreSQL refuses Zabbix's work. Zabbix logs libpq's message without the SQLSTATE
/// (src/libs/zbxdb), so the words decide. The classes are those of src/backend/utils/errcodes.txt. Lost connections,
/// wrong passwords and standbys (08, 28P01, 57P01, 25006) can be faults of the route: see <see cref="FaultPatterns"/>.
/// </summary>
/// <param name="Why">The reason, as a clause.</param>
/// <param name="Words">A regular expression for PostgreSQL's messages.</param>
/// <param name="Remedy">What cures it.</param>
/// <param name="IsReplicated">Whether each standby has the same fault.</param>
internal sealed record RefusalKind(string Why, string Words, string Remedy, bool IsReplicated = false)
{
    private const string Settings = @"In psql, \drds shows the settings of roles and databases, and "
        + "pg_settings those of the server. A changed role setting applies only to new connections.";

    // Class 54.
    public static RefusalKind Wraparound { get; } = new(
        "it prevents a wraparound",
        "not accepting commands|multixact \"members\" limit exceeded",
        DatabaseAge.Remedy,
        IsReplicated: true);

    // Classes XX and 58.
    public static RefusalKind Damage { get; } = new(
        "its data is damaged",
        "invalid page in block|could not (read blocks?|open file|access status of transaction)|unexpected zero page"
            + "|(missing|unexpected) chunk |corrupt|is not a btree|overlaps with invalid duplicate|failed to re-find"
            + "|from before relfrozenxid|at offset [0-9]+: read too few bytes",
        "Check the storage. A damaged index needs only REINDEX. If a standby can read the table, run "
            + "Invoke-PatroniSwitchover, then Invoke-PgBackRestBackup -Type Full, and then Reset-PatroniMember for "
            + "this server. Otherwise run Restore-PgPointInTime -Latest.")
    {
        OfSingleServer = "Check the storage. A damaged index needs only REINDEX. Otherwise run "
            + "Restore-PgPointInTime -Latest.",
    };

    /// <summary>Any other error, or one in another language.</summary>
    public static RefusalKind Other { get; } = new(
        "a statement fails", "", "Correct what the error names. PostgreSQL's log has the statement and the details.");

    // The first match counts: a file that cannot be opened is damaged only if the system gives no other reason.
    private static readonly RefusalKind[] s_all =
    [
        Wraparound,

        // Class 53.
        new("a disk is full",
            "No space left on device|Disk quota exceeded",
            "Free disk space at the path in the error: that can be a tablespace, or /dev/shm for a shared memory "
                + "segment. Never delete files in pg_wal."),
        new("its lock table is full",
            "out of shared memory",
            "End the transaction with the most rows in pg_locks. If the partitions need that many, raise the setting "
                + "in the hint with Set-PatroniConfiguration, and run Restart-PatroniMember.")
        {
            OfSingleServer = "End the transaction with the most rows in pg_locks. If the partitions need that many, "
                + "raise the setting in the hint with ALTER SYSTEM, and restart PostgreSQL.",
        },
        new("it is out of memory, processes or open files",
            "out of memory|Cannot allocate memory|could not fork|Too many open files",
            "Stop the processes that exhaust them on the database host, or raise the limit of the unit that runs "
                + "PostgreSQL. For memory, lower work_mem."),
        new("a connection limit is reached",
            "too many connections for (role|database)",
            "Raise it with ALTER ROLE or ALTER DATABASE … CONNECTION LIMIT; -1 is no limit. Each process of a Zabbix "
                + "server can need a connection.",
            IsReplicated: true),
        new("max_connections is exhausted",
            "too many clients already|remaining connection slots",
            "Check in pg_stat_activity who holds them. End those sessions, or raise max_connections."),
        new("a statement exceeds a limit",
            "temp_file_limit|stack depth limit|tuple decompression limit",
            $"Raise the setting that the error names. {Settings}"),

        // Class 58.
        new("a library is missing",
            "could not (access file|load library|find function)|must be preloaded|incompatible library",
            "Install the extension's package on each database server, in the version that pg_extension has. Check "
                + "shared_preload_libraries."),
        new("it cannot use its files",
            "could not .*: (Input/output error|Read-only file system|Permission denied|Operation not permitted)",
            "Check the storage, and the owner and the mode of that file. If that takes long, run "
                + "Invoke-PatroniSwitchover.")
        {
            OfSingleServer = "Check the storage, and the owner and the mode of that file.",
        },
        Damage,

        // Classes 28, 55 and 42.
        new("logins are turned off",
            "not permitted to log in|is not currently accepting connections",
            "When maintenance has finished, run ALTER ROLE … LOGIN, or ALTER DATABASE … ALLOW_CONNECTIONS true.",
            IsReplicated: true),
        new("a privilege is missing",
            "permission denied for|must be owner of|row-level security",
            "GRANT Zabbix's role the privileges on the object that the error names, or make it the owner again.",
            IsReplicated: true),
        new("a published table has no replica identity",
            "does not have a replica identity",
            "Remove the table from the publication, or set its REPLICA IDENTITY.",
            IsReplicated: true),

        // Classes 3D, 3F and 42.
        new("a database object is missing",
            "(relation|column|function|schema|database) [^:]* does not exist",
            "Check DBName and DBSchema. If the object was renamed, rename it back. If it was dropped, "
                + "Find-PgRecoveryTarget finds the time: see data-deleted.md.",
            IsReplicated: true),

        // Classes 23 and 22.
        new("a partition is missing",
            "no partition of relation",
            "Create the partition for the current time, and repair the job that creates partitions.",
            IsReplicated: true),
        new("a key is already in use",
            "duplicate key value",
            "Zabbix's next id may be behind the table, as after an import. Stop the Zabbix servers, delete that "
                + "table's row in the ids table, and start them. If the key has a sequence, advance it with setval.",
            IsReplicated: true),
        new("a row violates a constraint",
            "violates (check|not-null|foreign key|exclusion) constraint",
            "Drop the constraint if it is not in Zabbix's schema. If rows were deleted with SQL, see data-deleted.md.",
            IsReplicated: true),
        new("a value does not fit its column or sequence",
            "out of range|numeric field overflow|value too long|reached maximum value of sequence",
            "Compare the column or sequence with Zabbix's schema, and widen it with ALTER TABLE or ALTER SEQUENCE.",
            IsReplicated: true),

        // Classes 55, 57, 25 and 40.
        new("another session holds a lock",
            "due to lock timeout|could not obtain lock",
            "Find the holder in pg_locks. Let it finish, or end it with pg_terminate_backend."),
        new("a timeout ends its statements or sessions",
            "due to (statement|transaction|idle-in-transaction) timeout",
            $"Turn that timeout off for Zabbix's role. {Settings}"),
        new("transactions cannot be serialized",
            "could not serialize access",
            $"Set default_transaction_isolation to read committed for Zabbix's role. {Settings}"),
    ];

    /// <summary>The kind of a message; null if it is not in the list.</summary>
    public static RefusalKind? Of(string message) => Array.Find(s_all, kind => Regex.IsMatch(message, kind.Words));

    /// <summary>The remedy for a single server, where <see cref="Remedy"/> needs a cluster.</summary>
    private string? OfSingleServer { get; init; }

    public string RemedyIn(IServerLayout layout) => layout.Choose(Remedy, OfSingleServer ?? Remedy);
}
