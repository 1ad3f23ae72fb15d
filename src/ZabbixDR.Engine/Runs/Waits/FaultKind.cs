namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>
/// The cause that an error names. One fault can produce errors of several kinds: without pg_controldata, Patroni also
/// calls the data invalid. So the kinds are in order of precedence, and those that need a rebuild come last.
/// </summary>
internal enum FaultKind
{
    DiskFull,
    Certificate,
    LoginRefused,

    /// <summary>pgBackRest cannot decrypt its repository.</summary>
    Passphrase,

    /// <summary>A program or a library is missing, or has the wrong version.</summary>
    Program,

    /// <summary>Zabbix upgrades its database, or the two do not fit: see <see cref="ServiceError.Start"/>.</summary>
    ZabbixStart,

    /// <summary>A path has the wrong owner or mode, or its file system is read-only.</summary>
    FileAccess,

    PortInUse,

    /// <summary>A crash has left a lock file that PostgreSQL cannot parse, and so does not replace.</summary>
    LockFile,

    Configuration,

    /// <summary>Connections, open files or a cache are used up.</summary>
    LimitReached,

    /// <summary>Zabbix reaches only servers or poolers that accept no writes.</summary>
    ReadOnly,

    /// <summary>The primary has removed WAL that a standby still needs.</summary>
    WalRemoved,

    /// <summary>A standby has WAL that is not in the primary's history.</summary>
    Diverged,

    DataDamaged,

    /// <summary>Another service cannot be reached. That is often only the effect of a fault elsewhere.</summary>
    Connection,

    Unknown,
}
