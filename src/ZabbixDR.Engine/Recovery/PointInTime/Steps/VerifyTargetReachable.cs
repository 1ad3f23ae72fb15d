using System.Text.Json.Serialization;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Checks once more that the target can be reached, as the last check before anything stops.</summary>
internal sealed record VerifyTargetReachable : RunStep
{
    public required PointInTimeRequest Request { get; init; }
    public required int Timeline { get; init; }

    /// <summary>
    /// Where the planning has found the transaction or the restore point; null if it has not. A second search would
    /// read all WAL that was written since, and that of each abandoned timeline.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Position { get; init; }

    public static VerifyTargetReachable Plan(PointInTimeRequest request, RecoveryPath path) => new()
    {
        Id = "verify-target",
        What = $"Verify that {path.Set.Label} and the WAL of timeline {path.Timeline} reach {request.Target}",
        Why = "Nothing has been stopped yet. If archived WAL were missing, "
            + "the recovered server would not start, or data would be lost.",
        Commands = ["(pgBackRest) info, repo-ls of the archive, archive-get of its newest segments"],
        Preparatory = true,
        Idempotent = true,
        Proof = "The database is on that timeline, or the user named it. "
            + "The repository has the set and all WAL from its start to the target.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = 3 * ReadRepositories.DefaultTimeLimit,
        Request = request with { Set = path.Set.Label, Repository = path.Set.Repository },
        Timeline = path.Timeline,
        Position = path.At?.ToString(),
    };

    public RecoverySearch ToSearch() =>
        Request.Search with { Commit = Position is null ? null : PgLsn.Parse(Position) };

    // The target may have been archived only after the planning.
    public override RunStep KnowingOnly(DrPlanStep planned) =>
        planned is VerifyTargetReachable { Position: null } ? this with { Position = null } : this;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (_, path) = await PathSelection.RequireAsync(Deployment, ToSearch(), isArchiving: false, cancellation)
            .ConfigureAwait(false);
        return path.Timeline == Timeline ? StepState.Done(path.Why) : throw TimelineMoved(path);
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;

    /// <error>The database changed its timeline after the plan was made.</error>
    private DrException TimelineMoved(RecoveryPath path) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Finding a recovery path to {Request.Target} on timeline {Timeline}",
        $"the database is on timeline {path.Timeline} now: it was recovered or promoted after the plan was made",
        "Run the command again to make a new plan.");
}
