namespace ZabbixDR;

/// <summary>Who receives the results of the scheduled job Readiness.</summary>
public sealed record MonitoringSettings
{
    /// <summary>The host in Zabbix and the route to it; null if the file has none, and the defaults apply.</summary>
    public ZabbixReceiverSettings? Zabbix { get; init; }

    /// <summary>Where the URL is stored that each run calls; null if there is none.</summary>
    public SecretReference? Heartbeat { get; init; }

    /// <summary>Your own command, which is called when the verdict changes; null if there is none.</summary>
    public string? Hook { get; init; }

    /// <summary>The file that each run writes for Prometheus; null if there is none.</summary>
    public string? PrometheusFile { get; init; }
}
