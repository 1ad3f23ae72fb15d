using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Files;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>What the undo of a point-in-time recovery reads beside the journal.</summary>
/// <param name="Old">Where the old data is.</param>
/// <param name="Timeline">The old data's timeline; 0 if it was not compared with the archive.</param>
/// <param name="Newer">The archived timelines above it.</param>
internal sealed record UndoFacts(OldData Old, int Timeline, IReadOnlyList<NewerTimeline> Newer)
{
    /// <summary>Why a repository did not answer; null if all did.</summary>
    public string? Unread { get; init; }

    /// <summary>Patroni's keys in etcd; null if they were not read.</summary>
    public DcsKeys? Keys { get; init; }
}
