namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>
/// The paths to back up from a node, by its roles: configuration files, units, cron entries and scripts, and what a
/// rebuild of a lost host needed. Packages of Debian and of RHEL 9 use different ones.
/// </summary>
public static class ConfigurationPaths
{
    /// <summary>The purpose of the paths that the topology adds.</summary>
    internal const string Include = "configuration.include";

    private static readonly ConfigurationPath[] s_everywhere =
    [
        Optional("/etc/zabbix", "Zabbix, with its keys"),
        .. Service("zabbix-agent"),
        .. Service("zabbix-agent2"),
        Optional("/etc/hosts", "names of the other hosts"),
        Optional("/etc/fstab", "mounts, such as the repository"),
        Optional("/etc/sudoers.d", "privileges of login users"),
        Optional("/usr/local/libexec/zabbixdr-*", "privileges of monitoring users"),
        Optional("/etc/cron.d/zabbixdr*", "schedules of ZabbixDR"),
        Optional("/etc/systemd/system/zabbixdr*", "schedules of ZabbixDR"),
        Optional("/usr/local/share/ca-certificates", "certificate authorities (Debian)"),
        Optional("/etc/pki/ca-trust/source/anchors", "certificate authorities (RHEL)"),
        Optional("/etc/apt", "package sources (Debian)"),
        Optional("/etc/yum.repos.d", "package sources (RHEL)"),
        Optional("/etc/pki/rpm-gpg", "package sources (RHEL)"),
        Optional("/etc/dnf", "version locks and modules (RHEL)"),
        Optional("/etc/fapolicyd", "trusted programs (RHEL)"),
        Optional("/etc/sysctl.conf", "kernel settings"),
        Optional("/etc/sysctl.d", "kernel settings"),
        Optional("/etc/modules", "kernel modules (Debian)"),
        Optional("/etc/modules-load.d", "kernel modules, such as a watchdog"),
        Optional("/etc/tmpfiles.d", "folders and settings made at a boot"),
        Optional("/etc/environment", "variables of logins"),
        Optional("/etc/locale.gen", "locales (Debian)"),
        Optional("/etc/security/limits.conf", "limits of users"),
        Optional("/etc/security/limits.d", "limits of users"),
        Optional("/etc/logrotate.d", "rotation of logs"),
        Optional("/etc/chrony*", "time source"),
        Optional("/etc/firewalld", "firewall (RHEL)"),
        Optional("/etc/nftables.conf", "firewall (Debian)"),
        Optional("/etc/ssh/sshd_config*", "SSH server"),
        Optional("/etc/snmp", "SNMP and its trap receiver"),
        Optional("/etc/pgbouncer", "PgBouncer, with passwords"),
        .. Service("pgbouncer"),
        Optional("/var/lib/selinux/*/active/*.local", "SELinux: booleans, ports, contexts"),
        Optional("/var/lib/selinux/*/active/modules/400", "SELinux: local modules"),
        Optional("/etc/cron.d/zabbix-config-backup", "schedules from before ZabbixDR"),
        Optional("/usr/local/bin/zabbix-config-backup.sh", "schedules from before ZabbixDR"),
    ];

    private static readonly ConfigurationPath[] s_pgBackRest =
    [
        Optional("/etc/pgbackrest", "pgBackRest, with the repository key"),
        Optional("/etc/pgbackrest.conf", "pgBackRest, with the repository key"),
        Optional("/etc/systemd/system/*.mount", "mounts, such as the repository"),
        Optional("/etc/systemd/system/*.automount", "mounts, such as the repository"),
    ];

    // A frontend often runs on the server's host without being named in the topology.
    private static readonly ConfigurationPath[] s_modules =
    [
        Optional("/usr/share/zabbix/modules", "frontend modules and widgets"),
        Optional("/usr/share/zabbix/ui/modules", "frontend modules, from 7.2"),
    ];

    private static readonly ConfigurationPath[] s_pollers =
    [
        Optional("/etc/odbc.ini", "ODBC, with passwords"),
        Optional("/etc/odbcinst.ini", "ODBC drivers"),
        Optional("/usr/share/snmp/mibs", "MIBs"),
        Optional("/usr/local/share/snmp/mibs", "MIBs"),
    ];

    private static readonly Dictionary<NodeRole, ConfigurationPath[]> s_byRole = new()
    {
        [NodeRole.ZabbixServer] =
        [
            Required("/etc/zabbix", "Zabbix, with its keys"),
            Optional("/usr/lib/zabbix/alertscripts", "alert scripts"),
            Optional("/usr/lib/zabbix/externalscripts", "scripts of external checks"),
            .. s_pollers,
            .. s_modules,
            .. Service("zabbix-server"),
        ],
        [NodeRole.Proxy] =
        [
            Required("/etc/zabbix", "Zabbix, with its keys"),
            Optional("/usr/lib/zabbix/externalscripts", "scripts of external checks"),
            .. s_pollers,
            .. Service("zabbix-proxy"),
        ],
        [NodeRole.Frontend] =
        [
            .. s_modules,
            Optional("/etc/httpd", "web server (RHEL)"),
            Optional("/etc/apache2", "web server (Debian)"),
            Optional("/etc/nginx", "web server, with its keys"),
            Optional("/etc/php-fpm.conf", "PHP (RHEL)"),
            Optional("/etc/php-fpm.d", "PHP (RHEL)"),
            Optional("/etc/php.ini", "PHP (RHEL)"),
            Optional("/etc/php.d", "PHP (RHEL)"),
            Optional("/etc/php", "PHP (Debian)"),
        ],
        [NodeRole.Postgres] =
        [
            .. s_pgBackRest,
            Optional("/etc/cron.d/pgbackrest-*", "schedules from before ZabbixDR"),
            Optional("/var/lib/postgresql/.ssh", "logins of pgBackRest hosts (Debian)"),
            Optional("/var/lib/pgsql/.ssh", "logins of pgBackRest hosts (RHEL)"),
        ],
        [NodeRole.Etcd] =
        [
            Optional("/etc/etcd", "etcd, with its certificates"),
            .. Service("etcd"),
            Optional("/etc/cron.d/etcd-backup", "schedules from before ZabbixDR"),
            Optional("/usr/local/bin/etcd-backup.sh", "schedules from before ZabbixDR"),
        ],
        [NodeRole.Repository] =
        [
            .. s_pgBackRest,
            Optional("/home/pgbackrest/.ssh", "logins of pgBackRest hosts"),
            Optional("/var/lib/pgbackrest/.ssh", "logins of pgBackRest hosts"),
        ],
    };

    // A package's file of variables may lie beside it: that one does not replace it.
    private static readonly string[] s_etcdYaml =
        ["/etc/etcd/etcd.conf.yml", "/etc/etcd/etcd.conf.yaml", "/etc/etcd/etcd.yml", "/etc/etcd/etcd.yaml"];

    /// <summary>The SSH host keys. With them, a rebuilt host is the same host to everybody who knows it.</summary>
    private static readonly ConfigurationPath s_hostKeys = Optional("/etc/ssh/ssh_host_*", "SSH host keys");

    /// <summary>This machine, as a source of files that are not on a node.</summary>
    public static DrTopologyNode ThisMachine { get; } = new(PlacedPath.ThisMachine, "", "local", null, []);

    /// <summary>The nodes with paths to back up, and this machine if there are any on it.</summary>
    public static IEnumerable<DrTopologyNode> Sources(DrTopology topology) =>
        topology.Nodes.Any(node => node.Name == ThisMachine.Name) || For(ThisMachine, topology).Count == 0
            ? topology.Nodes
            : topology.Nodes.Append(ThisMachine);

    /// <summary>
    /// The paths for a node, each one once, in ordinal order. A path is required if one of the node's roles requires
    /// it.
    /// </summary>
    /// <param name="includeHostKeys">Whether to add the SSH host keys.</param>
    public static IReadOnlyList<ConfigurationPath> For(
        DrTopologyNode node, DrTopology topology, bool includeHostKeys = false)
    {
        var excluded = Excluded(node, topology);
        var asked = (node == ThisMachine ? [] : OfNode(node, topology, includeHostKeys))
            .Concat(node.Name == ThisMachine.Name ? Certificates(topology) : [])
            .Concat(Included(node, topology));
        return
        [
            .. asked.Where(path => !excluded.Contains(path.Path)).GroupBy(path => path.Path, StringComparer.Ordinal)
                .Select(same => same.First() with { Optional = same.All(path => path.Optional) })
                .OrderBy(path => path.Path, StringComparer.Ordinal),
        ];
    }

    /// <summary>
    /// The files without which the services of a node do not start, unless the topology excludes them.
    /// </summary>
    internal static IEnumerable<MainFile> MainFiles(DrTopologyNode node, DrTopology topology)
    {
        // The node may have been rebuilt with another system: the file of one layout is enough.
        var debian = new NodePaths(topology, PlatformLayout.Debian);
        var redHat = new NodePaths(topology, PlatformLayout.RedHat);
        var excluded = new PathPatterns(Excluded(node, topology));
        return node.Roles.SelectMany(FilesOf).Where(paths => !paths.Any(excluded.Include))
            .Select(paths => new MainFile(node.Name, paths));

        IEnumerable<IReadOnlyList<string>> FilesOf(NodeRole role) => role switch
        {
            NodeRole.ZabbixServer => [[debian.ZabbixServerConfigFile]],
            NodeRole.Proxy => [["/etc/zabbix/zabbix_proxy.conf"]],
            NodeRole.Postgres => [ServerFiles.Of(topology).Main, .. PgBackRest()],
            NodeRole.Repository => PgBackRest(),
            NodeRole.Etcd => [s_etcdYaml, [.. s_etcdYaml, debian.Layout.EtcdConfigFile, redHat.Layout.EtcdConfigFile]],
            _ => [],
        };

        // The first one that exists counts, and the packages leave the last one there: it does not replace the others.
        IEnumerable<IReadOnlyList<string>> PgBackRest()
        {
            var files = debian.PgBackRestConfigFiles;
            return files.Select((_, last) => (IReadOnlyList<string>)[.. files.Take(last + 1)]);
        }
    }

    /// <summary>The configuration files that the topology names for the services of a node.</summary>
    internal static IEnumerable<ConfigurationPath> OfTopology(DrTopologyNode node, DrTopology topology)
    {
        return node.Roles.SelectMany(FilesOf).OfType<string>().Select(path => Optional(path, "named in the topology"));

        IEnumerable<string?> FilesOf(NodeRole role) => role switch
        {
            NodeRole.Postgres =>
                [topology.Patroni?.ConfigFile, topology.PgBackRest?.ConfigFile, topology.Pooler?.ConfigFile],
            NodeRole.Repository => [topology.PgBackRest?.ConfigFile],
            NodeRole.ZabbixServer => [topology.Zabbix?.ServerConfigFile],
            _ => [],
        };
    }

    /// <summary>The paths to leave out on a node.</summary>
    public static IReadOnlyList<string> Excluded(DrTopologyNode node, DrTopology topology) =>
        [.. Placed(topology.Configuration?.Exclude, node).Select(path => path.Path)];

    // What the topology names for one node must be there. Of several nodes, some may lack it.
    private static IEnumerable<ConfigurationPath> Included(DrTopologyNode node, DrTopology topology) =>
        Placed(topology.Configuration?.Include, node)
            .Select(path => new ConfigurationPath(path.Path, path.Place != node.Name, Include));

    private static IEnumerable<ConfigurationPath> OfNode(
        DrTopologyNode node, DrTopology topology, bool includeHostKeys)
    {
        var asked = node.Roles.SelectMany(role => s_byRole.GetValueOrDefault(role, [])).Concat(s_everywhere)
            .Concat(node.Roles.Contains(NodeRole.Postgres) ? ServerFiles.Of(topology).Paths : []);
        var usual = new PathPatterns(asked.Select(path => path.Path));
        return asked.Concat(node.Roles.Select(role => UnitOf(role, topology)).OfType<string>().SelectMany(OwnService))
            .Concat(OfTopology(node, topology).Where(path => !usual.Include(path.Path)))
            .Concat(includeHostKeys ? [s_hostKeys] : []);
    }

    // They are usually on the management host or a load balancer.
    private static IEnumerable<ConfigurationPath> Certificates(DrTopology topology) =>
        new[] { topology.Zabbix?.TlsCertificate, topology.Zabbix?.TlsKey, topology.Zabbix?.TlsCa }
            .OfType<string>().Select(path => Required(UnixPath.FromWindows(path), "certificate of the frontend"));

    private static string? UnitOf(NodeRole role, DrTopology topology) => role switch
    {
        NodeRole.Postgres => ServerFiles.Of(topology).Unit,
        NodeRole.Etcd => topology.Etcd?.Unit,
        NodeRole.ZabbixServer => topology.Zabbix?.ServerUnit,
        _ => null,
    };

    private static IEnumerable<PlacedPath> Placed(IReadOnlyList<string>? paths, DrTopologyNode node) =>
        (paths ?? []).Select(PlacedPath.Of).Where(path => path.IsOn(node));

    // The instance of a template, such as patroni@zabbix, also needs the template.
    private static ConfigurationPath[] OwnService(string unit)
    {
        var name = UnixPath.Stem(unit);
        var at = name.IndexOf('@', StringComparison.Ordinal);
        return Service(at < 0 ? name : name[..(at + 1)] + "*");
    }

    // A unit that an administrator wrote, the drop-ins of a packaged one, and its environment.
    internal static ConfigurationPath[] Service(string name) =>
    [
        Optional($"/etc/systemd/system/{name}.service", $"unit {name}"),
        Optional($"/etc/systemd/system/{name}.service.d", $"unit {name}"),
        Optional($"/etc/default/{name}", $"options of {name} (Debian)"),
        Optional($"/etc/sysconfig/{name}", $"options of {name} (RHEL)"),
    ];

    private static ConfigurationPath Required(string path, string purpose) => new(path, Optional: false, purpose);

    private static ConfigurationPath Optional(string path, string purpose) => new(path, Optional: true, purpose);
}
