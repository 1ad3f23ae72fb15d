namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>
/// What a plan means for the service, in the words of its question. It is derived from the plan and not stored, so the
/// plans of earlier versions have one too.
/// </summary>
/// <param name="Keeps">What is not lost.</param>
/// <param name="Downtime">From when to when the service is down, without a figure.</param>
/// <param name="Rollback">Until when the run can be rolled back.</param>
internal sealed record PlanOutline(string Keeps, string Downtime, string Rollback)
{
    public const string NoDowntime = "none: this stops neither Zabbix nor PostgreSQL";
    public const string NoRollback = "not possible";

    /// <summary>What is lost, if the plan's own text does not say all.</summary>
    public string? Loses { get; init; }

    /// <summary>Other effects that cannot be undone.</summary>
    public IReadOnlyList<string> Beware { get; init; } = [];

    /// <summary>The downtime of a resumed run whose second question is answered already.</summary>
    public string? DowntimeAfterYes { get; init; }

    /// <summary>The phases, in any order. One that no step begins is left out.</summary>
    public IReadOnlyList<PlanPhase> Phases { get; init; } = [];

    /// <summary>The first and the last step of the downtime. Their earlier durations give its estimate.</summary>
    public (DrPlanStep? First, DrPlanStep? Last) Down { get; init; }
}

/// <summary>Consecutive steps that the user sees as one.</summary>
/// <param name="Name">What they do, in the imperative.</param>
/// <param name="Begins">The phase begins at the first step for which this is true.</param>
internal sealed record PlanPhase(string Name, Predicate<DrPlanStep> Begins)
{
    public static PlanPhase First(string name) => new(name, _ => true);

    public static PlanPhase From<TStep>(string name)
        where TStep : DrPlanStep => new(name, step => step is TStep);
}
