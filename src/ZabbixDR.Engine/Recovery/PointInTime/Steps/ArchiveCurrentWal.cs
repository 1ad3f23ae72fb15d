using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Makes the primary archive all of its WAL, up to a commit that the step adds. PostgreSQL stops a recovery only at a
/// commit or an abort, so the newest changes can be recovered only if a later commit is in the archive. WAL after the
/// target stays there for another attempt. If archiving fails, a recovery to an archived target goes on.
/// </summary>
internal sealed record ArchiveCurrentWal : NodeStep
{
    /// <summary>The fact with the timeline of the archived segment.</summary>
    public const string Timeline = "archived.timeline";

    // Older segments are archived first, so this takes as long as the archive needs to catch up.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    // The archiver tries three times, a second apart, when a segment is closed.
    private static readonly TimeSpan s_usual = TimeSpan.FromSeconds(5);

    // It tries again after a minute.
    private static readonly TimeSpan s_longestStall = TimeSpan.FromSeconds(75);

    private StepState _look = StepState.NotDone("the primary's current WAL segment is not archived");

    public required string User { get; init; }
    public required IReadOnlyList<string> Write { get; init; }
    public required IReadOnlyList<string> Waiting { get; init; }

    /// <summary>The recovery, with its repository; null in a plan that waits for all repositories.</summary>
    public PointInTimeRequest? For { get; init; }

    /// <summary>The segment from which the primary's WAL is given up; null if it continues the archive.</summary>
    public string? GivenUpFrom { get; init; }

    public static ArchiveCurrentWal Plan(INode primary, PostgresSettings postgres, string run)
    {
        var write = Psql.OnCluster(
            postgres,
            $"SELECT pg_logical_emit_message(true, 'zabbixdr', '{run}')",
            "SELECT clock_timestamp() AT TIME ZONE 'UTC'",
            "SELECT pg_walfile_name(pg_switch_wal())");
        var waiting = Psql.OnCluster(postgres, ArchivedWal.Query);
        return new ArchiveCurrentWal
        {
            Id = "archive-wal",
            Node = primary.Name,
            What = "Commit a message, switch the WAL segment, and wait until it is archived",
            Why = "PostgreSQL stops a recovery only at a commit. Without a later commit in the archive, "
                + "the newest changes could not be recovered. WAL after the target stays in the archive.",
            Commands = [write.Shown, waiting.Shown, ArchiveBypass.Command],
            Preparatory = true,
            Idempotent = true,
            Proof = "The closed segment no longer has a .ready file, or the repository has the WAL for the target.",
            Undo = "Nothing to undo: the message is in the WAL only.",
            TimeLimit = s_limit,
            User = postgres.User,
            Write = [.. write.Arguments],
            Waiting = [.. waiting.Arguments],
        };
    }

    /// <summary>The step for a recovery. WAL of another history than the archive's is left where it is.</summary>
    public ArchiveCurrentWal Towards(PointInTimeRequest request, ArchiveConflict? conflict) => conflict is null
        ? this with { For = request }
        : this with
        {
            What = $"Do not archive the primary's WAL from {conflict.Segment} on",
            Why = "The archive has another history from that segment on, and the recovery follows the archive.",
            Commands = [],
            Proof = "There is nothing to do.",
            Undo = "Nothing to undo.",
            GivenUpFrom = conflict.Segment,
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(GivenUpFrom is null ? _look : DoneAt(GivenUpFrom, "does not continue the archive"));

    private static StepState DoneAt(string segment, string state) => StepState.Done($"{segment} {state}") with
    {
        Facts = new Dictionary<string, string> { [Timeline] = $"{Convert.ToInt32(segment[..8], 16)}" },
    };

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(
            new([Node!]) { NeedsPush = true, Patience = ArchiveBypass.LongPatience }, messages);
        var written = await Changed.RunAsync(Psql.Stored(User, Write), cancellation).ConfigureAwait(false);
        var (time, segment) = (written.Lines[^2], written.Lines[^1]);
        var (stalled, first, nextLook) = (ElapsedTimer.StartNew(), "", s_usual);
        await Poll.UpTo(s_pause).UntilAsync(IsEnoughArchivedAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsEnoughArchivedAsync()
        {
            var waiting = (await Seen.RunAsync(Psql.StoredQuery(User, Waiting), cancellation).ConfigureAwait(false))
                .Lines;
            if (ArchivedWal.IsIn(segment, waiting))
            {
                _look = DoneAt(segment, $"is archived, with a commit at {time}Z");
                return true;
            }

            if (waiting.Min(StringComparer.Ordinal) is { } oldest && oldest != first)
            {
                (first, nextLook) = (oldest, s_usual);
                stalled.Restart();
            }
            else if (For is { } request && stalled.Elapsed > nextLook)
            {
                if (await IsArchivedAsync(request, cancellation).ConfigureAwait(false))
                {
                    var reason = $"repository {request.Repository} has the WAL up to the target, "
                        + "and later WAL may stay in the old data only";
                    messages?.Report(new OperationMessage(
                        IsWarning: true, $"{Node} is failing to archive its WAL. The recovery continues: {reason}."));
                    _look = StepState.Done(reason);
                    return true;
                }

                nextLook = stalled.Elapsed < s_longestStall ? stalled.Elapsed + s_usual : throw ArchivingStalled(first);
            }

            return false;
        }
    }

    // With archive-async, one repository gets its WAL although another one fails. The latest state also needs the WAL
    // that is archived when the primary stops, which nothing would prove.
    private async Task<bool> IsArchivedAsync(PointInTimeRequest request, CancellationToken cancellation)
    {
        var judging = () => PathSelection.RequireAsync(Deployment, request.Search, isArchiving: false, cancellation);
        return request.Target.Kind != RecoveryTargetKind.Latest
            && (await DrException.TryAsync(judging).ConfigureAwait(false)).Value is not null;
    }

    /// <error>The recovery needs WAL that the primary fails to archive.</error>
    private DrException ArchivingStalled(string oldest) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        What,
        $"the recovery needs WAL that is not archived, and {oldest.Replace(".ready", "", StringComparison.Ordinal)} "
            + $"has been waiting for {s_longestStall.TotalSeconds:0} s",
        "Debug-DrDeployment finds the cause. Or choose a target within Get-PgRecoveryWindow.");
}
