using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The common part of the checks of backups.</summary>
internal static class Repositories
{
    /// <summary>
    /// The result if no repository could be read; null if at least one could. A repository without the stanza could be
    /// read.
    /// </summary>
    public static DrCheck? IfUnknown(StanzaContent content, string expected) =>
        content is { Backups.Count: 0, Failures: [var failure, ..] } && failure.Kind != DrErrorKind.NotFound
            ? Verdict.Unknown(failure, expected)
            : null;

    /// <summary>The sets of the database that runs now. Those from before a major upgrade do not recover it.</summary>
    public static async Task<IReadOnlyList<PgBackRestBackup>> OwnSetsAsync(
        CheckContext context, StanzaContent content, CancellationToken cancellation)
    {
        var (primary, _) = await DrException.TryAsync(() => context.PrimaryAsync(cancellation)).ConfigureAwait(false);
        return [.. content.BackupsOf(primary?.SystemIdentifier)];
    }

    /// <summary>The result if there is no such backup.</summary>
    public static DrCheck NoBackup(string expected) => Verdict.Fail(
        null,
        expected,
        "none",
        "there is no such backup",
        "Run Invoke-PgBackRestBackup -Type Full. After a major upgrade, Initialize-PgBackRestStanza -Upgrade first.");

    /// <summary>
    /// Checks the age of the newest of some backup sets. It counts from the end of the backup: later changes are only
    /// in WAL.
    /// </summary>
    public static DrCheck JudgeNewest(
        StanzaContent content,
        Func<PgBackRestBackup, bool> chosen,
        string kind,
        DateTimeOffset now,
        TimeSpan limit,
        string type)
    {
        var newest = content.Backups.Where(chosen).MaxBy(backup => backup.StoppedAt);
        if (newest is null)
        {
            return IfUnknown(content, Ages.Limit(limit)) ?? NoBackup(Ages.Limit(limit));
        }

        var subject = $"the newest {kind}, {newest.Label},";
        var remedy = $"Run Invoke-PgBackRestBackup -Type {type}, and find out why the schedule did not run.";
        return Verdict.OfAge(null, subject, now - newest.StoppedAt, limit, remedy);
    }
}
