namespace ZabbixDR;

/// <summary>A recovery run, from its journal.</summary>
[TypeData(nameof(Id), nameof(Title), nameof(Status), nameof(StartedAt), SerializationDepth = 3)]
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
    /// The later run that has changed what this one relies on; null if there is none. A superseded run can be neither
    /// resumed nor undone.
    /// </summary>
    public string? OvertakenBy { get; init; }

    /// <summary>Whether the journals allow Resume-DrRun. That command checks the nodes too.</summary>
    public bool CanResume { get; init; }

    /// <summary>
    /// Whether the recovery has an undo, and the run has neither passed its point of no return nor been undone or
    /// superseded. The undo checks the nodes too.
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

    /// <summary>
    /// The time from the start until the service worked again, without the time spent waiting at a confirmation prompt;
    /// null if the run has not succeeded.
    /// </summary>
    public TimeSpan? RecoveryTime { get; init; }

    /// <summary>
    /// The time in which PostgreSQL accepted no writes: from the last commit before, to the promotion. It includes the
    /// time before the run if the service was already down. Null if it was not measured.
    /// </summary>
    public TimeSpan? Outage { get; init; }

    /// <summary>
    /// The time until a Zabbix server was active again, for a point-in-time recovery and a failover; else null.
    /// </summary>
    public TimeSpan? ZabbixOutage { get; init; }

    /// <summary>
    /// The time of the old primary's last commit, in UTC. If that server is lost, it is the last commit that is kept.
    /// Null if it is not known.
    /// </summary>
    public DateTimeOffset? LastCommit { get; init; }

    /// <summary>
    /// The time range of the lost commits, up to the old primary's last one. Zero if nothing is lost. Null if that is
    /// not known, because the old primary is lost and may have had more.
    /// </summary>
    public TimeSpan? Lost { get; init; }

    /// <summary>The outage, the loss and the recovery time in one line; null if the run has not succeeded.</summary>
    public string? Impact { get; init; }

    /// <summary>What the run has left for you to do. The list does not change when you have done it.</summary>
    public IReadOnlyList<string> ToDo { get => field.Listed(); init; } = [];

    /// <summary>What came back, what was lost, and what was held back in the data that it has recovered.</summary>
    public IReadOnlyList<PgRecoveryFinding> Findings { get => field.Listed(); init; } = [];

    /// <summary>The archived files that a rebuild does not restore, for each host.</summary>
    public IReadOnlyList<DrOtherFiles> OtherFiles { get => field.Listed(); init; } = [];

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
