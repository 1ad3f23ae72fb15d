using System.IO.Enumeration;

namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>
/// A service that works beside those of the roles. Where it is enabled, its settings are archived, and a rebuild starts
/// it again.
/// </summary>
/// <param name="Unit">Its unit. It may have wildcards.</param>
/// <param name="Settings">The path of its settings; null if its unit names them, or every archive has them.</param>
internal sealed record AuxiliaryService(string Unit, string? Settings = null)
{
    private static readonly string[] s_firewalls = ["nftables.service", "firewalld.service"];

    // The packages of Zabbix and of Debian, and those of EPEL.
    private static readonly string[] s_frontend = ["/etc/zabbix/web/zabbix.conf.php", "/etc/zabbix/zabbix.conf.php"];

    /// <summary>
    /// The files in which the administrator configures it, with wildcards; empty if it works without. Null if its loss
    /// is no fault of the deployment, as that of an agent or a time source.
    /// </summary>
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>The pattern of the link that enables it.</summary>
    public string Link => $"/etc/systemd/system/*.wants/{Unit}";

    /// <summary>All of them, in the order in which they start.</summary>
    public static IReadOnlyList<AuxiliaryService> Of(DrTopology topology) =>
    [
        .. s_firewalls.Select(unit => new AuxiliaryService(unit)),
        new("chrony.service"),
        new("chronyd.service"),
        new("cron.service"),
        new("crond.service"),
        new("pgbackrest.service"),
        new(PoolerUnit(topology), "/etc/pgbouncer") { Files = ["/etc/pgbouncer/*.ini"] },
        new("haproxy.service", "/etc/haproxy") { Files = ["/etc/haproxy/*.cfg", "/etc/haproxy/*/*.cfg"] },
        new("php*fpm.service") { Files = s_frontend },
        WebServer("nginx", "nginx.conf", "conf.d/*.conf", "sites-enabled/*"),
        WebServer("httpd", "conf/httpd.conf", "conf.d/*.conf"),
        WebServer("apache2", "apache2.conf", "sites-enabled/*"),
        new("snmp*d.service", "/etc/snmp"),
        new("zabbix-agent*.service"),
        new("zabbix-proxy.service") { Files = ["/etc/zabbix/zabbix_proxy.conf", "/etc/zabbix/zabbix_proxy*.d/*.conf"] },
        new("zabbix-java-gateway.service") { Files = [] },
        new("zabbix-web-service.service") { Files = [] },
        new("vip-manager.service") { Files = ["/etc/default/vip-manager*", "/etc/vip-manager/*"] },
        new("keepalived.service", "/etc/keepalived") { Files = ["/etc/keepalived/*.conf", "/etc/keepalived/*/*.conf"] },
    ];

    public static bool IsFirewall(string unit) => s_firewalls.Contains(unit);

    /// <summary>The unit of the connection pooler, also if the topology names none.</summary>
    public static string PoolerUnit(DrTopology topology) => topology.Pooler?.Unit ?? "pgbouncer.service";

    /// <summary>The name of a unit's file: for an instance, that of its template.</summary>
    public static string FileOf(string unit) =>
        unit.Split('@') is [var name, _] ? $"{name}@{UnixPath.Extension(unit)}" : unit;

    /// <summary>Whether a unit is this service.</summary>
    public bool Is(string unit) => FileSystemName.MatchesSimpleExpression(Unit, unit, ignoreCase: false);

    private static AuxiliaryService WebServer(string name, params string[] files) =>
        new($"{name}.service", $"/etc/{name}")
        {
            Files = [.. files.Select(file => $"/etc/{name}/{file}"), .. s_frontend],
        };
}
