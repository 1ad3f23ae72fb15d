using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>The answers of PostgreSQL on one node, which also holds Zabbix's table of servers.</summary>
/// <param name="Node">The node.</param>
/// <param name="Archiver">The state of its archiver; null if PostgreSQL did not answer.</param>
/// <param name="Failure">Why it did not answer.</param>
/// <param name="Zabbix">Zabbix's servers, as this copy of the database has them; empty if it cannot be read.</param>
internal sealed record ServerReading(
    INode Node, PgArchiver? Archiver, DrException? Failure, IReadOnlyList<ZabbixHaNode> Zabbix)
{
    /// <summary>Whether it accepts writes; null if that is not known.</summary>
    public bool? AcceptsWrites => Failure?.Id is PostgresErrors.NotRunningId or PostgresErrors.NotAcceptingId
        ? false
        : !Archiver?.IsInRecovery;

    /// <summary>Zabbix's proxies, from the same copy.</summary>
    public IReadOnlyList<ZabbixProxy> Proxies { get; private init; } = [];

    /// <summary>Why Zabbix's servers are unknown; null if they were read.</summary>
    public DrException? ZabbixFailure { get; private init; }

    /// <summary>Why the proxies are unknown although the servers were read; otherwise null.</summary>
    public DrException? ProxiesFailure { get; private init; }

    public static async Task<ServerReading> ReadAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        var postgres = deployment.Postgres;
        var archiving = deadline.AskAsync(
            node.Name, "Asking PostgreSQL", stop => postgres.GetArchiverAsync(node, stop));
        var (zabbix, unread) = await deadline.AskAsync(
            node.Name, "Reading Zabbix's servers", stop => ReadZabbixAsync(postgres, node, deadline, stop))
            .ConfigureAwait(false);
        var (archiver, failure) = await archiving.ConfigureAwait(false);
        return new ServerReading(node, archiver, failure, zabbix?.Nodes ?? [])
        {
            Proxies = zabbix?.Proxies ?? [],
            ZabbixFailure = unread,
            ProxiesFailure = zabbix?.ProxiesFailure,
        };
    }

    private static async Task<ZabbixReading> ReadZabbixAsync(
        PostgresClient postgres, INode node, Deadline deadline, CancellationToken cancellation)
    {
        var session = await postgres.OpenAsync(node, null, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            var nodes = await ZabbixDatabase.ReadHaNodesAsync(session, node.Name, cancellation).ConfigureAwait(false);

            // If these are late, the nodes still count.
            var (proxies, failure) = await deadline.AskAsync(
                node.Name, "Reading Zabbix's proxies", stop => ZabbixDatabase.ReadProxiesAsync(session, stop))
                .ConfigureAwait(false);
            return new ZabbixReading(nodes, proxies, failure);
        }
    }

    private sealed record ZabbixReading(
        IReadOnlyList<ZabbixHaNode> Nodes, IReadOnlyList<ZabbixProxy>? Proxies, DrException? ProxiesFailure);
}
