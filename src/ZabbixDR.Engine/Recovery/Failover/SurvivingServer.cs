using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>A PostgreSQL server after the loss of a site.</summary>
/// <param name="Member">Its name in Patroni.</param>
internal sealed record SurvivingServer(INode Node, string Member)
{
    /// <summary>The servers that are left, the successor first.</summary>
    public static IReadOnlyList<SurvivingServer> Of(
        DeploymentSession deployment, DeploymentState state, IEnumerable<ServerReading> left, ServerReading next) =>
    [
        .. left.OrderByDescending(server => server == next)
            .Select(server => new SurvivingServer(deployment.Nodes.Get(server.Name), state.MemberName(server))),
    ];
}
