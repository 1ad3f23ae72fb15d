using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>The newest complete archive of a place stays, and so does the newest usable one.</summary>
/// <param name="needed">The file names of archives that stay in every place.</param>
/// <param name="test">Tests an archive. Only the newest ones of a place are tested, until enough are found.</param>
internal sealed class ConfigurationRetention(
    IReadOnlyCollection<string> needed,
    Func<DrConfigurationBackup, CancellationToken, Task<DrConfigurationBackup>> test)
    : BackupRetention<DrConfigurationBackup>
{
    private readonly HashSet<DrConfigurationBackup> _fitting = [];
    private readonly Dictionary<DrConfigurationBackup, DrConfigurationBackup> _tested = [];
    private Task<IReadOnlyList<DateTimeOffset>>? _keptSetTimes;

    /// <summary>The repository with a name; null for another place.</summary>
    public Func<string?, IRepositoryPlace?> Repository { get; init; } = _ => null;

    /// <summary>Reads the times at which the kept backup sets of all repositories ended.</summary>
    public Func<Task<IReadOnlyList<DateTimeOffset>>> KeptSetTimes { get; init; } =
        () => Task.FromResult<IReadOnlyList<DateTimeOffset>>([]);

    // Stops at the first complete one, if there are enough by then.
    protected override async Task<List<DrConfigurationBackup>> FindUsableAsync(
        IEnumerable<DrConfigurationBackup> place, int count, CancellationToken cancellation)
    {
        await KeepForKeptSetsAsync([.. place], cancellation).ConfigureAwait(false);
        if (Repository(place.First().Node) is { } repository)
        {
            var times = await repository.ListBackupTimesAsync(cancellation).ConfigureAwait(false);
            await KeepFittingAsync([.. place], times, cancellation).ConfigureAwait(false);
        }

        var usable = new List<DrConfigurationBackup>();
        foreach (var backup in place)
        {
            var tested = await TestAsync(backup, cancellation).ConfigureAwait(false);
            if (tested.Status is DrConfigurationBackupStatus.Complete or DrConfigurationBackupStatus.Partial)
            {
                usable.Add(backup with { Status = tested.Status });
            }

            if (usable.Count >= count && usable.Exists(IsComplete))
            {
                break;
            }
        }

        return usable;
    }

    protected override IEnumerable<DrConfigurationBackup> Needed(
        IEnumerable<DrConfigurationBackup> place, List<DrConfigurationBackup> usable) =>
        place.Where(backup => needed.Contains(Path.GetFileName(backup.Path))).Concat(usable.Where(IsComplete).Take(1))
            .Concat(place.Where(_fitting.Contains));

    protected override DrException NoneUsable(string? node, int selected) =>
        ConfigurationBackupNoneUsable(node, selected);

    protected override DrException NotKept(DrConfigurationBackup file) => ConfigurationBackupNotKept(file);

    // A rebuild to a time takes the last archive before it. Each backup will be the oldest one some day, so each keeps
    // its archive. The oldest also keeps a complete one. A backup from before all archives keeps the first.
    private async Task KeepFittingAsync(
        List<DrConfigurationBackup> place, IReadOnlyList<DateTimeOffset> backups, CancellationToken cancellation)
    {
        _fitting.UnionWith(backups.Select(time => place.Find(archive => archive.CreatedAt <= time) ?? place[^1]));
        foreach (var archive in place.Where(archive => backups.Count > 0 && archive.CreatedAt <= backups.Min()))
        {
            if (IsComplete(await TestAsync(archive, cancellation).ConfigureAwait(false)))
            {
                _fitting.Add(archive);
                return;
            }
        }
    }

    // A kept set outlives keepDays, and any place may be the only one left. So each place keeps the last archive before
    // the set, and the last complete one. If none was complete by then, the first complete one after it stays.
    private async Task KeepForKeptSetsAsync(List<DrConfigurationBackup> place, CancellationToken cancellation)
    {
        var (times, failure) = await DrException.TryAsync(() => _keptSetTimes ??= KeptSetTimes()).ConfigureAwait(false);
        foreach (var time in times ?? throw ConfigurationKeptSetsUnknown(place[0].Node, failure!))
        {
            var nearest = place.Where(archive => archive.CreatedAt <= time)
                .Concat(place.Where(archive => archive.CreatedAt > time).OrderBy(archive => archive.CreatedAt));
            _fitting.Add(nearest.First());
            foreach (var archive in nearest)
            {
                if (IsComplete(await TestAsync(archive, cancellation).ConfigureAwait(false)))
                {
                    _fitting.Add(archive);
                    break;
                }
            }
        }
    }

    private async Task<DrConfigurationBackup> TestAsync(DrConfigurationBackup archive, CancellationToken cancellation)
    {
        if (!_tested.TryGetValue(archive, out var tested))
        {
            _tested[archive] = tested = await test(archive, cancellation).ConfigureAwait(false);
        }

        return tested;
    }

    private static bool IsComplete(DrConfigurationBackup backup) =>
        backup.Status == DrConfigurationBackupStatus.Complete;

    /// <error>A location has no usable configuration archive, so none was removed there.</error>
    private static DrException ConfigurationBackupNoneUsable(string? node, int selected) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Removing old configuration archives",
        $"no archive there can be used; the {selected} selected ones are kept",
        "Get-DrConfigurationBackup | Test-DrConfigurationBackup gives the reasons. Create a new one with "
        + "Backup-DrConfiguration.");

    /// <error>The kept backup sets could not be read, so no configuration archive was removed.</error>
    private static DrException ConfigurationKeptSetsUnknown(string? node, DrException failure) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Removing old configuration archives",
        $"none was removed, because it is not known which ones the kept backups need: {failure.Finding}",
        "Get-PgBackRestBackup shows which repository cannot be read, and why.");

    /// <error>The archive to remove is not in the directory of the archives.</error>
    private static DrException ConfigurationBackupNotKept(DrConfigurationBackup backup) => DrException.Of(
        DrErrorKind.NotFound,
        backup.Node,
        $"Removing the configuration archive {backup.Path}",
        "it is not in the archive directory there",
        "Get-DrConfigurationBackup lists the archives: give both commands the same -Directory.");
}
