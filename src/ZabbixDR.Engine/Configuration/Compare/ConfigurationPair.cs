using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>Two states of a node's configuration, or the states of two nodes.</summary>
/// <param name="before">The state that is the reference.</param>
/// <param name="after">The state that is compared with it.</param>
internal sealed class ConfigurationPair(IConfigurationSource before, IConfigurationSource after)
{
    /// <summary>Removes from a content of the reference what does not count.</summary>
    public Func<byte[], byte[]> Before { get; init; } = content => content;

    /// <summary>Removes from a content of the other state what does not count.</summary>
    public Func<byte[], byte[]> After { get; init; } = content => content;

    /// <summary>Whether scripts and commands are shown too, with only known secrets masked.</summary>
    public bool ShowsAllLines { get; init; }

    /// <summary>Lists the paths that differ, in ordinal order.</summary>
    /// <param name="found">The result without the path and its difference.</param>
    public async Task<IReadOnlyList<DrConfigurationDifference>> CompareAsync(
        DrConfigurationDifference found, CancellationToken cancellation)
    {
        var listing = before.ListAsync(cancellation);
        var now = await after.ListAsync(cancellation).ConfigureAwait(false);
        var old = await listing.ConfigureAwait(false);
        var differences = old.Keys.Union(now.Keys).Order(StringComparer.Ordinal)
            .Where(path => !new[] { old, now }.All(side => EntryDifference.IsWrittenByPatroni(path, side)))
            .Select(path => Describe(found, path, old.GetValueOrDefault(path), now.GetValueOrDefault(path)))
            .OfType<DrConfigurationDifference>().ToList();
        var small = differences.Where(one => one.What.Contains(EntryDifference.Content)).Select(one => one.Path)
            .Where(path => Math.Max(old[path].Size, now[path].Size) <= TextDifference.Largest)
            .ToHashSet(StringComparer.Ordinal);
        if (small.Count > 0)
        {
            var reading = before.ReadAsync(small, cancellation);
            var contents = await after.ReadAsync(small, cancellation).ConfigureAwait(false);
            var former = await reading.ConfigureAwait(false);
            differences = [.. differences.Select(one => WithText(one, former, contents))];
        }

        return
        [
            .. differences.Where(one => one.What.Count > 0).Select(one => one with { Path = SafeText.Of(one.Path) }),
        ];
    }

    /// <summary>Lists the paths that differ between two lists, without reading any file.</summary>
    public static IEnumerable<DrConfigurationDifference> WithoutText(
        DrConfigurationDifference found, IEnumerable<ManifestEntry> before, IEnumerable<ManifestEntry> after)
    {
        var (old, now) = (EntryDifference.ByPath(before), EntryDifference.ByPath(after));
        return old.Keys.Union(now.Keys).Order(StringComparer.Ordinal)
            .Select(path => Describe(found, path, old.GetValueOrDefault(path), now.GetValueOrDefault(path)))
            .OfType<DrConfigurationDifference>().Select(one => one with { Path = SafeText.Of(one.Path) });
    }

    private static DrConfigurationDifference? Describe(
        DrConfigurationDifference found, string path, ManifestEntry? old, ManifestEntry? now)
    {
        if (old is null || now is null)
        {
            var change = old is null ? DrConfigurationChange.Added : DrConfigurationChange.Removed;
            return found with { Path = path, Change = change, What = [TypeOf(old ?? now!)] };
        }

        var what = EntryDifference.Between(old, now);
        return what.Count == 0 ? null : found with { Path = path, Change = DrConfigurationChange.Changed, What = what };
    }

    private DrConfigurationDifference WithText(
        DrConfigurationDifference found,
        IReadOnlyDictionary<string, byte[]> former,
        IReadOnlyDictionary<string, byte[]> contents)
    {
        if (!former.TryGetValue(found.Path, out var old) || !contents.TryGetValue(found.Path, out var now))
        {
            return found;
        }

        (old, now) = (Before(old), After(now));
        return old.AsSpan().SequenceEqual(now)
            ? found with { What = [.. found.What.Where(what => what != EntryDifference.Content)] }
            : found with { Difference = TextDifference.Of(found.Path, old, now, ShowsAllLines) };
    }

    private static string TypeOf(ManifestEntry entry) => entry.Type switch
    {
        ManifestEntryType.Directory => "directory",
        ManifestEntryType.SymbolicLink => "link",
        _ => "file",
    };
}
