namespace ZabbixDR.Engine.Cluster;

/// <summary>A server's timeline and position when it was asked.</summary>
/// <param name="Timeline">The timeline that it was on.</param>
/// <param name="Lsn">The end of the WAL that it has of that timeline, as far as it reports it.</param>
internal sealed record ServerTimeline(string Node, int Timeline, PgLsn Lsn)
{
    /// <summary>
    /// Its control file; null if it was not read. A running standby may report a position of a later timeline.
    /// </summary>
    public ControlFile? Control { get; init; }
}
