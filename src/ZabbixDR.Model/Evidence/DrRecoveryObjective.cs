namespace ZabbixDR;

/// <summary>The recovery objectives for a failure, compared with live settings and measured runs.</summary>
[TypeData(nameof(Scenario), nameof(RpoStatus), nameof(RtoStatus), nameof(Evidence))]
public sealed record DrRecoveryObjective
{
    /// <summary>The failure.</summary>
    public required FailureScenario Scenario { get; init; }

    /// <summary>Recovery point objective: the maximum loss of data; null if the topology has none.</summary>
    public TimeSpan? Rpo { get; init; }

    /// <summary>The data loss that is currently expected, expressed as a period of time; null if unknown.</summary>
    public TimeSpan? ExpectedRpo { get; init; }

    /// <summary>Whether the recovery point objective would be met.</summary>
    public required DrObjectiveStatus RpoStatus { get; init; }

    /// <summary>Recovery time objective: the maximum outage; null if the topology has none.</summary>
    public TimeSpan? Rto { get; init; }

    /// <summary>
    /// The expected outage; null if unknown. If no run was measured, it is the delay caused by the settings alone, and
    /// the real outage is longer.
    /// </summary>
    public TimeSpan? ExpectedRto { get; init; }

    /// <summary>Whether the recovery time objective would be met.</summary>
    public required DrObjectiveStatus RtoStatus { get; init; }

    /// <summary>Where the expected values come from, or why there are none.</summary>
    public required IReadOnlyList<string> Evidence { get => field.Listed(); init; }
}
