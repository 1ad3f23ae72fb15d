namespace ZabbixDR.Engine.Store;

/// <summary>
/// Chooses the files to remove. Each place is treated by itself, since the other ones may be out of reach when a backup
/// is needed. The newest usable file of a place stays, and a place without one loses nothing.
/// </summary>
internal abstract class BackupRetention<T>
    where T : IStoredBackup
{
    /// <summary>Applies the rules.</summary>
    /// <param name="kept">All files.</param>
    /// <param name="asked">The files to consider; null for all.</param>
    /// <param name="before">Removes only files older than this; null for any age.</param>
    /// <param name="keepLast">Removes only files older than this number of usable ones; null for no such rule.</param>
    public async Task<RetentionResult<T>> ChooseAsync(
        IReadOnlyCollection<T> kept,
        IReadOnlyCollection<T>? asked,
        DateTimeOffset? before,
        int? keepLast,
        CancellationToken cancellation)
    {
        var (removable, spared) = (new List<T>(), new List<T>());
        var failures = (asked ?? []).Where(one => !kept.Any(file => IsSame(one, file))).Select(NotKept).ToList();
        foreach (var place in StoredBackups.NewestFirst(kept).GroupBy(file => file.Node))
        {
            var selected = place.Where(file => asked is null || asked.Any(one => IsSame(one, file)))
                .Where(file => before is null || file.CreatedAt < before).Reverse().ToList();
            if (selected.Count == 0)
            {
                continue;
            }

            var (usable, failure) = await DrException
                .TryAsync(() => FindUsableAsync(place, keepLast ?? 1, cancellation)).ConfigureAwait(false);
            if (usable is not [var newest, ..])
            {
                failures.Add(failure ?? NoneUsable(place.Key, selected.Count));
                continue;
            }

            // A file from the future is old if its clock was ahead, and new if this clock is behind. So it does not
            // count among those to keep, and it stays.
            if (keepLast is { } count)
            {
                var last = usable.Where(one => !StoredBackups.IsInFuture(one.CreatedAt)).ElementAtOrDefault(count - 1);
                selected.RemoveAll(file => last is null || file.CreatedAt >= last.CreatedAt);
            }

            var needed = Needed(place, usable).Append(newest).Select(file => file.Path).ToHashSet();
            selected.ForEach(file => (needed.Contains(file.Path) ? spared : removable).Add(file));
        }

        return new RetentionResult<T>(removable, spared, failures);
    }

    /// <summary>The usable files of a place, in the same order. It may stop after that many.</summary>
    protected abstract Task<List<T>> FindUsableAsync(IEnumerable<T> place, int count, CancellationToken cancellation);

    /// <summary>The files of a place that stay beside its newest usable one.</summary>
    protected abstract IEnumerable<T> Needed(IEnumerable<T> place, List<T> usable);

    protected abstract DrException NoneUsable(string? node, int selected);

    protected abstract DrException NotKept(T file);

    private static bool IsSame(T one, T other) => one.Node == other.Node && one.Path == other.Path;
}
