using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>Tells what differs between two entries with the same path.</summary>
internal static class EntryDifference
{
    /// <summary>What differs if the content does.</summary>
    public const string Content = "content";

    /// <summary>The entries by path. A hard link counts as a file of its own. Pipes and devices are left out.</summary>
    public static Dictionary<string, ManifestEntry> ByPath(IEnumerable<ManifestEntry> entries)
    {
        var byPath = new Dictionary<string, ManifestEntry>(StringComparer.Ordinal);
        foreach (var entry in entries.Where(entry => !WorkFolder.Contains(entry.Path)))
        {
            if (entry is { Type: ManifestEntryType.HardLink, Target: { } target }
                && byPath.TryGetValue(target, out var file))
            {
                byPath[entry.Path] = file with { Path = entry.Path };
            }
            else if (entry.Type is not (ManifestEntryType.HardLink or ManifestEntryType.Special))
            {
                byPath[entry.Path] = entry;
            }
        }

        return byPath;
    }

    /// <summary>Some of the paths by the entry that has their content: that of a hard link is elsewhere.</summary>
    public static ILookup<string, string> ByContent(IEnumerable<ManifestEntry> entries, IReadOnlySet<string> paths) =>
        entries.Where(entry => paths.Contains(entry.Path)).ToLookup(
            entry => entry.Type == ManifestEntryType.HardLink ? entry.Target! : entry.Path,
            entry => entry.Path,
            StringComparer.Ordinal);

    /// <summary>
    /// Whether a file is the postgresql.conf that Patroni writes, or one of the copies that it makes at each start
    /// (postgresql/config.py, save_configuration_files). The content of postgresql.conf follows the server's role, so
    /// it is restored only where it is missing.
    /// </summary>
    public static bool IsWrittenByPatroni(string path, IReadOnlyDictionary<string, ManifestEntry> entries) =>
        UnixPath.Name(path) switch
        {
            "postgresql.conf" => entries.ContainsKey(path),
            "postgresql.conf.backup" or "postgresql.base.conf.backup" => true,
            var name => name is "pg_hba.conf.backup" or "pg_ident.conf.backup" or "pg_hosts.conf.backup",
        }
        && entries.ContainsKey($"{path[..^UnixPath.Name(path).Length]}postgresql.base.conf");

    /// <summary>Lists what differs; empty if nothing does. Times do not count.</summary>
    public static IReadOnlyList<string> Between(ManifestEntry before, ManifestEntry after)
    {
        if (before.Type != after.Type)
        {
            return [Change("type", before.Type, after.Type)];
        }

        var what = new List<string>();
        if (before.Sha256 != after.Sha256)
        {
            what.Add(Content);
        }

        if (before.Target != after.Target)
        {
            what.Add(Change("target", before.Target, after.Target));
        }

        if (before.Owner != after.Owner || before.Group != after.Group)
        {
            what.Add(Change("owner", $"{before.Owner}:{before.Group}", $"{after.Owner}:{after.Group}"));
        }

        // Linux has no permissions on links.
        if (before.Mode != after.Mode && before.Type != ManifestEntryType.SymbolicLink)
        {
            what.Add(Change("mode", before.Mode, after.Mode));
        }

        return what;
    }

    private static string Change(string name, object? before, object? after) =>
        SafeText.Of($"{name} {before} -> {after}");
}
