using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>A recovery window with the data that it was computed from.</summary>
/// <param name="Archive">The archive that contains its WAL.</param>
/// <param name="Span">Its backup sets and WAL segments.</param>
internal sealed record WindowSpan(PgRecoveryWindow Window, WalArchive Archive, RecoverySpan Span)
{
    public SegmentToSearch Segment(long number) => SegmentToSearch.On(Archive, Span, number);
}
