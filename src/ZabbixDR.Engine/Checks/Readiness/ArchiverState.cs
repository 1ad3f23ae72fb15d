
namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// The primary archives its WAL. A failure counts only if it is later than the last success: pg_stat_archiver never
/// forgets last_failed_wal.
/// </summary>
internal sealed class ArchiverState : ICheck
{
    private const string Remedy =
        "Run Debug-DrDeployment Archiving. It finds the cause in the settings, the repository or PostgreSQL's log.";

    public string Id => "archiver.status";

    public string Title => "The primary archives its WAL";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPatroni(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var primary = await context.PrimaryAsync(cancellation).ConfigureAwait(false);
        var archiver = await context.Deployment.Postgres.GetArchiverAsync(primary.Node, cancellation)
            .ConfigureAwait(false);
        return [Judge(archiver, context.Thresholds.ArchiveAge)];
    }

    /// <summary>The result. All times are those of the server's clock.</summary>
    internal static DrCheck Judge(PgArchiver archiver, TimeSpan limit)
    {
        var expected = $"last success {Ages.Limit(limit)} ago";
        if (archiver.ArchiveMode == PgArchiveMode.Off)
        {
            return Verdict.Fail(
                archiver.Node,
                expected,
                "archive_mode off",
                "archive_mode is off: changes after the last backup cannot be recovered",
                "Run Enable-PgWalArchiving -Restart. It restarts the replicas first.");
        }

        if (archiver is { IsFailing: true, LastFailedTime: { } failed })
        {
            return Verdict.Fail(
                archiver.Node,
                expected,
                $"last attempt failed {Ages.Text(archiver.ObservedAt - failed)} ago",
                $"archiving {archiver.LastFailedWal} failed at {failed:u}, after the last success "
                + $"({When(archiver.LastArchivedTime)}); {archiver.FailedCount} attempts have failed",
                Remedy);
        }

        var remedy = archiver.ArchiveTimeout is null
            ? "Run Enable-PgWalArchiving: it sets archive_timeout. Without it, a segment waits until it is full."
            : Remedy;
        var result = archiver.LastArchivedTime is { } archived
            ? Verdict.OfAge(
                archiver.Node,
                $"the last archived segment, {archiver.LastArchivedWal},",
                archiver.ObservedAt - archived,
                limit,
                remedy) with
            { Expected = expected }
            : Verdict.Fail(archiver.Node, expected, "never", "no WAL has been archived yet", remedy);
        const string NoTimeout = "archive_timeout is 0: after a quiet time, the archive can be hours behind";
        return result.Status == CheckStatus.Pass && archiver.ArchiveTimeout is null
            ? Verdict.Warn(archiver.Node, expected, "no archive_timeout", NoTimeout, remedy)
            : result;
    }

    private static string When(DateTimeOffset? time) => time is { } known ? $"{known:u}" : "never";
}
