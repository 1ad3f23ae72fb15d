namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>The space that the restore and the recovery of a backup set need.</summary>
internal static class RecoverySpace
{
    /// <summary>The least space for prefetched WAL. fetch-wal.sh takes more only while much more is free.</summary>
    public const long Prefetched = 64L << 20;

    // The recovery also stores the WAL that it replays, and the pages that the WAL adds.
    private const int MarginPercent = 10;

    /// <summary>The space in bytes.</summary>
    public static long Of(PgBackRestBackup set) =>
        set.DatabaseSize + (set.DatabaseSize / 100 * MarginPercent) + Prefetched;
}
