namespace ZabbixDR.Engine.Runs;

/// <summary>The result of a step's check.</summary>
/// <param name="IsDone">Whether the step is done.</param>
/// <param name="Detail">The observed state.</param>
internal sealed record StepState(bool IsDone, string Detail)
{
    /// <summary>The fact that marks a step as incomplete. As a fact, earlier versions can read it.</summary>
    public const string IncompleteFact = "incomplete";

    /// <summary>The fact with the tasks for the user that only the step's work could find, one on each line.</summary>
    public const string ToDoFact = "toDo";

    /// <summary>The fact with the step's findings about recovered data, as JSON.</summary>
    public const string FindingsFact = "findings";

    /// <summary>Whether a part of the step has failed, without which the run continues.</summary>
    public bool IsIncomplete => Facts.ContainsKey(IncompleteFact);

    /// <summary>Observed values by name, for the run's result. The journal stores them.</summary>
    public IReadOnlyDictionary<string, string> Facts { get; init; } = new Dictionary<string, string>();

    public static StepState Done(string detail) => new(true, detail);

    public static StepState NotDone(string detail) => new(false, detail);

    /// <summary>A part has failed. The run continues, later waits name it, and a resumed run tries again.</summary>
    public static StepState Incomplete(string failure) =>
        new(true, failure) { Facts = new Dictionary<string, string> { [IncompleteFact] = "true" } };
}
