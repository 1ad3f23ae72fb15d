using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// The database that new hosts join: its primary, the size of all its databases in bytes, and what the Zabbix servers
/// have reported last, the lost ones too.
/// </summary>
internal sealed record ServingDatabase(PrimaryNode Primary, long Size, IReadOnlyList<ZabbixHaNode> Zabbix)
{
    public static async Task<ServingDatabase> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var primary = FindPrimary.In(deployment, state);
        var size = await deployment.Postgres.GetSizeAsync(primary.Node, cancellation).ConfigureAwait(false);
        var zabbix = deployment.Nodes.With(NodeRole.ZabbixServer).Count == 0
            ? []
            : await ReadZabbixHaNodes.ReadAsync(deployment, primary.Node, cancellation).ConfigureAwait(false);
        return new ServingDatabase(primary, size, zabbix);
    }
}
