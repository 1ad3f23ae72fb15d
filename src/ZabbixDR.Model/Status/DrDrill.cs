namespace ZabbixDR;

/// <summary>The result of a rehearsal: the loss of a site, simulated while the service keeps running.</summary>
[TypeData(nameof(Site), nameof(Passed), nameof(Outage), nameof(Elapsed), SerializationDepth = 4)]
public sealed record DrDrill
{
    /// <summary>The site that was assumed to be lost.</summary>
    public required string Site { get; init; }

    /// <summary>The start, in UTC.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The duration of the rehearsal.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <summary>True if nothing failed.</summary>
    public bool Passed =>
        Restore.Passed && Checks.All(check => check.Status is not (CheckStatus.Fail or CheckStatus.Error));

    /// <summary>
    /// The expected outage: until the service comes back automatically, or the duration of the plan's steps in earlier
    /// runs. Add the time that an operator needs to decide. Null if it was not measured.
    /// </summary>
    public TimeSpan? Outage { get; init; }

    /// <summary>Each part of the rehearsal with its result, in order.</summary>
    public required IReadOnlyList<DrCheck> Checks { get => field.Listed(); init; }

    /// <summary>
    /// The plan of Invoke-DrFailover for this loss; null if the service comes back automatically, or if there is no
    /// plan.
    /// </summary>
    public DrPlan? Plan { get; init; }

    /// <summary>The restore of the newest backup at another site.</summary>
    public required PgRestoreDrill Restore { get; init; }
}
