using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The services of the deployment that still work. New hosts join them.</summary>
/// <param name="Voters">The healthy members of etcd's cluster.</param>
/// <param name="Primary">The primary; null if the topology has no PostgreSQL.</param>
/// <param name="DatabaseSize">The size of all its databases, in bytes.</param>
/// <param name="IsSynchronous">Whether commits wait for a standby.</param>
/// <param name="Zabbix">What the Zabbix servers have reported last, the lost ones too.</param>
internal sealed record SurvivingServices(
    IReadOnlyList<EtcdEndpoint> Voters,
    PrimaryNode? Primary,
    long DatabaseSize,
    bool IsSynchronous,
    IReadOnlyList<ZabbixHaNode> Zabbix)
{
    /// <summary>Whether Patroni is paused. It then builds no replica.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Finds them.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdHasNoHealthyMember</c>, <c>NoPrimary</c>, <c>SeveralPrimaries</c>, and those of the services.
    /// </exception>
    public static async Task<SurvivingServices> FindAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var finding = FindVotersAsync(deployment, cancellation);
        if (deployment.Topology.Patroni is null || deployment.Topology.Postgres is null)
        {
            return new SurvivingServices(await finding.ConfigureAwait(false), null, 0, false, []);
        }

        var reading = deployment.Patroni.GetClusterAsync(cancellation);
        var primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var size = await deployment.Postgres.GetSizeAsync(primary.Node, cancellation).ConfigureAwait(false);
        var cluster = await reading.ConfigureAwait(false);
        var servers = deployment.Nodes.With(NodeRole.ZabbixServer).Count == 0
            ? []
            : (await ReadZabbixHaNodes.RunAsync(deployment, cancellation).ConfigureAwait(false)).Nodes;
        return new SurvivingServices(
            await finding.ConfigureAwait(false),
            primary,
            size,
            cluster.SynchronousMode is not (null or PatroniSynchronousMode.Off),
            servers)
        {
            IsPaused = cluster.Paused,
        };
    }

    // The package of etcd may have founded a cluster of its own on a new host.
    private static async Task<IReadOnlyList<EtcdEndpoint>> FindVotersAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        const string Looking = "Looking for a healthy etcd member, which the new ones join";
        var nodes = deployment.Nodes.With(NodeRole.Etcd);
        if (nodes.Count == 0)
        {
            return [];
        }

        var member = await deployment.Etcd.FindHealthyAsync(Looking, cancellation).ConfigureAwait(false);
        var endpoints = await Task.WhenAll(nodes.Select(node => deployment.Etcd.LookAsync(node.Name, cancellation)))
            .ConfigureAwait(false);
        var cluster = Array.Find(endpoints, endpoint => endpoint.Name == member)?.ClusterId;
        return
        [
            .. endpoints.Where(endpoint => QuorumRules.IsProvenBy(endpoint) && endpoint.IsLearner is not true)
                .Where(endpoint => endpoint.ClusterId == cluster),
        ];
    }
}
