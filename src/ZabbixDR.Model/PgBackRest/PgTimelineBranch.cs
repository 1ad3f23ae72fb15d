namespace ZabbixDR;

/// <summary>How an archived timeline relates to the cluster.</summary>
public enum PgTimelineBranch
{
    /// <summary>The cluster is on this timeline. Recoveries follow it.</summary>
    Current,

    /// <summary>
    /// The cluster was on this timeline. A point-in-time recovery or a failover left it, and it has WAL after that
    /// point.
    /// </summary>
    Left,

    /// <summary>
    /// The timeline is not in the history of the cluster. Usually a copy of the database was restored elsewhere,
    /// promoted, and archived into the same stanza.
    /// </summary>
    Stray,

    /// <summary>The cluster did not answer, and it can be on more than one timeline of the archive.</summary>
    Unknown,

    /// <summary>
    /// The timeline belongs to an earlier database, for example from before a major upgrade. Its numbers and positions
    /// are unrelated to the cluster's.
    /// </summary>
    EarlierDatabase,
}
