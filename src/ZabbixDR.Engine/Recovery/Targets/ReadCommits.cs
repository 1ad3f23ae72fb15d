using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Reads the commits and aborts that begin in a segment of a repository.</summary>
internal delegate Task<IReadOnlyList<WalCommit>> ReadCommits(int repository, SegmentToSearch segment);
