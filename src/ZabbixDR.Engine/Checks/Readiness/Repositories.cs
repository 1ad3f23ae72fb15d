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
    /// in WAL. A repository whose own newest set is too old is a warning: after a loss it may be the only one.
    /// </summary>
    public static DrCheck JudgeNewest(
        StanzaContent content,
        Func<PgBackRestBackup, bool> chosen,
        string kind,
        DateTimeOffset now,
        TimeSpan limit,
        string type)
    {
        var ofEach = content.Backups.Where(chosen).OrderByDescending(backup => backup.StoppedAt)
            .DistinctBy(backup => backup.Repository).ToList();
        if (ofEach is not [var newest, ..])
        {
            return IfUnknown(content, Ages.Limit(limit)) ?? NoBackup(Ages.Limit(limit));
        }

        var ofAll = Judge(newest, "", "");
        var behind = ofEach[^1];
        var ofOne = Judge(behind, $" in repository {behind.Repository}", $" -Repository {behind.Repository}");
        return (ofAll.Status, ofOne.Status) is (CheckStatus.Pass, CheckStatus.Fail)
            ? ofOne with { Status = CheckStatus.Warn }
            : ofAll;

        DrCheck Judge(PgBackRestBackup set, string place, string parameter) => Verdict.OfAge(
            null,
            $"the newest {kind}{place}, {set.Label},",
            now - set.StoppedAt,
            limit,
            $"Run Invoke-PgBackRestBackup -Type {type}{parameter}, and find out why the schedule did not run.");
    }
}
