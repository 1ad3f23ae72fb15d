using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>The files on a node at which the search for references begins.</summary>
internal static class ReferenceOrigins
{
    /// <summary>A job or unit belongs to the deployment if it has one of these words.</summary>
    public const string Words = "zabbix|patroni|etcd|pgbackrest|postgres|pgbouncer|pgsql|pgdata";

    // Those paths of the roles whose files name others.
    private static readonly PathPatterns s_naming = new([
        "/etc/zabbix", "/etc/patroni*", "/etc/pgbackrest*", "/etc/etcd", "/etc/pgbouncer", "/etc/snmp", "/etc/nginx",
        "/etc/httpd", "/etc/apache2", "/etc/default", "/etc/sysconfig", "/etc/nftables.conf", "/usr/local/bin",
        "/etc/systemd/system/*.service*",
    ]);

    private static readonly PathPatterns s_ofRoles = new(["/etc/patroni*", "/etc/pgbackrest*", "/etc/etcd"]);

    private static readonly string[] s_homes = ["/root", "/var/lib/postgresql", "/var/lib/pgsql", "/var/lib/zabbix"];

    /// <summary>The jobs and units of the administrator. Those with one of the words are archived.</summary>
    public static IReadOnlyList<string> Jobs { get; } =
    [
        "/etc/crontab", "/etc/cron.*", "/var/spool/cron", "/etc/systemd/system/*.service", "/etc/profile.d",
    ];

    /// <summary>What the units of the node's roles name once their variables and specifiers are replaced.</summary>
    public static async Task<List<PathMention>> OfUnitsAsync(
        INode node, DrTopology topology, CancellationToken cancellation)
    {
        var (mentions, paths) = (new List<PathMention>(), new NodePaths(topology, PlatformLayout.Debian));
        foreach (var name in node.Definition.Roles.Select(paths.UnitOf).OfType<string>())
        {
            // Where systemd does not answer, the unit's files are still read as text.
            var (unit, _) = await DrException.TryAsync(() => UnitDefinition.ReadAsync(node, name, cancellation))
                .ConfigureAwait(false);
            if (unit is null)
            {
                continue;
            }

            var lines = unit.Variables.Select(one => $"{one.Key}={one.Value}").Concat(unit.EnvironmentFiles)
                .Append(string.Join(' ', unit.Command));
            mentions.AddRange(
                lines.SelectMany(line => PathMention.In($"/etc/systemd/system/{name}", line, isScript: false)));
        }

        return mentions;
    }

    /// <summary>The services between Zabbix and the pooler. A rebuild continues without them.</summary>
    public static IReadOnlyList<string> LoadBalancers { get; } =
        ["haproxy.service", "keepalived.service", "vip-manager.service"];

    /// <summary>The units of the node's roles, and that of the pooler.</summary>
    public static IEnumerable<string> Units(DrTopologyNode node, DrTopology topology) =>
        node.Roles.Select(new NodePaths(topology, PlatformLayout.Debian).UnitOf).OfType<string>()
            .Append(AuxiliaryService.PoolerUnit(topology));

    /// <summary>The units, settings, programs and data of the node's roles, and those of the pooler.</summary>
    public static IEnumerable<PathMention> OfRoles(ConfigurationSource source, DrTopology topology)
    {
        var node = source.Node.Definition;
        NodePaths[] layouts = [new(topology, PlatformLayout.Debian), new(topology, PlatformLayout.RedHat)];
        var servers = layouts.Where(_ => node.Roles.Contains(NodeRole.Postgres) && topology.Postgres is not null);
        var units = Units(node, topology).SkipLast(1).ToList();
        var files = units.Union(units.Select(AuxiliaryService.FileOf))
            .SelectMany(unit => new[] { $"/etc/systemd/system/{unit}", $"/etc/systemd/system/{unit}.d" })
            .Concat(source.Paths.Select(path => path.Path).Where(s_ofRoles.Include))
            .Concat(ConfigurationPaths.MainFiles(node, topology).SelectMany(file => file.Paths))
            .Concat(ConfigurationPaths.OfTopology(node, topology).Select(path => path.Path));
        return
        [
            .. As(PathUse.Data, servers.Select(layout => layout.PostgresDataDirectory!.TrimEnd('/'))),
            .. As(PathUse.Setting, servers.Select(layout => $"{layout.PostgresBinDirectory}/postgres")),
            .. As(PathUse.Include, files),
            .. s_homes.Select(home => new PathMention($"{home}/.pgpass", PathUse.Passwords, "")),
            .. As(PathUse.Source, units.Select(unit => $"/lib/systemd/system/{AuxiliaryService.FileOf(unit)}")),
            .. OfEnabled([AuxiliaryService.PoolerUnit(topology)]),
        ];
    }

    /// <summary>The settings of the node's other services.</summary>
    public static IEnumerable<PathMention> OfOthers(ConfigurationSource source, DrTopology topology) =>
    [
        .. As(PathUse.Include, source.Paths.Select(path => path.Path).Where(s_naming.Include)),
        .. OfEnabled(AuxiliaryService.Of(topology).Select(service => service.Unit)),
    ];

    public static IEnumerable<PathMention> OfEnabled(IEnumerable<string> units) =>
        As(PathUse.Source, units.Select(unit => new AuxiliaryService(unit).Link));

    /// <summary>Paths that no other file names.</summary>
    public static IEnumerable<PathMention> As(PathUse use, IEnumerable<string> paths) =>
        paths.Select(path => new PathMention(path, use, path));
}
