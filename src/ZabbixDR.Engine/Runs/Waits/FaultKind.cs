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

    /// <summary>A program or a library is missing, or has the wrong version.</summary>
    Program,

    Configuration,

    /// <summary>The primary has removed WAL that a standby still needs.</summary>
    WalRemoved,

    /// <summary>A standby has WAL that is not in the primary's history.</summary>
    Diverged,

    DataDamaged,

    /// <summary>Another service cannot be reached. That is often only the effect of a fault elsewhere.</summary>
    Connection,

    Unknown,
}
