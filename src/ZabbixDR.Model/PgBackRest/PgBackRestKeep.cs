namespace ZabbixDR;

/// <summary>Why a backup set is kept beyond the retention period. A set can have several reasons.</summary>
[Flags]
public enum PgBackRestKeep
{
    /// <summary>The set expires according to the retention policy.</summary>
    None = 0,

    /// <summary>Protect-PgBackRestBackup or Invoke-PgBackRestBackup -Keep has marked it.</summary>
    Protected = 1,

    /// <summary>It is the first full backup of its week.</summary>
    Weekly = 2,

    /// <summary>It is the first full backup of its month.</summary>
    Monthly = 4,

    /// <summary>It is the first full backup of its year.</summary>
    Yearly = 8,

    /// <summary>A protected differential or incremental backup depends on it.</summary>
    Dependency = 16,

    /// <summary>Its mark cannot be read. No backup of its repository expires until that is corrected.</summary>
    UnreadableMark = 32,
}
