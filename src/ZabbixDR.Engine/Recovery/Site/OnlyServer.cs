using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// A single server has no other to copy its data from. So other hosts are rebuilt around it only while it has the
/// database: Zabbix must not be joined to the empty instance of a new host.
/// </summary>
internal static class OnlyServer
{
    /// <exception cref="DrException"><c>DatabaseNotServing</c>.</exception>
    public static async Task RequireAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (!IsOf(deployment))
        {
            return;
        }

        var server = (await EmptyInstance.AddAsync(deployment, state, cancellation).ConfigureAwait(false)).Servers[0];
        if (server.IsEmpty || server.AcceptsWrites is not true)
        {
            throw DatabaseNotServing(server.Name, server.IsEmpty ? "has no database" : server.Postgres.Evidence);
        }
    }

    /// <exception cref="DrException"><c>NodeRequired</c>.</exception>
    public static void RequireSites(DeploymentSession deployment)
    {
        if (IsOf(deployment))
        {
            throw NodeRequired(deployment.Topology);
        }
    }

    private static bool IsOf(DeploymentSession deployment) => !deployment.Layout.HasSites;

    /// <error>Restore-DrSite needs -Node for a single server.</error>
    private static DrException NodeRequired(DrTopology topology) => DrException.Saying(
        DrErrorKind.InvalidInput, $"{topology.Name} is a single PostgreSQL server: name the lost host with -Node.");

    /// <error>Restore-DrSite needs the database of a single server, but it is not running or is lost.</error>
    private static DrException DatabaseNotServing(string node, string found) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Preparing to rebuild nodes on new hosts",
        $"PostgreSQL there {found}",
        "If the database host was lost, rebuild it from the backups with Restore-DrCluster. "
            + "Otherwise Get-DrScenario shows how to start PostgreSQL.");
}
