using ZabbixDR.Engine.Checks.Trials;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>What one node found on Zabbix's way to the database.</summary>
/// <param name="Configured">The addresses in DBHost.</param>
/// <param name="Probes">The addresses that were asked without a login, with the reason if no database answered.</param>
internal sealed record DatabasePath(
    IReadOnlyList<DatabaseAddress> Configured, IReadOnlyList<(DatabaseAddress At, string? Silence)> Probes)
{
    public ZabbixLogins? Logins { get; init; }

    public DatabaseHosts? Hosts { get; init; }

    /// <summary>Why the login was not tried, although the configuration could be read.</summary>
    public string? LoginObstacle { get; init; }

    /// <summary>Whether the host has no program with which to try the login.</summary>
    public bool LacksClient { get; init; }

    /// <summary>Whether the login user may not read the configuration, which has the password.</summary>
    public bool IsForbidden { get; init; }
}

/// <summary>
/// Zabbix can log in to the database now, and could after a failover. Its open connections outlive a changed password,
/// and pg_hba.conf and the pooler differ from server to server.
/// </summary>
internal sealed class ZabbixDatabasePath : Check<NodeFact<DatabasePath>[]>
{
    private const string Expected = "a database answers";

    public override string Id => "zabbix.database-path";

    public override string Title => "Zabbix reaches the database, whichever server is the primary";

    public override string Tries => "From each Zabbix server, with its database settings and its unit's variables: "
        + "logs in and runs a query at DBHost, at PostgreSQL on each server, and at the primary's pooler. Connects to "
        + "every other pooler without logging in. Tries each pooler's own login to its server. Sends a request to each "
        + "site's database address. Checks that a list in DBHost follows the primary.";

    public override string? NotApplicable(DrTopology topology) => new ZabbixServers().NotApplicable(topology);

    public override StateParts Parts => NodeTrials.Parts;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<DatabasePath>[] facts, CheckThresholds limits)
    {
        var used = facts.Select(one => one.Fact.Value).OfType<DatabasePath>()
            .SelectMany(path => path.Configured.Concat(path.Probes.Select(probe => probe.At))).Select(at => at.Port);
        var listeners = state.Servers.Where(server => server.Listeners.Value is not null)
            .ToDictionary(server => server.Name, server => server.Listeners.Value!);
        return
        [
            .. facts.SelectMany(one => one.Evaluate(path => EvaluatePath(state, one.Node!, path))),
            .. state.Servers.Select(server => server.Listeners.Unknown).OfType<DrException>()
                .Select(failure => Verdict.Unknown(failure, Expected)),
            .. EvaluatePoolers(state.Topology.Postgres!.Port, state.Topology.Pooler, [.. used], listeners),
        ];
    }

    /// <summary>
    /// Compares the servers' ports. A port of Zabbix that no server has is the load balancer's own: it may lead to
    /// PostgreSQL or to the pooler.
    /// </summary>
    internal static IEnumerable<DrCheck> EvaluatePoolers(
        int postgres,
        PoolerSettings? pooler,
        IReadOnlyCollection<int> used,
        IReadOnlyDictionary<string, IReadOnlyList<(int Port, bool IsPublic)>> servers)
    {
        var open = servers.Values.SelectMany(ports => ports).ToList();
        var usual = pooler ?? new PoolerSettings();
        var ports = used.Union([usual.Port])
            .Where(port => port != postgres && (port == pooler?.Port || open.Exists(one => one.Port == port)));
        return ports.SelectMany(port => servers.Select(server => EvaluatePort(server.Key, server.Value, port)));

        DrCheck EvaluatePort(string node, IReadOnlyList<(int, bool)> own, int port)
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

    protected override Task<NodeFact<DatabasePath>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var nodes = context.Deployment.Nodes;
        var clients = nodes.With(NodeRole.ZabbixServer);
        var standIns = state.Topology.Sites
            .Where(site => site.Database is not null && clients.All(client => client.Definition.Site != site.Name))
            .SelectMany(site => nodes.With(NodeRole.Postgres).Where(one => one.Definition.Site == site.Name).Take(1));
        return NodeTrials.OnEachAsync(
            state,
            clients.Concat(standIns),
            "Zabbix's connection path to the database",
            node => FromAsync(context.Deployment, state, node, cancellation));
    }

    private static IEnumerable<DrCheck> EvaluatePath(DeploymentState state, string node, DatabasePath path)
    {
        foreach (var (at, silence) in path.Probes)
        {
            var probe = silence is null ? Verdict.Pass(node, Expected, $"{at} answers") : Verdict.Fail(
                node,
                Expected,
                $"{at} does not answer",
                $"{at} reaches no database: {silence}",
                "Check the server or load balancer at this address, its health check of /primary, and the pooler.");
            var isUsed = path.Configured.Contains(at);
            yield return probe with { Verifies = isUsed ? new(CapabilityKind.ZabbixLogin) : null };
        }

        foreach (var result in path.Logins?.Evaluate(node) ?? [])
        {
            yield return result;
        }

        if (path.IsForbidden)
        {
            yield return Verdict.Skipped(node, "the login user cannot read Zabbix's database login");
        }

        if (path.LacksClient)
        {
            yield return Verdict.Unknown(
                node,
                "Zabbix's database login was not tried: the host has neither psql nor python3 with libpq",
                $"Install PostgreSQL's client or python3 on {node}.");
        }

        if (path.LoginObstacle is { } obstacle)
        {
            yield return Unexamined.ByDesign(node, $"Zabbix's database login was not tried: {obstacle}");
        }

        var hasMetStandby = path.Logins?.Own.Any(login => login.IsReadOnly) is true;
        foreach (var result in path.Hosts?.Evaluate(state, node, hasMetStandby) ?? [])
        {
            yield return result;
        }
    }

    private static async Task<DatabasePath> FromAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken cancellation)
    {
        var path = new DatabasePath([], []);
        if (node.Definition.Roles.Contains(NodeRole.ZabbixServer))
        {
            path = await LogInAsync(deployment, state, node, cancellation).ConfigureAwait(false);
        }

        // A login says more than a probe.
        var ofSite = state.Topology.Sites.First(site => site.Name == node.Definition.Site).Database;
        var addresses = path.Configured.Union(ofSite is null ? [] : [ofSite])
            .Except(path.Logins is null ? [] : path.Configured);
        var probes = addresses.Select(
            async at => (at, await DatabaseProbe.WhySilentAsync(node, at, cancellation).ConfigureAwait(false)));
        return path with { Probes = await Task.WhenAll(probes).ConfigureAwait(false) };
    }

    private static async Task<DatabasePath> LogInAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken cancellation)
    {
        var path = new DatabasePath([], []);
        try
        {
            var zabbix = await new SettingsReader(state.Topology, node, cancellation).ZabbixAsync()
                .ConfigureAwait(false);
            var hosts = await DatabaseHosts.ReadAsync(deployment, state, node, zabbix, cancellation)
                .ConfigureAwait(false);
            path = path with { Configured = zabbix.Databases, Hosts = hosts };
            if (zabbix.UsesVault)
            {
                return path with { LoginObstacle = "its password is in a vault (VaultDBPath)" };
            }

            var logins = await new ZabbixLoginTrials(deployment, state, node, hosts, cancellation).RunAsync()
                .ConfigureAwait(false);
            return path with { Logins = logins };
        }
        catch (DrException failure) when (SettingsReader.IsForbidden(state.Topology, failure))
        {
            return path with { IsForbidden = true };
        }
        catch (DrException failure) when (NodeErrors.IsProgramMissing(failure))
        {
            return path with { LacksClient = true };
        }
    }
}
