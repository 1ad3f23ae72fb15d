using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>Which Zabbix servers run, on which nodes, and whether their way leads to a primary.</summary>
internal sealed class ZabbixRules(DeploymentState state)
{
    // A server reports every 5 s.
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(15);

    /// <summary>The copy of the database with the newest reports; null if none can be read.</summary>
    public ServerReading? Source => state.Servers.Where(server => server.HaNodes.Value is not null)
        .OrderByDescending(server => server == state.Primary)
        .ThenByDescending(server => server.HaNodes.Value!.Max(node => (DateTimeOffset?)node.LastAccess))
        .FirstOrDefault();

    /// <summary>The servers as they have reported.</summary>
    public IReadOnlyList<ZabbixHaNode> Reports => Source?.HaNodes.Value ?? [];

    /// <summary>The active server; null if none reports.</summary>
    public ZabbixHaNode? Active => Reports.FirstOrDefault(one => one.Status == ZabbixHaStatus.Active && !IsDown(one));

    /// <summary>ha_failover_delay, or its default.</summary>
    public TimeSpan FailoverDelay =>
        Reports.Select(one => one.FailoverDelay).FirstOrDefault() ?? TimeSpan.FromMinutes(1);

    /// <summary>Whether a server may reach the database through the pooler.</summary>
    public bool UsesPooler => state.Readings.Zabbix.Any(
        one => AddressesOf(one) is not { } own || own.Any(at => at.Port != state.Topology.Postgres?.Port));

    /// <summary>
    /// The nodes whose server does not report. Without its configuration, a server is not recognized by its name: so
    /// there are none if enough others report.
    /// </summary>
    public IReadOnlyList<ZabbixReading> Unreported
    {
        get
        {
            var running = Reports.Where(report => !IsDown(report)).Select(NodeOf).ToList();
            var missing = state.Readings.Zabbix.Where(one => !running.Contains(one.Name)).ToList();
            return missing.Count > running.Count(node => node is null) ? missing : [];
        }
    }

    /// <summary>The folders in which the server on a node writes, as far as they are known.</summary>
    public IReadOnlyList<string> FoldersOf(string node) =>
        state.Readings.Zabbix.FirstOrDefault(one => one.Name == node)?.Settings.Value?.Folders ?? [];

    /// <summary>True for a server that was stopped, or does not report any more.</summary>
    public static bool IsDown(ZabbixHaNode server) =>
        server.Status is ZabbixHaStatus.Stopped or ZabbixHaStatus.Unavailable || server.Age.Duration() > s_silence;

    /// <summary>
    /// The age of a report; null if it is dated in the future. A standby compares the primary's time with its own, and
    /// nobody can ask a lost primary for its clock. So the standby's clock and this machine's both count, and the
    /// smaller age wins: a primary that still writes must not look silent.
    /// </summary>
    public TimeSpan? AgeOf(ZabbixHaNode report)
    {
        var skew = Source == state.Primary ? null : Source?.Facts.Value?.Skew;
        return new[] { report.Age, report.Age - skew }.Where(age => age > -s_silence).Min(age => age?.Duration());
    }

    /// <summary>The database server on the host of an address; null if it is not known to be one.</summary>
    public static ServerReading? ServerAt(DeploymentState state, DatabaseAddress at) => state.Servers.FirstOrDefault(
        one => state.Node(one.Name).IsCalled(at.Address) || state.MemberOf(one)?.Host == at.Address);

    /// <summary>The report of the server on a node; null if none is known to be its own.</summary>
    public ZabbixHaNode? ReportOf(string node) =>
        Reports.Where(report => NodeOf(report) == node).MinBy(report => report.Age.Duration());

    /// <summary>The node on which a server runs; null if that is not known.</summary>
    public string? NodeOf(ZabbixHaNode report)
    {
        var servers = state.Readings.Zabbix;
        if (servers.Where(one => one.Settings.Value?.HaName == report.Name).ToList() is [var named])
        {
            return named.Name;
        }

        var isAlone = report.Name.Length == 0 && servers.Count == 1;
        return servers.FirstOrDefault(one => isAlone
            || report.RunsOn(one.Name, one.Node.Address) || state.Node(one.Name).IsCalled(report.Address))?.Name;
    }

    /// <summary>Whether a node has its package's configuration, or none, in place of the deployment's.</summary>
    public bool IsUnconfigured(string node) =>
        state.Readings.Zabbix.FirstOrDefault(one => one.Name == node)?.Settings.Value is { } settings
        && (settings.HaName is null || (settings.HaName == "" && state.Readings.Zabbix.Count > 1))
        && (ReportOf(node) is not { } report || IsDown(report));

    /// <summary>Whether a server's DBHost leads to a primary. A load balancer is taken to follow.</summary>
    /// <param name="server">The Zabbix server.</param>
    /// <param name="primary">The primary after the loss.</param>
    /// <param name="isLeft">Whether a node is left.</param>
    /// <param name="takesFirst">Whether it takes the first host of a list that answers, also a standby.</param>
    /// <returns>Whether it does, or null if that is not known; and why not, as a clause.</returns>
    public (bool? Leads, string Why) PathOf(
        ZabbixReading server, ServerReading primary, Func<string, bool> isLeft, bool takesFirst)
    {
        if (AddressesOf(server) is not { } addresses)
        {
            var unread = server.Settings.Unknown?.Finding ?? $"the topology has no sites.{server.Node.Site}.database";
            return (null, $"DBHost of {server.Name} cannot be read ({unread})");
        }

        var first = addresses.FirstOrDefault(
            at => ServerAt(at) is not { } host || (isLeft(host.Name) && state.Answers(host.Name)));
        if (takesFirst && first is not null && ServerAt(first) != primary)
        {
            return (false, $"{server.Name} uses the first host in DBHost that answers, which is {first.Address}");
        }

        var ways = addresses.Select(at => Follow(at, primary, isLeft)).DefaultIfEmpty((true, ""));
        return ways.MinBy(way => way.Item1 switch { true => 0, null => 1, false => 2 });
    }

    /// <summary>Whether a server's DBHost names PostgreSQL or its pooler, so that it needs no load balancer.</summary>
    public bool ConnectsDirectly(ZabbixReading server) => (AddressesOf(server) ?? []).Any(
        at => ServerAt(at) is not null
            && (at.Port == state.Topology.Postgres!.Port || at.Port == state.Topology.Pooler?.Port));

    private IReadOnlyList<DatabaseAddress>? AddressesOf(ZabbixReading server) => server.Settings switch
    {
        { Value: { HaName: not null } settings } => settings.Databases,
        { Unknown: null } when SiteOf(server).Database is { } at => [at],
        _ => null,
    };

    private ServerReading? ServerAt(DatabaseAddress at) => ServerAt(state, at);

    private DrSite SiteOf(ZabbixReading server) => state.Topology.Sites.First(site => site.Name == server.Node.Site);

    private (bool?, string) Follow(DatabaseAddress at, ServerReading primary, Func<string, bool> isLeft)
    {
        var host = ServerAt(at);
        var isOfServer = at.Port == state.Topology.Postgres!.Port || at.Port == state.Topology.Pooler?.Port;
        if (host is not null && (!isLeft(host.Name) || (isOfServer && host != primary)))
        {
            return (false, $"DBHost points to {host} only");
        }

        var sites = state.Topology.Sites.Where(site => site.Database?.Address == at.Address).ToList();
        if (sites is [var site] && !state.Nodes.Any(node => node.Site == site.Name && isLeft(node.Name)))
        {
            return (false, $"DBHost is the address of site {site.Name}");
        }

        // A port that no server has is the load balancer's own.
        var isPooled = at.Port != state.Topology.Postgres.Port
            && (isOfServer || state.Servers.Any(server => Listens(server, at.Port) is not false));
        return isPooled && Listens(host ?? primary, at.Port) is var listens and not true
            ? (listens, $"no pooler is known to listen on port {at.Port} of {host ?? primary}")
            : (true, "");
    }

    private static bool? Listens(ServerReading server, int port) =>
        server.Listeners.Value?.Any(one => one.Port == port);
}
