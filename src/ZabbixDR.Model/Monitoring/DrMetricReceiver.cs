namespace ZabbixDR;

/// <summary>Who receives the results of the checks.</summary>
public enum DrMetricReceiver
{
    /// <summary>The active Zabbix server.</summary>
    Zabbix,

    /// <summary>A file in Prometheus's text format.</summary>
    Prometheus,

    /// <summary>The heartbeat URL.</summary>
    Heartbeat,

    /// <summary>Your own command.</summary>
    Hook,
}
