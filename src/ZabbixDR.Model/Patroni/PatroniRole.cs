namespace ZabbixDR;

/// <summary>The role of a member in a Patroni cluster.</summary>
public enum PatroniRole
{
    /// <summary>
    /// Not known: the member is not in the cluster's list, or it has a role that this version does not know.
    /// </summary>
    Unknown,

    /// <summary>
    /// The member has the leader lock. This does not guarantee that it is a primary that accepts writes.
    /// </summary>
    Leader,

    /// <summary>
    /// The member reports that it is a primary. It does not have the leader lock, or this is not known.
    /// </summary>
    Primary,

    /// <summary>The leader of a standby cluster, which follows another cluster.</summary>
    StandbyLeader,

    /// <summary>A synchronous standby. It can be promoted without losing data.</summary>
    SyncStandby,

    /// <summary>A member of a quorum of synchronous standbys (Patroni 4).</summary>
    QuorumStandby,

    /// <summary>An asynchronous standby.</summary>
    Replica,

    /// <summary>A former primary that has just been demoted.</summary>
    Demoted,

    /// <summary>The member has no database yet.</summary>
    Uninitialized,
}
