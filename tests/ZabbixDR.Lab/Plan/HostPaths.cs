namespace ZabbixDR.Lab;

/// <summary>
/// Where things lie on a lab host, as far as systems differ in it. Tests ask here, and not the module.
/// </summary>
public sealed record HostPaths
{
    /// <summary>The home of the user postgres.</summary>
    public required string PostgresHome { get; init; }

    /// <summary>PostgreSQL's data directory.</summary>
    public required string PostgresData { get; init; }

    /// <summary>The folder of postgresql.conf and pg_hba.conf.</summary>
    public required string PostgresConfig { get; init; }

    /// <summary>The folder of PostgreSQL's programs.</summary>
    public required string PostgresPrograms { get; init; }

    /// <summary>Patroni's configuration file.</summary>
    public required string PatroniFile { get; init; }

    /// <summary>etcd's settings: variables of its unit, or YAML.</summary>
    public required string EtcdFile { get; init; }

    /// <summary>etcd's data directory.</summary>
    public required string EtcdData { get; init; }

    /// <summary>The client certificate of etcd's user root, without .crt or .key.</summary>
    public string EtcdRootPair { get; init; } = "/etc/etcd/pki/root";

    /// <summary>The folder of the Zabbix server's log.</summary>
    public required string ZabbixLogs { get; init; }

    /// <summary>As Debian's packages have it.</summary>
    public static HostPaths OfDebian(int postgresVersion) => new()
    {
        PostgresHome = "/var/lib/postgresql",
        PostgresData = $"/var/lib/postgresql/{postgresVersion}/main",
        PostgresConfig = $"/etc/postgresql/{postgresVersion}/main",
        PostgresPrograms = $"/usr/lib/postgresql/{postgresVersion}/bin",
        PatroniFile = "/etc/patroni/config.yml",
        EtcdFile = "/etc/default/etcd",
        EtcdData = "/var/lib/etcd/default",
        ZabbixLogs = "/var/log/zabbix-server",
    };

    /// <summary>Debian with etcd set up by hand, and with Pigsty's links /pg and /usr/pgsql.</summary>
    public static HostPaths OfColocated(int postgresVersion) => OfDebian(postgresVersion) with
    {
        PostgresData = "/pg/data",
        PostgresConfig = "/pg/data",
        PostgresPrograms = "/usr/pgsql/bin",
        EtcdFile = "/etc/etcd/etcd.conf",
        EtcdData = "/var/lib/etcd",
        EtcdRootPair = "/opt/lab/root",
    };

    /// <summary>As the packages of PGDG and Zabbix have it on Rocky Linux 9.</summary>
    public static HostPaths OfRocky(int postgresVersion) => new()
    {
        PostgresHome = "/var/lib/pgsql",
        PostgresData = $"/var/lib/pgsql/{postgresVersion}/data",
        PostgresConfig = $"/var/lib/pgsql/{postgresVersion}/data",
        PostgresPrograms = $"/usr/pgsql-{postgresVersion}/bin",
        PatroniFile = "/etc/patroni/patroni.yml",
        EtcdFile = "/etc/etcd/etcd.conf",
        EtcdData = "/var/lib/etcd/default.etcd",
        ZabbixLogs = "/var/log/zabbix",
    };

    /// <summary>Rocky Linux 9 with etcd set up by hand. Only the lab itself has a certificate of root.</summary>
    public static HostPaths OfReference(int postgresVersion) => OfRocky(postgresVersion) with
    {
        EtcdFile = "/etc/etcd/etcd.conf.yml",
        EtcdData = "/var/lib/etcd",
        EtcdRootPair = "/opt/lab/root",
    };
}
