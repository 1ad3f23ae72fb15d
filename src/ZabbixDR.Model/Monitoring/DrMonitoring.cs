namespace ZabbixDR;

/// <summary>The host in Zabbix that receives the results of the checks.</summary>
[TypeData(nameof(Host), nameof(IsNew), nameof(Encryption), nameof(Dashboard))]
public sealed record DrMonitoring
{
    /// <summary>The name of the host.</summary>
    public required string Host { get; init; }

    /// <summary>Its id in Zabbix.</summary>
    public required string HostId { get; init; }

    /// <summary>True if the command created it, and false if it existed.</summary>
    public required bool IsNew { get; init; }

    /// <summary>The connections that it accepts: none, PSK or certificate.</summary>
    public required string Encryption { get; init; }

    /// <summary>The version of Zabbix.</summary>
    public required string Version { get; init; }

    /// <summary>The URL of its dashboard.</summary>
    public required Uri Dashboard { get; init; }
}
