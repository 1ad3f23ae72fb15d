using System.IO.Enumeration;

namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>
/// A service that works beside those of the roles. Where it is enabled, its settings are archived, and a rebuild starts
/// it again.
/// </summary>
/// <param name="Unit">Its unit. It may have wildcards.</param>
/// <param name="Settings">The path of its settings; null if its unit names them, or every archive has them.</param>
internal sealed record CompanionService(string Unit, string? Settings = null)
{
    private static readonly string[] s_firewalls = ["nftables.service", "firewalld.service"];

    /// <summary>The pattern of the link that enables it.</summary>
    public string Link => $"/etc/systemd/system/*.wants/{Unit}";

    /// <summary>All of them, in the order in which they start.</summary>
    public static IReadOnlyList<CompanionService> Of(DrTopology topology) =>
    [
        .. s_firewalls.Select(unit => new CompanionService(unit)),
        new("chrony.service"),
        new("chronyd.service"),
        new("cron.service"),
        new("crond.service"),
        new("pgbackrest.service"),
        new(PoolerUnit(topology), "/etc/pgbouncer"),
        new("haproxy.service", "/etc/haproxy"),
        new("php*fpm.service"),
        new("nginx.service", "/etc/nginx"),
        new("httpd.service", "/etc/httpd"),
        new("apache2.service", "/etc/apache2"),
        new("snmp*d.service", "/etc/snmp"),
        new("zabbix-agent*.service"),
        new("zabbix-proxy.service"),
        new("zabbix-java-gateway.service"),
        new("zabbix-web-service.service"),
        new("vip-manager.service"),
        new("keepalived.service", "/etc/keepalived"),
    ];

    public static bool IsFirewall(string unit) => s_firewalls.Contains(unit);

    /// <summary>The unit of the connection pooler, also if the topology names none.</summary>
    public static string PoolerUnit(DrTopology topology) => topology.Pooler?.Unit ?? "pgbouncer.service";

    /// <summary>The name of a unit's file: for an instance, that of its template.</summary>
    public static string FileOf(string unit) =>
        unit.Split('@') is [var name, _] ? $"{name}@{UnixPath.Extension(unit)}" : unit;

    /// <summary>Whether a unit is this service.</summary>
    public bool Is(string unit) => FileSystemName.MatchesSimpleExpression(Unit, unit, ignoreCase: false);
}
