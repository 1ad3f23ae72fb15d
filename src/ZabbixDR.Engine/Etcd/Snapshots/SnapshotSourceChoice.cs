namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>Chooses the best member for a snapshot.</summary>
internal static class SnapshotSourceChoice
{
    /// <summary>
    /// The healthy member with the highest revision; null where no member is healthy. Of several with the same
    /// revision, it is not the leader, which has the most work. A learner serves no snapshots.
    /// </summary>
    public static EtcdEndpoint? Best(IEnumerable<EtcdEndpoint> endpoints) => endpoints
        .Where(endpoint => endpoint.State == EtcdEndpointState.Healthy && endpoint.IsLearner is not true)
        .OrderByDescending(endpoint => endpoint.Revision)
        .ThenBy(endpoint => endpoint.IsLeader is true)
        .FirstOrDefault();
}
