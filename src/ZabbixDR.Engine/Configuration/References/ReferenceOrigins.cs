using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>The files on a node at which the search for references begins.</summary>
internal static class ReferenceOrigins
{
    /// <summary>A job or unit belongs to the deployment if it has one of these words.</summary>
    public const string Words = "zabbix|patroni|etcd|pgbackrest|postgres|pgbouncer";

    // Those paths of the roles whose files name others.
    private static readonly PathPatterns s_naming = new([
        "/etc/zabbix", "/etc/patroni*", "/etc/pgbackrest*", "/etc/etcd", "/etc/pgbouncer", "/etc/snmp", "/etc/nginx",
        "/etc/httpd", "/etc/apache2", "/etc/default", "/etc/sysconfig", "/etc/nftables.conf", "/usr/local/bin",
        "/etc/systemd/system/*.service*",
    ]);

    private static readonly string[] s_homes = ["/root", "/var/lib/postgresql", "/var/lib/pgsql", "/var/lib/zabbix"];

    /// <summary>The jobs and units of the administrator. Those with one of the words are archived.</summary>
    public static IReadOnlyList<string> Jobs { get; } =
    [
        "/etc/crontab", "/etc/cron.*", "/var/spool/cron", "/etc/systemd/system/*.service",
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

    /// <summary>The configuration and the units of the node's services.</summary>
    public static IEnumerable<PathMention> Of(ConfigurationSource source, DrTopology topology)
    {
        var node = source.Node.Definition;
        NodePaths[] layouts = [new(topology, PlatformLayout.Debian), new(topology, PlatformLayout.RedHat)];
        var units = node.Roles.Select(layouts[0].UnitOf).OfType<string>()
            .Select(unit => $"/lib/systemd/system/{CompanionService.FileOf(unit)}");
        var enabled = CompanionService.Of(topology).Select(service => service.Link);
        var files = source.Paths.Select(path => path.Path).Where(s_naming.Include)
            .Concat(ConfigurationPaths.OfTopology(node, topology).Select(path => path.Path));
        var data = layouts.Where(_ => node.Roles.Contains(NodeRole.Postgres))
            .Select(layout => layout.PostgresDataDirectory).OfType<string>();
        return
        [
            .. data.Select(path => new PathMention(path, PathUse.Data, path)),
            .. files.Select(path => new PathMention(path, PathUse.Include, path)),
            .. s_homes.Select(home => new PathMention($"{home}/.pgpass", PathUse.Passwords, "")),
            .. units.Concat(enabled).Select(path => new PathMention(path, PathUse.Source, path)),
        ];
    }
}
