namespace ZabbixDR;

/// <summary>The recovery objectives for one failure.</summary>
/// <param name="Scenario">The failure.</param>
/// <param name="Rpo">
/// Recovery point objective: the maximum loss of data, expressed as a period of time; null if there is none.
/// </param>
/// <param name="Rto">
/// Recovery time objective: the maximum time until the service is back; null if there is none.
/// </param>
public sealed record RecoveryObjective(FailureScenario Scenario, TimeSpan? Rpo, TimeSpan? Rto)
{
    /// <summary>
    /// Usual objectives, with the longer value where a range is common. There is no usual maximum loss for damaged data
    /// and a full rebuild: it depends on the last backup.
    /// </summary>
    public static IReadOnlyList<RecoveryObjective> Usual { get; } =
    [
        new(FailureScenario.ServerFailure, TimeSpan.Zero, TimeSpan.FromSeconds(65)),
        new(FailureScenario.DatabaseFailoverSync, TimeSpan.Zero, TimeSpan.FromSeconds(30)),
        new(FailureScenario.DatabaseFailoverAsync, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(30)),
        new(FailureScenario.SiteLoss, TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(3)),
        new(FailureScenario.SiteLossWithoutQuorum, TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(15)),
        new(FailureScenario.DatabaseCorruption, null, TimeSpan.FromHours(1)),
        new(FailureScenario.FullRebuild, null, TimeSpan.FromHours(4)),
    ];
}
