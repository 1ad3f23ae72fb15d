using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Observation;

/// <summary>A layout that works, but that ZabbixDR cannot recover. It must not pass for a service's failure.</summary>
/// <param name="Reason">The layout, as a clause.</param>
/// <param name="Remedy">What to do, in sentences.</param>
internal sealed record UnsupportedLayout(string Reason, string Remedy)
{
    public static UnsupportedLayout StandbyCluster { get; } = new(
        "this is a Patroni standby cluster, which follows another cluster and accepts no writes",
        "A standby cluster is not supported: describe the cluster that has the primary in the topology file. If that "
            + "cluster is lost and will stay powered off, remove standby_cluster with patronictl edit-config to "
            + "promote this one.");

    public static UnsupportedLayout OfSettings(string reason) => new(
        reason,
        "This layout is not supported. ZabbixDR recovers one Patroni cluster without Citus, with etcd3 as its DCS. "
            + "Use patronictl and pgbackrest for this one.");

    /// <summary>What concerns all servers; null if nothing is known.</summary>
    public static UnsupportedLayout? OfCluster(DeploymentState state) => state.Patroni is { IsStandbyCluster: true }
        ? StandbyCluster
        : state.Servers.Select(server => server.Settings.Value?.Unsupported).OfType<string>().Select(OfSettings)
            .FirstOrDefault();

    /// <summary>A server whose Patroni has another scope; null for any other.</summary>
    public static UnsupportedLayout? OfServer(ServerReading? server) =>
        server?.Patroni.Failure is { Id: PatroniClient.OtherScopeId } failure
            ? new($"{server} belongs to another Patroni cluster, and that layout is not supported", failure.Message)
            : null;
}
