namespace ZabbixDR;

/// <summary>The steps of a recovery in order, and the facts on which they are based. Exactly these steps run.</summary>
[TypeData(nameof(Id), nameof(Title), nameof(Loses), nameof(Steps), SerializationDepth = 3)]
public sealed record DrPlan
{
    /// <summary>
    /// The id of the run: its time in UTC and a random suffix, so that two hosts never create the same id.
    /// </summary>
    public required string Id { get; init; }

    /// <summary>The type of the recovery.</summary>
    public required string Runbook { get; init; }

    /// <summary>A short description.</summary>
    public required string Title { get; init; }

    /// <summary>The name of the deployment in the topology.</summary>
    public required string Deployment { get; init; }

    /// <summary>
    /// The addresses of the deployment's PostgreSQL servers. They distinguish deployments that have the same name.
    /// </summary>
    public IReadOnlyList<string> Servers { get => field.Listed(); init; } = [];

    /// <summary>The time when the plan was created, in UTC.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The user and host that created the plan.</summary>
    public required string CreatedBy { get; init; }

    /// <summary>The version of the module.</summary>
    public required string ModuleVersion { get; init; }

    /// <summary>The request from which the plan was created.</summary>
    public DrPlanRequest? Request { get; init; }

    /// <summary>
    /// What will be lost, as far as it is known, such as the time and the transactions that a recovery undoes; null if
    /// nothing is lost.
    /// </summary>
    public string? Loses { get; init; }

    /// <summary>
    /// The changes by Zabbix users that a point-in-time recovery undoes, from the audit log when the plan was made.
    /// </summary>
    public IReadOnlyList<string> Reverts { get => field.Listed(); init; } = [];

    /// <summary>What will be left for you to do, such as hosts to bring back. The run may add to it.</summary>
    public IReadOnlyList<string> ToDo { get => field.Listed(); init; } = [];

    /// <summary>The archived files that a rebuild does not restore, for each host; null if there are none.</summary>
    public IReadOnlyList<DrOtherFiles>? OtherFiles { get => field?.Listed(); init; }

    /// <summary>The run that this plan undoes; null if it undoes none.</summary>
    public string? Undoes { get; init; }

    /// <summary>
    /// The facts on which the plan is based. They must still be true when it runs. Values that change all the time are
    /// not included.
    /// </summary>
    public IReadOnlyList<DrObservation> Observed { get => field.Listed(); init; } = [];

    /// <summary>The steps in order.</summary>
    public required IReadOnlyList<DrPlanStep> Steps { get => field.Listed(); init; }

    /// <summary>
    /// The sum of the expected durations of the steps, or null if one of them was never measured. Where steps run at
    /// the same time, the slowest one counts.
    /// </summary>
    public TimeSpan? Expected =>
        Steps.Count > 0 && Steps.All(step => step.Expected is not null) ? Duration() : null;

    private TimeSpan Duration() => StepOrder
        .Follow<TimeSpan>(Steps, (step, ends) => ends.DefaultIfEmpty().Max() + step.Expected!.Value).Max();
}
