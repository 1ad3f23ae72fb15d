namespace ZabbixDR;

/// <summary>A recovery run, from its journal.</summary>
public record DrRun
{
    /// <summary>The id of the run.</summary>
    public required string Id { get; init; }

    /// <summary>The type of the recovery.</summary>
    public required string Runbook { get; init; }

    /// <summary>A short description.</summary>
    public required string Title { get; init; }

    /// <summary>The state of the run.</summary>
    public required DrRunStatus Status { get; init; }

    /// <summary>The run that this one undoes; null if it undoes none.</summary>
    public string? Undoes { get; init; }

    /// <summary>The run that undoes this one; null if there is none.</summary>
    public string? UndoneBy { get; init; }

    /// <summary>
    /// Whether the recovery has an undo, and the run has neither passed its point of no return nor been undone.
    /// The undo checks the nodes too.
    /// </summary>
    public bool CanUndo { get; init; }

    /// <summary>The start, in UTC.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The end, in UTC; null if the journal has no end.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>
    /// The time from the start to the end, including times when nobody worked on the run; null if it has not ended.
    /// </summary>
    public TimeSpan? Elapsed => EndedAt - StartedAt;

    /// <summary>The user and host that ran it last.</summary>
    public required string Operator { get; init; }

    /// <summary>The steps.</summary>
    public required IReadOnlyList<DrStepResult> Steps { get => field.Listed(); init; }

    /// <summary>Where its journal was found: <c>here</c> for the management host, and the names of nodes.</summary>
    public required IReadOnlyList<string> FoundAt { get => field.Listed(); init; }

    /// <summary>The number of completed steps.</summary>
    public int Done => Steps.Count(step => step.Status is DrStepStatus.Done or DrStepStatus.AlreadyDone);

    /// <summary>The current step: the one that failed, was begun, or comes next; null if all steps are done.</summary>
    public DrStepResult? At =>
        Steps.FirstOrDefault(step => step.Status == DrStepStatus.Failed)
        ?? Steps.FirstOrDefault(step => step.Status == DrStepStatus.Begun)
        ?? Steps.FirstOrDefault(step => step.Status == DrStepStatus.Waiting);
}
