namespace ZabbixDR;

/// <summary>The result of a test of a snapshot file.</summary>
public enum EtcdSnapshotStatus
{
    /// <summary>The checksum is correct, and every page of the database is undamaged.</summary>
    Valid,

    /// <summary>
    /// The pages of the database are undamaged, but the checksum at the end is missing: the file was copied from a data
    /// directory, or truncated.
    /// </summary>
    ChecksumMissing,

    /// <summary>The content does not match the checksum at the end.</summary>
    ChecksumMismatch,

    /// <summary>The file ends before the end of the database.</summary>
    Truncated,

    /// <summary>The file is not a bbolt database.</summary>
    NotASnapshot,

    /// <summary>The database is damaged. The reason shows where.</summary>
    Damaged,
}
