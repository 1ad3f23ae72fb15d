namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>A transaction to undo.</summary>
/// <param name="Xid">Its number.</param>
/// <param name="Timeline">Its timeline; null for the cluster's current one.</param>
/// <param name="Found">What a search has found of it; null if only its number is known.</param>
public sealed record ChangeTarget(uint Xid, int? Timeline, PgWalTransaction? Found)
{
    /// <summary>The position of its commit; null if the WAL must be searched.</summary>
    public PgLsn? Commit { get; init; } = Found?.Lsn;

    /// <summary>Its time, roughly; null if unknown.</summary>
    internal DateTimeOffset? Time { get; init; } = Found?.Time;
}
