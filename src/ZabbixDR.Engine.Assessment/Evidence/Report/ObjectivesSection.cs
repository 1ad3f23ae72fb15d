namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>What each failure would cost, beside the objectives.</summary>
internal static class ObjectivesSection
{
    public static Html Of(ReportFacts facts) => $"""
        {Tone.Unread([facts.Objectives.Unknown?.Message])}
        {Html.If(facts.Objectives.Value is not null, Html.Table(
            ["Failure", "Data lost (RPO)", "Outage (RTO)", "Evidence"], (facts.Objectives.Value ?? []).Select(Row)))}
        {Html.If(facts.Topology.Objectives.Count == 0, $"<p>The topology file has no objectives.</p>")}
        """;

    private static Html[] Row(DrRecoveryObjective one) =>
    [
        $"<div class=\"failure\">{Name(one.Scenario)}</div>",
        Cell(one.ExpectedRpo, one.Rpo, one.RpoStatus),
        Cell(one.ExpectedRto, one.Rto, one.RtoStatus),
        $"<small>{Html.Words(string.Join(' ', one.Evidence))}</small>",
    ];

    private static Html Cell(TimeSpan? expected, TimeSpan? objective, DrObjectiveStatus status)
    {
        var value = expected is { } time ? Ages.Text(time) : "not measured";
        if (objective is not { } limit)
        {
            return Html.Whole(value);
        }

        var tone = status switch
        {
            DrObjectiveStatus.Met => Tone.Good,
            DrObjectiveStatus.Missed => Tone.Bad,
            _ => Tone.Unknown,
        };
        return $"""
            {tone.Tag($"{status}")} {Html.Whole(value)}<br>
            <small class="whole">objective {Ages.Text(limit)}</small>
            """;
    }

    private static string Name(FailureScenario scenario) => scenario switch
    {
        FailureScenario.ServerFailure => "A Zabbix server fails",
        FailureScenario.DatabaseFailoverSync => "Failover to a synchronous standby",
        FailureScenario.DatabaseFailoverAsync => "Failover to an asynchronous standby",
        FailureScenario.SiteLoss => "A site is lost",
        FailureScenario.SiteLossWithoutQuorum => "A site and etcd's quorum are lost",
        FailureScenario.DatabaseCorruption => "Data is damaged",
        _ => "Everything is lost",
    };
}
