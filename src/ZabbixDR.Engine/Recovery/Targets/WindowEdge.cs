namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>The upper edge of a recovery window.</summary>
/// <param name="Time">The time of the last commit, or a bound for it.</param>
/// <param name="Lsn">The position of the last commit's record; null for a bound.</param>
/// <param name="WhyBound">Why the time is only a bound; null if it is exact.</param>
internal sealed record WindowEdge(DateTimeOffset Time, PgLsn? Lsn, string? WhyBound)
{
    public UnreadableSegment? Unreadable { get; init; }
}
