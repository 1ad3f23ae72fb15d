namespace ZabbixDR.Engine.Runs.Figures;

/// <summary>The figures of an incident, as <see cref="DrRun"/> describes them. What was not measured is null.</summary>
internal sealed record RunFigures
{
    public DateTimeOffset? LastCommit { get; init; }
    public TimeSpan? Lost { get; init; }
    public TimeSpan? Outage { get; init; }
    public TimeSpan? ZabbixOutage { get; init; }
    public TimeSpan? RecoveryTime { get; init; }

    /// <summary>The time in which PostgreSQL accepted writes, but its Patroni passed no health check.</summary>
    public TimeSpan? BalancerOutage { get; init; }

    /// <summary>The time from one moment to another. Clocks differ a little, so it is never below zero.</summary>
    public static TimeSpan? Between(DateTimeOffset? from, DateTimeOffset? to) =>
        to < from ? TimeSpan.Zero : to - from;

    /// <summary>Adds the figures to a run.</summary>
    public DrRun AddTo(DrRun run) => run with
    {
        LastCommit = LastCommit,
        Lost = Lost,
        Outage = Outage,
        ZabbixOutage = ZabbixOutage,
        RecoveryTime = RecoveryTime,
        Impact = Describe(),
    };

    private string Describe()
    {
        var zabbix = ZabbixOutage is { } longer ? $" (Zabbix {Ages.Text(longer)})" : "";
        var outage = Outage switch
        {
            null => "outage not measured",
            { Ticks: 0 } when BalancerOutage is { } dropped =>
                $"outage about {Ages.Text(dropped)} behind a load balancer that asks Patroni, otherwise none",
            { Ticks: 0 } => "no outage",
            { } time => $"outage {Ages.Text(time)}",
        };
        var lost = Lost switch
        {
            null when LastCommit is { UtcDateTime: var last } => $"commits after {last:u} may be lost",
            null => "loss not measured",
            { Ticks: 0 } => "nothing lost",
            { } time => $"{Ages.Text(time)} of commits lost",
        };
        var recovery = RecoveryTime is { } work ? $"; recovery time {Ages.Text(work)}" : "";
        return $"{outage}{zabbix}; {lost}{recovery}";
    }
}
