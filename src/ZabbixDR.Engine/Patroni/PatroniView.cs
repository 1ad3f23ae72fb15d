using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Patroni;

/// <summary>The answers of one node's Patroni.</summary>
/// <param name="Status">Its own status; null where it gave none.</param>
/// <param name="Cluster">The cluster as it read it from the DCS; null where it could not.</param>
/// <param name="Config">The dynamic configuration; null where it gave none.</param>
/// <param name="Failure">Why <paramref name="Status"/> is null.</param>
/// <param name="ClusterFailure">Why <paramref name="Cluster"/> is null.</param>
internal sealed record PatroniView(
    DrTopologyNode Node,
    PatroniStatusDocument? Status,
    PatroniClusterDocument? Cluster,
    PatroniConfigDocument? Config,
    DrException? Failure,
    DrException? ClusterFailure)
{
    /// <summary>When the answers came; null if that is not known.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The view of a node that answered nothing.</summary>
    public static PatroniView Failed(DrTopologyNode node, DrException? failure) =>
        new(node, null, null, null, failure, failure);
}
