namespace ZabbixDR;

/// <summary>PostgreSQL settings for the nodes with role postgres.</summary>
public sealed record PostgresSettings
{
    /// <summary>The major version, such as 16.</summary>
    public required int Version { get; init; }

    /// <summary>
    /// The absolute path of the data directory on the node; null for the default of the operating system.
    /// </summary>
    public string? DataDirectory { get; init; }

    /// <summary>
    /// The absolute path of PostgreSQL's programs on the node; null for the default of the operating system.
    /// </summary>
    public string? BinDirectory { get; init; }

    /// <summary>
    /// The systemd unit of a single server, such as postgresql@17-main.service; null where Patroni runs PostgreSQL.
    /// </summary>
    public string? Unit { get; init; }

    /// <summary>
    /// The absolute path of the directory with a single server's postgresql.conf; null for the default of the
    /// operating system.
    /// </summary>
    public string? ConfigDirectory { get; init; }

    /// <summary>The port. It is also part of the name of the Unix socket.</summary>
    public int Port { get; init; } = 5432;

    /// <summary>The directory of the Unix socket on the node.</summary>
    public string SocketDirectory { get; init; } = "/var/run/postgresql";

    /// <summary>The name of Zabbix's database.</summary>
    public string Database { get; init; } = "zabbix";

    /// <summary>
    /// The operating-system user that owns the server. With peer authentication, this user is the superuser.
    /// </summary>
    public string User { get; init; } = "postgres";

    /// <summary>
    /// The database role for reading the state of the server, a member of pg_monitor. With peer authentication, it is
    /// also the operating-system user: the login user of those who only monitor. New-DrSudoRule creates its SQL. Null
    /// for <see cref="User"/>.
    /// </summary>
    public string? MonitorUser { get; init; }

    /// <summary>
    /// The role that reads the state of the server: <see cref="MonitorUser"/>, or else <see cref="User"/>.
    /// </summary>
    public string Reader => MonitorUser ?? User;
}
