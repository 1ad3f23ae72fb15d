namespace ZabbixDR.Benchmarks;

/// <summary>The times of one recovery, in seconds.</summary>
/// <param name="Served">From its first command until Zabbix writes to the recovered service.</param>
/// <param name="Outage">The time during the recovery in which a client could commit nothing.</param>
/// <param name="Whole">From its first command to the end of its last.</param>
internal sealed record RecoveryTimes(double Served, double Outage, double Whole)
{
    /// <summary>Get-DrScenario before the module's recovery. It is no part of the other times.</summary>
    public double Scenario { get; init; }

    /// <summary>From the stop of the first Zabbix server until Zabbix writes; 0 if the recovery stopped none.</summary>
    public double ZabbixDown { get; init; }
}
