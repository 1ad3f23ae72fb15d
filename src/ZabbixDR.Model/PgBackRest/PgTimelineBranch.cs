namespace ZabbixDR;

/// <summary>How an archived timeline relates to the database.</summary>
public enum PgTimelineBranch
{
    /// <summary>The database is on this timeline. Recoveries follow it.</summary>
    Current,

    /// <summary>
    /// The database was on this timeline until a point-in-time recovery or a cluster's failover. The timeline has WAL
    /// after that point.
    /// </summary>
    Left,

    /// <summary>
    /// The timeline is not in the history of the database. Usually a copy of it was restored elsewhere,
    /// promoted, and archived into the same stanza.
    /// </summary>
    Stray,

    /// <summary>The database did not answer, and it can be on more than one timeline of the archive.</summary>
    Unknown,

    /// <summary>
    /// The timeline belongs to an earlier database, for example from before a major upgrade. Its numbers and positions
    /// are unrelated to those of the current database.
    /// </summary>
    EarlierDatabase,
}
