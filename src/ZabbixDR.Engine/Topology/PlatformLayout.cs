namespace ZabbixDR.Engine.Topology;

/// <summary>The paths and units that the packages of a family of systems use.</summary>
public sealed record PlatformLayout
{
    /// <summary>Debian and its derivatives: their own packages, and those of apt.postgresql.org.</summary>
    public static PlatformLayout Debian { get; } = new()
    {
        Name = "Debian",
        PatroniConfigFile = "/etc/patroni/config.yml",
        PostgresDataDirectory = version => $"/var/lib/postgresql/{version}/main",
        PostgresBinDirectory = version => $"/usr/lib/postgresql/{version}/bin",
        PostgresPackages = version => $"postgresql-{version}",
        EtcdConfigFile = "/etc/default/etcd",
        EtcdDataDirectory = "/var/lib/etcd/default",
    };

    /// <summary>RHEL 9 and its relatives, such as Rocky 9: the packages of yum.postgresql.org (PGDG).</summary>
    public static PlatformLayout RedHat { get; } = new()
    {
        Name = "RHEL",
        PatroniConfigFile = "/etc/patroni/patroni.yml",
        PostgresDataDirectory = version => $"/var/lib/pgsql/{version}/data",
        PostgresBinDirectory = version => $"/usr/pgsql-{version}/bin",
        PostgresPackages = version => $"postgresql{version}-server and postgresql{version}-contrib",
        EtcdConfigFile = "/etc/etcd/etcd.conf",
        EtcdDataDirectory = "/var/lib/etcd/default.etcd",
    };

    /// <summary>The name of the family.</summary>
    public required string Name { get; init; }

    /// <summary>Patroni's configuration file, as in the unit of its package.</summary>
    public required string PatroniConfigFile { get; init; }

    /// <summary>The data directory of a major version of PostgreSQL.</summary>
    public required Func<int, string> PostgresDataDirectory { get; init; }

    /// <summary>The directory of the programs of a major version of PostgreSQL.</summary>
    public required Func<int, string> PostgresBinDirectory { get; init; }

    /// <summary>The packages with those programs and with amcheck, in words.</summary>
    public required Func<int, string> PostgresPackages { get; init; }

    /// <summary>etcd's configuration file, as in the unit of its package.</summary>
    public required string EtcdConfigFile { get; init; }

    public required string EtcdDataDirectory { get; init; }

    /// <summary>
    /// pgBackRest's possible configuration files. The first one that exists counts. The second one is the default of
    /// versions before 2.00, and the packages of both families still contain it (pgbackrest.org, configuration
    /// reference, "config").
    /// </summary>
    public IReadOnlyList<string> PgBackRestConfigFiles { get; } =
        ["/etc/pgbackrest/pgbackrest.conf", "/etc/pgbackrest.conf"];

    public string PatroniUnit { get; } = "patroni.service";

    public string EtcdUnit { get; } = "etcd.service";

    public string ZabbixServerUnit { get; } = "zabbix-server.service";

    /// <summary>The Zabbix server's configuration file.</summary>
    public string ZabbixServerConfigFile { get; } = "/etc/zabbix/zabbix_server.conf";

    /// <summary>The layout for a system, by its own id or by those from which it is derived; null if unknown.</summary>
    public static PlatformLayout? Of(OsRelease system) =>
        system.Like.Prepend(system.Id).Select(ByName).FirstOrDefault(layout => layout is not null);

    private static PlatformLayout? ByName(string id) => id switch
    {
        "debian" or "ubuntu" => Debian,
        "rhel" or "centos" or "rocky" or "almalinux" or "fedora" or "ol" => RedHat,
        _ => null,
    };
}
