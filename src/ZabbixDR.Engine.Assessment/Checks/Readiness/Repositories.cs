namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The common part of the checks of backups.</summary>
internal static class Repositories
{
    /// <summary>The system identifier of the database that runs now; null if there is no primary to ask.</summary>
    public static string? Database(DeploymentState state) => state.Primary?.Postgres.Status?.SystemIdentifier;

    /// <summary>The sets from which the database that runs now can be recovered.</summary>
    public static IReadOnlyList<PgBackRestBackup> UsableSets(DeploymentState state) =>
        [.. state.Backups.Value?.UsableBackupsOf(Database(state)) ?? []];

    /// <summary>
    /// A result about some sets, and an Error for each repository that could not be read. That there is no such set
    /// is known only if all were read.
    /// </summary>
    /// <param name="result">The result; null if there is no such set.</param>
    /// <param name="expected">The expected value.</param>
    public static IEnumerable<DrCheck> WithUnread(DeploymentState state, DrCheck? result, string expected)
    {
        var unread = Unexamined.Repositories(state, expected);
        return result is null ? unread.DefaultIfEmpty(NoBackup(state, expected)) : unread.Prepend(result);
    }

    /// <summary>
    /// Checks the age of the newest of some backup sets. It counts from the end of the backup: later changes are only
    /// in WAL. A repository whose own newest set is too old is a warning: after a loss it may be the only one.
    /// The sets are dated by the primary's clock, so <paramref name="now"/> must be by that clock too.
    /// </summary>
    /// <returns>Null if there is no set.</returns>
    public static DrCheck? OfNewest(
        IEnumerable<PgBackRestBackup> sets, string kind, DateTimeOffset now, TimeSpan limit, string type)
    {
        var ofEach = ClockSkew.NewestFirst(sets, backup => backup.StoppedAt, now)
            .DistinctBy(backup => backup.Repository).ToList();
        if (ofEach is not [var newest, ..])
        {
            return null;
        }

        var ofAll = OfSet(newest, "", "");
        var behind = ofEach[^1];
        var ofOne = OfSet(behind, $" in repository {behind.Repository}", $" -Repository {behind.Repository}");
        return (ofAll.Status, ofOne.Status) is (CheckStatus.Pass, CheckStatus.Fail)
            ? ofOne with { Status = CheckStatus.Warn }
            : ofAll;

        DrCheck OfSet(PgBackRestBackup set, string place, string parameter) => Verdict.OfAge(
            null,
            $"the newest usable {kind}{place}, {set.Label},",
            now - set.StoppedAt,
            limit,
            $"Run Invoke-PgBackRestBackup -Type {type}{parameter}, and find out why the schedule did not run.",
            $"See backup.label, then run Invoke-PgBackRestBackup -Type Full{parameter}.");
    }

    private static DrCheck NoBackup(DeploymentState state, string expected)
    {
        const string Damaged = "See backup.page-errors.";
        const string Remedy = "Run Invoke-PgBackRestBackup -Type Full. "
            + "After a major upgrade, run Initialize-PgBackRestStanza -Upgrade first.";

        // A backup cannot work without the stanza, and a new stanza would hide storage that is only not mounted.
        if (state.Backups.Value is { Repositories: [], Failures: [var missing, ..] })
        {
            return Verdict.Fail(null, expected, "none", missing.Finding, missing.Remedy ?? Remedy);
        }

        var sets = state.Backups.Value?.InServiceOf(Database(state)).ToList() ?? [];
        var hasDamaged = sets.Exists(set => set is { IsDamaged: true, IsPastRetention: false });
        var (finding, remedy) = (hasDamaged, sets.Exists(set => set.IsPastRetention)) switch
        {
            (true, false) => ("each such backup is damaged", Damaged),
            (true, true) => ("each such backup is damaged, or is past the retention", Damaged),
            (false, true) =>
                ("each such backup is past the retention, and can be restored only to the time when it ended", Remedy),
            _ => ("there is no such backup", Remedy),
        };
        return Verdict.Fail(null, expected, "none", finding, remedy);
    }
}
