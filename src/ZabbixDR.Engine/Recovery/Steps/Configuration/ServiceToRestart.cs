using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>A service that reads restored files only at its start.</summary>
/// <param name="Kind">What its restart needs.</param>
internal sealed partial record ServiceToRestart(string Unit, ServiceKind Kind)
{
    private const string Zabbix = "/etc/zabbix/";

    /// <summary>Whether it is stopped, although it starts with the host.</summary>
    public bool IsStopped { get; init; }

    /// <summary>Whether its restart can keep this machine from connecting to the node.</summary>
    public bool CanLockOut => AuxiliaryService.IsFirewall(Unit) || Unit is "ssh.service" or "sshd.service";

    // Debian has the version in the name: php8.4-fpm.service.
    private const string Php = "php*fpm.service";

    // Services beside the database and Zabbix, by the beginning of their files' paths. Apache may run PHP itself.
    private static readonly (string Path, string Unit)[] s_others =
    [
        ("/etc/apache2/", "apache2.service"),
        ("/etc/bind/", "named.service"),
        ("/etc/chrony", "chronyd.service"),
        ("/etc/exim/", "exim.service"),
        ("/etc/exim4/", "exim4.service"),
        ("/etc/firewalld/", "firewalld.service"),
        ("/etc/haproxy/", "haproxy.service"),
        ("/etc/httpd/", "httpd.service"),
        ("/etc/keepalived/", "keepalived.service"),
        ("/etc/named", "named.service"),
        ("/etc/nftables", "nftables.service"),
        ("/etc/nginx/", "nginx.service"),
        ("/etc/pgbouncer/", "pgbouncer.service"),
        ("/etc/postfix/", "postfix.service"),
        ("/etc/snmp/snmpd", "snmpd.service"),
        ("/etc/snmp/snmptrapd", "snmptrapd.service"),
        ("/etc/ssh/sshd_config", "ssh.service"),
        ("/etc/ssh/sshd_config", "sshd.service"),
        ("/etc/sysconfig/nftables", "nftables.service"),
        ("/etc/php", Php),
        ("/etc/php/", "apache2.service"),
        ($"{Zabbix}apache", "apache2.service"),
        ($"{Zabbix}nginx", "nginx.service"),
        ($"{Zabbix}php-fpm", Php),
        ($"{Zabbix}web/", Php),
        ($"{Zabbix}zabbix.conf.php", Php),
    ];

    /// <summary>Lists the services on a node that use the paths, and run now or start with the host.</summary>
    /// <param name="paths">The restored paths.</param>
    public static async Task<IReadOnlyList<ServiceToRestart>> FindAsync(
        DeploymentSession deployment, INode node, IReadOnlyList<string> paths, CancellationToken cancellation)
    {
        var names = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var units = Of(node.Definition, deployment.Topology, names.Layout, paths);
        if (units.Count == 0)
        {
            return [];
        }

        var shown = await UnitProperties.ReadAsync(node, units, "Id,ActiveState,UnitFileState", cancellation)
            .ConfigureAwait(false);
        return
        [
            .. InUse(shown)
                .Select(unit => new ServiceToRestart(unit.Name, KindOf(unit.Name)) { IsStopped = !unit.IsRunning }),
        ];

        ServiceKind KindOf(string unit)
        {
            if (unit == names.EtcdUnit)
            {
                return ServiceKind.Etcd;
            }

            return unit == UnitName(names.DatabaseUnit)
                ? KindOfDatabase(deployment.Topology, names.Layout, paths)
                : ServiceKind.Other;
        }
    }

    /// <summary>A single server has no standby to take over, so it is only reloaded where that is enough.</summary>
    internal static ServiceKind KindOfDatabase(DrTopology topology, PlatformLayout platform, IEnumerable<string> paths)
    {
        var server = new DrTopologyNode("", "", "", null, [NodeRole.Postgres]);
        var others = paths.Where(
            path => UnixPath.Name(path) is not ("pg_hba.conf" or "pg_ident.conf" or "pg_hosts.conf"));
        var needsStart = Of(server, topology, platform, [.. others]).Contains(topology.Layout().Unit(platform));
        return topology.Layout().Choose(
            cluster: ServiceKind.Patroni, singleServer: needsStart ? ServiceKind.Postgres : ServiceKind.PostgresReload);
    }

    /// <summary>
    /// Reads which units run, or would at the next start of the host. Debian enables PostgreSQL's at each boot.
    /// </summary>
    internal static IEnumerable<(string Name, bool IsRunning)> InUse(IEnumerable<UnitProperties> shown)
    {
        var units =
            from unit in shown
            let isRunning = unit["ActiveState"] is "active" or "activating" or "reloading"
            where isRunning || unit["UnitFileState"] is "enabled" or "enabled-runtime"
            select (Name: unit["Id"], isRunning);
        return units.Distinct().OrderBy(unit => unit.Name, StringComparer.Ordinal);
    }

    /// <summary>Lists the services that use the paths, whether they exist or not.</summary>
    internal static IReadOnlyList<string> Of(
        DrTopologyNode node, DrTopology topology, PlatformLayout platform, IReadOnlyList<string> paths)
    {
        var (units, database) = (new NodePaths(topology, platform), ServerFiles.Of(topology));
        var ofPatroni = topology.Layout().Choose<string[]>(["/etc/patroni", units.PatroniConfigFile], []);
        (NodeRole Role, string Unit, string[] Files)[] servers =
        [
            (NodeRole.Postgres, units.DatabaseUnit, ofPatroni),
            (NodeRole.Etcd, units.EtcdUnit, ["/etc/etcd", "/etc/default/etcd"]),
            (NodeRole.ZabbixServer, units.ZabbixServerUnit,
                [$"{Zabbix}zabbix_server", units.ZabbixServerConfigFile, "/etc/sysconfig/zabbix-server"]),
        ];
        var found = new SortedSet<string>(StringComparer.Ordinal);
        if (node.Roles.Contains(NodeRole.Postgres) && paths.Any(database.OwnSettings.Include))
        {
            found.Add(units.DatabaseUnit);
        }

        foreach (var path in paths)
        {
            found.UnionWith(servers.Where(server => node.Roles.Contains(server.Role)
                && Array.Exists(server.Files, file => path.StartsWith(file, StringComparison.Ordinal)))
                .Select(server => server.Unit));
            if (OwnUnit().Match(path) is { Success: true } unit)
            {
                // systemd has no state for a template, such as postgresql@.service, and cannot restart it.
                var isOfDatabase = unit.Groups[1].Value == AuxiliaryService.FileOf(UnitName(units.DatabaseUnit));
                found.Add(isOfDatabase ? units.DatabaseUnit : unit.Groups[1].Value);
            }

            if (Options().Match(path) is { Success: true } options)
            {
                found.Add($"{options.Groups[1].Value}.service");
            }

            var others = Array.FindAll(s_others, one => path.StartsWith(one.Path, StringComparison.Ordinal));
            found.UnionWith(others.Select(other => other.Unit));
            if (others.Length == 0 && path.StartsWith(Zabbix, StringComparison.Ordinal))
            {
                found.UnionWith(ZabbixUnits(path[Zabbix.Length..], node, units));
            }
        }

        return [.. found];
    }

    private static string UnitName(string unit) =>
        unit.EndsWith(".service", StringComparison.Ordinal) ? unit : $"{unit}.service";

    // A file that belongs to no program alone, such as a certificate, may be used by all.
    private static IEnumerable<string> ZabbixUnits(string name, DrTopologyNode node, NodePaths units)
    {
        (string Prefix, string Unit)[] programs =
        [
            ("zabbix_agentd", "zabbix-agent.service"),
            ("zabbix_agent2", "zabbix-agent2.service"),
            ("zabbix_proxy", "zabbix-proxy.service"),
            ("zabbix_server", units.ZabbixServerUnit),
        ];
        var own = Array.FindAll(programs, program => name.StartsWith(program.Prefix, StringComparison.Ordinal));
        return (own.Length > 0 ? own : programs).Select(program => program.Unit)
            .Where(unit => unit != units.ZabbixServerUnit || node.Roles.Contains(NodeRole.ZabbixServer));
    }

    [GeneratedRegex(@"^/etc/systemd/system/([^/]+\.service)(\.d)?(/|$)", RegexOptions.CultureInvariant)]
    private static partial Regex OwnUnit();

    [GeneratedRegex("^/etc/(?:default|sysconfig)/([^/]+)$", RegexOptions.CultureInvariant)]
    private static partial Regex Options();
}

/// <summary>What the restart of a service needs. They are restarted in this order.</summary>
internal enum ServiceKind
{
    /// <summary>Nothing.</summary>
    Other,

    /// <summary>A majority of the other members must be healthy.</summary>
    Etcd,

    /// <summary>Another server must be the primary.</summary>
    Patroni,

    /// <summary>A single server must be able to read its configuration.</summary>
    Postgres,

    /// <summary>The same, and a reload takes the place of the restart.</summary>
    PostgresReload,
}
