namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>
/// A label that makes backups into one repository fail with error 106. pgBackRest requires a new label to sort after
/// all sets of the repository, and after all manifests in backup.history, where removed sets stay (backupLabelCreate in
/// src/command/backup).
/// </summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Label">The label that sorts last.</param>
/// <param name="Until">The time from which backups work again by themselves.</param>
internal sealed record FutureLabel(int Repository, string Label, DateTimeOffset Until)
{
    // The label of a backup that has just begun is up to a second ahead, and the clock was read a moment earlier.
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(10);

    /// <summary>False if only differential and incremental backups fail. A full backup then ends the fault.</summary>
    public bool BlocksFull { get; init; }

    /// <summary>The newest full set with a label in the future; null if only the history has such labels.</summary>
    public PgBackRestBackup? Set { get; init; }

    /// <summary>Whether the set has the right time, and only its label is in a time zone east of UTC.</summary>
    public bool IsOfTimeZone { get; init; }

    /// <summary>Whether an earlier full set is known to reach as far, so that <see cref="Set"/> may go.</summary>
    public bool HasEarlierSet { get; init; }

    /// <summary>The files in backup.history that block a full backup, as paths in the repository.</summary>
    public IReadOnlyList<string> HistoryFiles { get; init; } = [];

    public string UntilText => Until.ToString("u", CultureInfo.InvariantCulture);

    public string Finding =>
        $"the backup label {Label} in repository {Repository} is in the future, so pgBackRest refuses "
        + $"{(BlocksFull ? "full" : "differential and incremental")} backups until {UntilText} (error 106)";

    /// <summary>Finds the label; null if none blocks a backup.</summary>
    /// <param name="repository">The repository's number.</param>
    /// <param name="backups">The sets of all repositories.</param>
    /// <param name="history">The paths of the files in the repository's backup.history.</param>
    /// <param name="now">The time by the primary's clock.</param>
    public static FutureLabel? In(
        int repository, IEnumerable<PgBackRestBackup> backups, IReadOnlyList<string> history, DateTimeOffset now)
    {
        var sets = backups.Where(set => set.Repository == repository).ToList();
        var last = sets.Select(set => set.Label).Concat(history).Select(BackupLabel.In).OfType<BackupLabel>()
            .MaxBy(label => label.Text, StringComparer.Ordinal);
        if (last is null || !IsAhead(last.Text))
        {
            var own = sets.Find(set => set.Label == last?.Text);
            return last?.OwnTime - now > s_margin
                ? new(repository, last!.Text, last.OwnTime) { IsOfTimeZone = own?.StartedAt - now <= s_margin }
                : null;
        }

        var fulls = sets.Where(set => set.Type == PgBackRestBackupType.Full).ToLookup(set => IsAhead(set.Label));
        var ahead = fulls[true].MaxBy(set => set.Label, StringComparer.Ordinal);
        return new(repository, last.Text, last.FullTime)
        {
            BlocksFull = true,
            Set = ahead,
            IsOfTimeZone = ahead?.StartedAt - now <= s_margin,
            HistoryFiles = [.. history.Where(IsAhead).Order(StringComparer.Ordinal)],
        };

        bool IsAhead(string label) => BackupLabel.In(label)?.FullTime - now > s_margin;
    }
}
