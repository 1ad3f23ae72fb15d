namespace ZabbixDR;

/// <summary>The connection pooler on the nodes with role postgres. The defaults are those of PgBouncer.</summary>
public sealed record PoolerSettings
{
    /// <summary>The port for clients.</summary>
    public int Port { get; init; } = 6432;

    /// <summary>The systemd unit of the pooler.</summary>
    public string Unit { get; init; } = "pgbouncer.service";

    /// <summary>The absolute path of the pooler's configuration file on the node.</summary>
    public string ConfigFile { get; init; } = "/etc/pgbouncer/pgbouncer.ini";
}
