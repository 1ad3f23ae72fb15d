namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// Files to treat as missing, or as present, regardless of the listing. This shows what one damage alone costs.
/// </summary>
internal sealed record HypotheticalDamage
{
    /// <summary>WAL segments to treat as missing.</summary>
    public IReadOnlySet<WalSegment> Segments { get; init; } = new HashSet<WalSegment>();

    /// <summary>Missing WAL segments to treat as present.</summary>
    public IReadOnlySet<WalSegment> Restored { get; init; } = new HashSet<WalSegment>();

    /// <summary>Backup sets to treat as missing.</summary>
    public IReadOnlySet<string> Sets { get; init; } = new HashSet<string>();
}
