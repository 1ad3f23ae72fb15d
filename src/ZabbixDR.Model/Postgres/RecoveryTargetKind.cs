namespace ZabbixDR;

/// <summary>The kinds of recovery targets (PostgreSQL documentation, "Recovery Target").</summary>
public enum RecoveryTargetKind
{
    /// <summary>A time: the last commit up to it.</summary>
    Time,

    /// <summary>An LSN.</summary>
    Lsn,

    /// <summary>The commit of a transaction.</summary>
    Xid,

    /// <summary>A restore point from pg_create_restore_point().</summary>
    Name,

    /// <summary>The end of the backup, where the set first becomes consistent.</summary>
    Immediate,

    /// <summary>The end of the archived WAL.</summary>
    Latest,
}
