using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// Zabbix's own way to the database works now, and would work after a failover: each address that it uses leads to a
/// database, and a pooler listens on every server that can become the primary.
/// </summary>
internal sealed class ZabbixDatabasePath : ICheck
{
    private const string Expected = "a database answers";

    public string Id => "zabbix.database-path";

    public string Title => "Zabbix reaches the database, whichever server is the primary";

    public string? NotApplicable(DrTopology topology) => new ZabbixServers().NotApplicable(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        var clients = context.Deployment.Nodes.With(NodeRole.ZabbixServer);
        var askers = clients.Concat(topology.Sites
            .Where(site => site.Database is not null && clients.All(client => client.Definition.Site != site.Name))
            .SelectMany(site => context.Servers.Where(server => server.Definition.Site == site.Name).Take(1)));
        var (results, used) = (new List<DrCheck>(), new HashSet<int>());
        var outcomes = askers.ForEachAsync(
            (node, stop) => FromAsync(context, node, stop), NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            results.AddRange(outcome.Value.Results ?? [Verdict.Unknown(outcome.Failure!, Expected)]);
            used.UnionWith(outcome.Value.Ports ?? []);
        }

        var servers = new Dictionary<string, IReadOnlyList<(int, bool)>>(StringComparer.Ordinal);
        var listeners = context.Servers.ForEachAsync(
            DatabaseProbe.ListenersAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in listeners.ConfigureAwait(false))
        {
            if (outcome.Value is { } ports)
            {
                servers[outcome.Node.Name] = ports;
            }
            else
            {
                results.Add(Verdict.Unknown(outcome.Failure!, Expected));
            }
        }

        return [.. results, .. JudgePoolers(topology.Postgres!.Port, topology.Pooler, used, servers)];
    }

    /// <summary>
    /// Compares the servers' ports. A port of Zabbix that no server has is the load balancer's own: it may lead to
    /// PostgreSQL or to the pooler.
    /// </summary>
    /// <param name="postgres">PostgreSQL's port.</param>
    /// <param name="pooler">The pooler in the topology.</param>
    /// <param name="used">The ports that Zabbix connects to.</param>
    /// <param name="servers">The ports of each PostgreSQL node.</param>
    internal static IEnumerable<DrCheck> JudgePoolers(
        int postgres,
        PoolerSettings? pooler,
        IReadOnlyCollection<int> used,
        IReadOnlyDictionary<string, IReadOnlyList<(int Port, bool IsPublic)>> servers)
    {
        var open = servers.Values.SelectMany(ports => ports).ToList();
        var usual = pooler ?? new PoolerSettings();
        var ports = used.Union([usual.Port])
            .Where(port => port != postgres && (port == pooler?.Port || open.Exists(one => one.Port == port)));
        return ports.SelectMany(port => servers.Select(server => Judge(server.Key, server.Value, port)));

        DrCheck Judge(string node, IReadOnlyList<(int, bool)> own, int port)
        {
            var expected = $"listens on port {port}";
            if (own.Contains((port, open.Contains((port, true)))))
            {
                return Verdict.Pass(node, expected, expected);
            }

            var isUsed = used.Contains(port);
            var finding = isUsed
                ? $"Zabbix's DBPort is {port}, not PostgreSQL's {postgres}, and nothing listens there on {node}: "
                    + "Zabbix has no database while this server is the primary"
                : $"no pooler listens on port {port} of {node}: a load balancer that routes there finds no database";
            var remedy = "Restore the pooler's files there (Restore-DrConfiguration), check its listen_addr, and run: "
                + $"systemctl enable --now {usual.Unit}";
            var fault = Verdict.Fail(node, expected, "nothing listens", finding, remedy);
            return isUsed ? fault : fault with { Status = CheckStatus.Warn };
        }
    }

    private static async Task<(List<DrCheck>? Results, IEnumerable<int>? Ports)> FromAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var topology = context.Deployment.Topology;
        var own = await ConfiguredAsync(topology, node, cancellation).ConfigureAwait(false);
        var ofSite = topology.Sites.First(site => site.Name == node.Definition.Site).Database;
        var addresses = own.Union(ofSite is null ? [] : [ofSite]).ToList();
        var results = (await Task.WhenAll(addresses.Select(at => ProbeAsync(context, node, at, cancellation)))
            .ConfigureAwait(false)).ToList();
        if (results.Count == 0)
        {
            results.Add(Verdict.Skipped(
                node.Name, "no TCP address can be read from DBHost, and the topology file has none for this site"));
        }

        if (own is [var only] && context.Servers.Count > 1
            && context.Servers.FirstOrDefault(one => one.Definition.Address == only.Address) is { } server
            && only.Port == topology.Postgres!.Port)
        {
            results.Add(Verdict.Warn(
                node.Name,
                "an address that follows the primary",
                $"{only}",
                $"DBHost names only {server.Name}: this Zabbix server cannot write while another node is the primary",
                "Set DBHost to a virtual address that routes to the primary."));
        }

        return (results, addresses.Select(address => address.Port));
    }

    private static async Task<IReadOnlyList<DatabaseAddress>> ConfiguredAsync(
        DrTopology topology, INode node, CancellationToken cancellation)
    {
        if (!node.Definition.Roles.Contains(NodeRole.ZabbixServer))
        {
            return [];
        }

        var paths = new NodePaths(topology, await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false));
        try
        {
            var file = await ZabbixServerFile.ReadAsync(node, paths.ZabbixServerConfigFile, cancellation)
                .ConfigureAwait(false);
            return file?.Databases ?? [];
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Permission)
        {
            // The file has the database's password, so a user who only observes may not read it.
            return [];
        }
    }

    private static async Task<DrCheck> ProbeAsync(
        CheckContext context, INode node, DatabaseAddress at, CancellationToken cancellation)
    {
        string? reason;
        try
        {
            reason = await DatabaseProbe.WhySilentAsync(node, at, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Id == "ProgramMissing")
        {
            // The relay needs python3, which only Patroni's nodes are sure to have.
            var other = context.Servers.MinBy(server => server.Definition.Site != node.Definition.Site) ?? node;
            return await DatabaseProbe.WhySilentAsync(other, at, cancellation).ConfigureAwait(false) is null
                ? Verdict.Pass(node.Name, Expected, $"{at} answers {other.Name}")
                : Verdict.Unknown(failure, Expected);
        }

        return reason is null ? Verdict.Pass(node.Name, Expected, $"{at} answers") : Verdict.Fail(
            node.Name,
            Expected,
            $"{at} does not answer",
            $"{at} reaches no database: {reason}",
            "Check the server or load balancer at this address, its health check of /primary, and the pooler.");
    }
}
