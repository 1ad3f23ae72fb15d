using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Decides which path a recovery takes. Recoveries, drills, tests of a target and the readiness checks all use it. It
/// asks the cluster for its current timeline, and follows another one only if the search names it. The path must start
/// with an intact backup set and reach the target without missing WAL.
/// </summary>
public static class PathSelection
{
    /// <summary>
    /// Decides whether the cluster can be recovered to a target now, from the archived WAL. A real recovery is judged
    /// in the same way right before the service is stopped.
    /// </summary>
    /// <param name="timeLimit">The time limit for each repository listing.</param>
    /// <returns>
    /// The verdict, with the reason and a remedy if the target is unreachable. And the repositories that were not read.
    /// </returns>
    /// <exception cref="DrException">
    /// Those of <see cref="ReadRecoveryWindows"/>. The answer is then unknown.
    /// </exception>
    public static Task<TargetVerdict> RunAsync(
        DeploymentSession deployment, RecoverySearch search, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var (scope, source) = (search.ScopeIn(deployment), (search.Repository, search.Set));
        return ReadRecoveryWindows.InScopeAsync(
            deployment, scope, source, timeLimit, JudgeInAsync, cancellation, one => one.Target.IsReachable);

        async Task<TargetVerdict> JudgeInAsync(RecoveryWindows windows) => new(
            await TestAsync(deployment, search with { Repository = null }, windows, cancellation).ConfigureAwait(false),
            windows.Failures);
    }

    private static async Task<PgRecoveryTarget> TestAsync(
        DeploymentSession deployment, RecoverySearch search, RecoveryWindows windows, CancellationToken cancellation)
    {
        var verdict = await JudgeAsync(deployment, search, windows, archiving: null, cancellation)
            .ConfigureAwait(false);
        return new PgRecoveryTarget
        {
            Target = search.Target,
            IsReachable = verdict.Path is not null,
            Reason = verdict.Reason,
            Set = verdict.Path?.Set.Label,
            Repository = verdict.Path?.Set.Repository,
            Timeline = verdict.Path?.Timeline,
            Remediation = verdict.Path is null ? verdict.Remedy : null,
        };
    }

    /// <summary>Returns the path, or throws if there is none.</summary>
    /// <param name="isArchiving">
    /// Whether the primary, if there is one, archives its remaining WAL before the recovery starts. If false, only the
    /// WAL that is already archived counts.
    /// </param>
    /// <exception cref="DrException">
    /// <c>RecoveryTargetUnreachable</c>, <c>RecoveryPathAmbiguous</c>, and those of <see cref="ReadRecoveryWindows"/>.
    /// </exception>
    internal static Task<FoundPath> RequireAsync(
        DeploymentSession deployment, RecoverySearch search, bool isArchiving, CancellationToken cancellation) =>
        ReadRepositories.InScopeAsync(
            search.ScopeIn(deployment),
            scope => FindRecoveryPath.ListAsync(deployment, search, cancellation, scope),
            async listing =>
            {
                var windows = await ReadRecoveryWindows.ComputeAsync(deployment, listing, [], search.Set, cancellation)
                    .ConfigureAwait(false);
                var path = RequireAsync(deployment, search, windows, isArchiving, cancellation);
                return new FoundPath(windows, await path.ConfigureAwait(false));
            });

    /// <summary>Does the same with windows that were already read.</summary>
    internal static async Task<RecoveryPath> RequireAsync(
        DeploymentSession deployment, RecoverySearch search, RecoveryWindows windows, bool isArchiving,
        CancellationToken cancellation)
    {
        var archiving = isArchiving ? windows.Read.Cluster.Primary : null;
        var verdict = await JudgeAsync(deployment, search, windows, archiving, cancellation).ConfigureAwait(false);
        if (verdict.Path is { } path)
        {
            return path;
        }

        var refusal = verdict.IsAmbiguous
            ? RecoveryPathAmbiguous(search, verdict)
            : RecoveryTargetUnreachable(search, verdict, windows);

        // A repository that could not be read may have what seems to be missing.
        throw refusal.CausedBy(windows.Failures.Count == 0 ? verdict.Instead : null);
    }

    // Transaction IDs wrap around: half of them are in the future (PostgreSQL, "Transactions and Identifiers").
    internal static bool IsToCome(uint transaction, uint next) => unchecked((int)(transaction - next)) >= 0;

    private static async Task<RecoveryVerdict> JudgeAsync(
        DeploymentSession deployment, RecoverySearch search, RecoveryWindows windows, PrimaryNode? archiving,
        CancellationToken cancellation)
    {
        if (search is { Target.Kind: RecoveryTargetKind.Xid, Timeline: null }
            && await NextTransactionAsync(deployment, windows, cancellation).ConfigureAwait(false) is { } next
            && IsToCome(uint.Parse(search.Target.Value!, CultureInfo.InvariantCulture), next))
        {
            return ChooseRecoveryPath.NotAssigned(next);
        }

        var path = new ChooseRecoveryPath(windows, search, archiving);
        var isNamed = path.Followed.Count > 0
            && search.Target.Kind is RecoveryTargetKind.Xid or RecoveryTargetKind.Name;
        var verdict = isNamed
            ? await FindInWalAsync(deployment, search, windows, path, archiving, cancellation).ConfigureAwait(false)
            : path.Choose();
        if (verdict.Path is { } found && !windows.HasListed(found, search.Target))
        {
            return RecoveryVerdict.Unlisted;
        }

        var commits = Commits(deployment, windows, cancellation);
        var verified = await new VerifyPath(windows, path, commits).RunAsync(search, verdict).ConfigureAwait(false);
        return search.Target.Kind == RecoveryTargetKind.Latest && verified.Path is { Gap: null } chosen
            ? verified with
            {
                Path = chosen with
                {
                    LastCommit = await new FindLastCommit(windows, commits).RunAsync(chosen).ConfigureAwait(false),
                },
            }
            : verified;
    }

    private static async Task<RecoveryVerdict> FindInWalAsync(
        DeploymentSession deployment, RecoverySearch search, RecoveryWindows windows, ChooseRecoveryPath path,
        PrimaryNode? archiving, CancellationToken cancellation)
    {
        uint? xid = search.Target.Kind == RecoveryTargetKind.Xid
            ? uint.Parse(search.Target.Value!, CultureInfo.InvariantCulture)
            : null;

        // A plan and its steps ask for the same commit. After a recovery, another transaction can have its number.
        // So the position at which it was seen is only tried first, and never decides between timelines.
        var verdict = search is { Commit: null, Timeline: not null } && search.SeenIn(deployment) is { } seen
            ? await FindAsync(search with { Commit = seen }).ConfigureAwait(false)
            : null;
        verdict ??= await FindAsync(search).ConfigureAwait(false);
        if (xid is not null && verdict?.Path?.At is { } commit)
        {
            deployment.SeenCommits[xid.Value] = commit;
        }

        return verdict ?? (archiving is null ? path.NotInWal() : path.SearchAgain());

        Task<RecoveryVerdict?> FindAsync(RecoverySearch one) =>
            new FindInWal(deployment, one, windows).RunAsync(path, cancellation);
    }

    /// <summary>Describes what a recovery loses, for the first line of its plan.</summary>
    internal static async Task<RecoveryLoss> LossAsync(
        DeploymentSession deployment, RecoverySearch search, RecoveryWindows windows, RecoveryPath path,
        CancellationToken cancellation)
    {
        try
        {
            var next = await NextTransactionAsync(deployment, windows, cancellation).ConfigureAwait(false);
            var commits = Commits(deployment, windows, cancellation);
            return await new FindRecoveryLoss(windows, commits, next, Clock.Now)
                .RunAsync(search.Target, path).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            return new RecoveryLoss($"{FindRecoveryLoss.Unknown}: {failure.Finding}", search.Target.AsTime);
        }
    }

    private static async Task<uint?> NextTransactionAsync(
        DeploymentSession deployment, RecoveryWindows windows, CancellationToken cancellation) =>
        windows.Read.Cluster.Primary is { } primary
            ? await deployment.Postgres.GetNextTransactionAsync(primary.Node, cancellation).ConfigureAwait(false)
            : null;

    private static ReadCommits Commits(
        DeploymentSession deployment, RecoveryWindows windows, CancellationToken cancellation) =>
        async (repository, segment) =>
        {
            var answer = await ReadRecoveryWindows.FindAsync(
                deployment, windows.Read, repository, segment, WalQuestion.Commits, cancellation).ConfigureAwait(false);
            return answer.Commits;
        };

    private static string Tried(RecoverySearch search)
    {
        var timeline = search.Timeline is { } number ? $" along timeline {number}" : "";
        var set = search.Set is null ? "" : $" from {search.Set}";
        return $"Finding a path to {search.Target}{timeline}{set}";
    }

    /// <error>The backups and the archived WAL do not reach the target, as after a WAL gap.</error>
    private static DrException RecoveryTargetUnreachable(
        RecoverySearch search, RecoveryVerdict verdict, RecoveryWindows windows) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried(search),
        string.Join("; ", windows.Failures.Select(failure => failure.Message).Prepend(verdict.Reason)),
        verdict.Remedy);

    /// <error>Several timelines could be meant, so -TargetTimeline must name one.</error>
    private static DrException RecoveryPathAmbiguous(RecoverySearch search, RecoveryVerdict verdict) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            Tried(search),
            verdict.Reason,
            verdict.Remedy);
}
