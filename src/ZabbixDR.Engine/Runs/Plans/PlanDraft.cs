namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>
/// What a plan decides from the state, its further facts and the request. A function that returns it reads nothing: it
/// uses the session only for the topology, the nodes' names and command lines. An architecture test keeps it so.
/// </summary>
internal sealed record PlanDraft(string Title, IReadOnlyList<DrPlanStep> Steps)
{
    public string? Loses { get; init; }

    public IReadOnlyList<string> Reverts { get; init; } = [];

    public IReadOnlyList<DrObservation> Observed { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public IReadOnlyList<string> ToDo { get; init; } = [];

    public static PlanDraft Undoing(DrPlan undone, IReadOnlyList<DrPlanStep> steps) =>
        new($"Undo run {undone.Id} ({undone.Title})", steps);

    /// <summary>Adds the time, the operator, and the durations of earlier runs.</summary>
    public DrPlan ToPlan(DeploymentSession deployment, string run, RecoveryRequest request) =>
        NewPlan.Of(deployment, run, request, Title, Steps) with
        {
            Loses = Loses,
            Reverts = Reverts,
            ToDo = ToDo,
            Observed = Observed,
        };

    public DrPlan ToUndoPlan(DeploymentSession deployment, string run, DrPlan undone) =>
        ToPlan(deployment, run, new UndoRequest(undone.Id)) with { Undoes = undone.Id };
}
