using System.Globalization;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>
/// Verifies that a recovery to the latest state has reached the last commit that <see cref="SaveWal"/> has found.
/// PostgreSQL takes a missing or damaged segment for the end of the WAL, and reports success.
/// </summary>
internal sealed record VerifyLastCommit : StandaloneServerStep
{
    public const string MissedId = nameof(LastCommitMissed);
    public const string NewerTimelineId = nameof(LastCommitOnNewerTimeline);

    private StepState _look = StepState.NotDone("the end of the recovery was not compared yet");

    public required string File { get; init; }

    /// <summary>The timeline that the user has named; null for that of the old data.</summary>
    public int? Timeline { get; init; }

    /// <summary>The timeline that the recovery follows; null if the old data is known to be on it.</summary>
    public int? Followed { get; init; }

    /// <summary>Whether the user has agreed to an earlier end.</summary>
    public bool MayMiss { get; init; }

    public static VerifyLastCommit Plan(ServerToRecover server, StandaloneServer copy, string saved) => new()
    {
        Id = "verify-last-commit",
        Node = server.Node.Name,
        What = "Verify that the recovery has reached the last commit in the old WAL",
        Why = "PostgreSQL treats a missing or damaged segment as the end of the WAL.",
        Commands = [$"cat {saved}/last-commit"],
        Idempotent = true,
        Proof = "PostgreSQL's log says that it replayed up to that position.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Server = copy,
        File = $"{saved}/last-commit",
    };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await ReadAsync(Deployment, cancellation).ConfigureAwait(false) is not var (own, last)
            || (Timeline ?? own) != own)
        {
            _look = StepState.Done("no commit of this timeline could be read in the old WAL");
            return;
        }

        // The plan knows only archived timelines. Positions on another one say nothing about this commit.
        if (own > Followed)
        {
            throw LastCommitOnNewerTimeline(own);
        }

        await EnsureAsync(cancellation).ConfigureAwait(false);
        var (_, log) = await Server.LookAsync(Seen, cancellation).ConfigureAwait(false);
        if (log.RedoneTo >= last)
        {
            _look = StepState.Done($"the last commit, at {last}, is replayed");
            return;
        }

        var finding = $"the old WAL has a commit at {last}, but the recovery ended at {log.RedoneTo}";
        _look = MayMiss ? StepState.Done(finding) : throw LastCommitMissed(finding);
        messages?.Report(new OperationMessage(IsWarning: true, $"Commits are lost: {finding}."));
    }

    /// <summary>The last commit in the old WAL; null if none could be read.</summary>
    public async Task<(int Timeline, PgLsn At)?> ReadAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var text = await NodeFiles.ReadTextAsync(deployment.Nodes.Get(Node!), File, cancellation, Server.Settings.User)
            .ConfigureAwait(false);
        return text?.Trim().Split(' ') is [var timeline, var position]
            ? (int.Parse(timeline, CultureInfo.InvariantCulture), PgLsn.Parse(position))
            : null;
    }

    /// <error>The old server was on a timeline that was not archived when the recovery was planned.</error>
    private DrException LastCommitOnNewerTimeline(int timeline) => DrException.Of(
        DrErrorKind.InvalidData,
        Node,
        What,
        $"the last commit is on timeline {timeline}, but the recovery has followed timeline {Followed}, because "
            + "the newer one was not archived before this run",
        "This data is not in use.");

    /// <error>A recovery to the latest state has ended before the last commit in the old server's WAL.</error>
    private DrException LastCommitMissed(string finding) => DrException.Of(
        DrErrorKind.InvalidData,
        Node,
        What,
        $"{finding}: a segment in between is missing or damaged",
        Server.Elsewhere is null
            ? "This data is not in use."
            : "This data is not in use. If the old data can still start, a rollback returns to it without data loss.");
}
