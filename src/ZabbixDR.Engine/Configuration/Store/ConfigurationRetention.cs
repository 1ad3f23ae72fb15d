namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>
/// Chooses the archives to remove. Each place is treated by itself, since the other ones may be out of reach when an
/// archive is needed. The newest complete archive of a place stays, and so does the newest usable one.
/// </summary>
/// <param name="needed">The file names of archives that stay in every place.</param>
/// <param name="test">Tests an archive. Only the newest ones of a place are tested, until enough are found.</param>
public sealed class ConfigurationRetention(
    IReadOnlyCollection<string> needed,
    Func<DrConfigurationBackup, CancellationToken, Task<DrConfigurationBackup>> test)
{
    /// <summary>Applies the rules.</summary>
    /// <param name="kept">All archives, newest first.</param>
    /// <param name="asked">The archives to consider; null for all.</param>
    /// <param name="before">Removes only archives older than this; null for any age.</param>
    /// <param name="keepLast">How many of the newest usable archives stay, with all that are newer than the last of
    /// them; null for no such rule.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <returns>The archives to remove, the selected ones that stay, and why nothing is removed in a place.</returns>
    public async Task<ConfigurationRetentionResult> ChooseAsync(
        IReadOnlyCollection<DrConfigurationBackup> kept,
        IReadOnlyCollection<DrConfigurationBackup>? asked,
        DateTimeOffset? before,
        int? keepLast,
        CancellationToken cancellation)
    {
        var (removable, spared) = (new List<DrConfigurationBackup>(), new List<DrConfigurationBackup>());
        var failures = (asked ?? []).Where(one => !kept.Any(backup => IsSame(one, backup)))
            .Select(ConfigurationBackupNotKept).ToList();
        foreach (var place in kept.GroupBy(backup => backup.Node))
        {
            var selected = place.Where(backup => asked is null || asked.Any(one => IsSame(one, backup)))
                .Where(backup => before is null || backup.CreatedAt < before).ToList();
            if (selected.Count == 0)
            {
                continue;
            }

            var (usable, failure) = await FindUsableAsync(place, keepLast ?? 1, cancellation).ConfigureAwait(false);
            if (failure is not null || usable.Count == 0)
            {
                failures.Add(failure ?? ConfigurationBackupNoneUsable(place.Key, selected.Count));
                continue;
            }

            if (keepLast is { } count)
            {
                selected = usable.Count < count
                    ? []
                    : [.. place.SkipWhile(one => !IsSame(one, usable[count - 1])).Skip(1).Intersect(selected)];
            }

            var newest = new[] { usable[0], usable.Find(IsComplete) };
            var isNeeded = selected.ToLookup(backup => needed.Contains(Path.GetFileName(backup.Path))
                || newest.Any(one => one is not null && IsSame(one, backup)));
            spared.AddRange(isNeeded[true]);
            removable.AddRange(isNeeded[false]);
        }

        return new ConfigurationRetentionResult(removable, spared, failures);
    }

    // Stops at the first complete one, if there are enough by then.
    private async Task<(List<DrConfigurationBackup> Usable, DrException? Failure)> FindUsableAsync(
        IEnumerable<DrConfigurationBackup> place, int count, CancellationToken cancellation)
    {
        var usable = new List<DrConfigurationBackup>();
        foreach (var backup in place)
        {
            var (tested, failure) = await DrException.TryAsync(() => test(backup, cancellation)).ConfigureAwait(false);
            if (tested is null)
            {
                return (usable, failure);
            }

            if (tested.Status is DrConfigurationBackupStatus.Complete or DrConfigurationBackupStatus.Partial)
            {
                usable.Add(tested);
            }

            if (usable.Count >= count && usable.Exists(IsComplete))
            {
                break;
            }
        }

        return (usable, null);
    }

    private static bool IsComplete(DrConfigurationBackup backup) =>
        backup.Status == DrConfigurationBackupStatus.Complete;

    private static bool IsSame(DrConfigurationBackup one, DrConfigurationBackup other) =>
        one.Node == other.Node && one.Path == other.Path;

    /// <error>A place has no usable configuration archive, so none was removed there.</error>
    private static DrException ConfigurationBackupNoneUsable(string? node, int selected) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Removing old configuration archives",
        $"no archive there can be used; the {selected} selected ones stay",
        "Get-DrConfigurationBackup | Test-DrConfigurationBackup gives the reasons. Make a new one with "
        + "Backup-DrConfiguration.");

    /// <error>The archive to remove is not in the directory of the archives.</error>
    private static DrException ConfigurationBackupNotKept(DrConfigurationBackup backup) => DrException.Of(
        DrErrorKind.NotFound,
        backup.Node,
        $"Removing the configuration archive {backup.Path}",
        "it is not in the directory there",
        "Get-DrConfigurationBackup lists the archives: give both commands the same -Directory.");
}
