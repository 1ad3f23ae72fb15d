namespace ZabbixDR;

/// <summary>Check results that a receiver has accepted.</summary>
[TypeData(nameof(Receiver), nameof(Verdict), nameof(ValueCount), nameof(Target))]
public sealed record DrMetricDelivery
{
    /// <summary>The receiver.</summary>
    public required DrMetricReceiver Receiver { get; init; }

    /// <summary>The node of the Zabbix server, the file, the location of the URL, or the command.</summary>
    public required string Target { get; init; }

    /// <summary>The verdict; null if the pipeline had only a part of the results.</summary>
    public DrReadinessVerdict? Verdict { get; init; }

    /// <summary>The number of values that it accepted; 0 for the heartbeat and the hook.</summary>
    public int ValueCount { get; init; }

    /// <summary>The number of values that Zabbix refused, for example because their items are disabled.</summary>
    public int RefusedCount { get; init; }
}
