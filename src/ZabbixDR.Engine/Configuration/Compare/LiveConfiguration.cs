using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>
/// Lists the configuration files on a node with their attributes and hashes. Their content stays there.
/// </summary>
internal static class LiveConfiguration
{
    private const int Fields = 10;
    private const string Sums = "sums";

    // Hashing takes about 2 s for each GiB. Storage that hangs must not stop the other nodes for long.
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(2);
    private static readonly string s_script = NodeScript.Read("list-files.sh");

    /// <summary>Lists the files, directories and links, as Backup-DrConfiguration would store them.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="INode"/>, <c>ConfigurationProbeGarbled</c>, <c>ConfigurationUnreadable</c>.
    /// </exception>
    public static async Task<IReadOnlyList<ManifestEntry>> ReadAsync(
        ConfigurationSource source, CancellationToken cancellation)
    {
        var roots = (await PathProbe.RunAsync(source, cancellation).ConfigureAwait(false)).Roots;
        return await ListAsync(source, roots, short.MaxValue, cancellation).ConfigureAwait(false);
    }

    /// <summary>Lists those of some paths that exist, without wildcards and without the content of folders.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>, <c>ConfigurationUnreadable</c>.</exception>
    public static async Task<Dictionary<string, ManifestEntry>> StatAsync(
        INode node, IEnumerable<string> paths, CancellationToken cancellation)
    {
        var source = new ConfigurationSource(node, "root", [], []);
        var all = paths.Distinct().ToList();

        // On a new host, most of a long list is in folders that are missing.
        if (PathBatches.Of(all).Skip(2).Any())
        {
            var folders = all.Select(AsOwner.FolderOf).Distinct();
            var present =
                EntryDifference.ByPath(await ListAsync(source, folders, 0, cancellation).ConfigureAwait(false));
            all.RemoveAll(path => !present.ContainsKey(AsOwner.FolderOf(path)));
        }

        return EntryDifference.ByPath(await ListAsync(source, all, 0, cancellation).ConfigureAwait(false));
    }

    private static async Task<List<ManifestEntry>> ListAsync(
        ConfigurationSource source, IEnumerable<string> roots, int depth, CancellationToken cancellation)
    {
        var (node, entries) = (source.Node, new List<ManifestEntry>());
        string[] options = [WorkFolder.Pattern, new PathPatterns(source.Excluded).Expression, $"{depth}"];
        foreach (var batch in PathBatches.Of(roots))
        {
            // find and sha256sum exit with 1 if a file is missing, or disappears while they read.
            var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. options, .. batch])
            {
                IsQuick = depth == 0,
                User = source.User,
                TimeLimit = s_timeLimit,
                AcceptedExitCodes = [0, 1],
                Title = "a script that lists configuration files",
            };
            var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            entries.AddRange(
                Parse(Encoding.UTF8.GetString(result.Bytes)) ?? throw ConfigurationUnreadable(node, result.Error));
        }

        return entries;
    }

    // Null if a file has no hash.
    private static List<ManifestEntry>? Parse(string output)
    {
        const int Digits = 64;
        var fields = output.Split('\0');
        var end = 0;
        while (end < fields.Length && fields[end] != Sums)
        {
            end += Fields;
        }

        // sha256sum prints the digits, a blank, the kind of reading, and the name.
        var sums = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in fields.Skip(end + 1).Where(line => line.Length > Digits + 2))
        {
            sums[line[(Digits + 2)..]] = line[..Digits];
        }

        if (end >= fields.Length)
        {
            return null;
        }

        var entries = fields[..end].Chunk(Fields).Select(entry => Parse(entry, sums)).ToList();
        return entries.Exists(entry => entry is { Type: ManifestEntryType.File, Sha256: null }) ? null : entries;
    }

    private static ManifestEntry Parse(string[] fields, Dictionary<string, string> sums)
    {
        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
        var type = ManifestEntry.TypeOfFind(fields[0]);
        var path = fields[9];
        var seconds = decimal.Parse(fields[7], NumberStyles.Float, CultureInfo.InvariantCulture);
        return new ManifestEntry(
            path,
            type,
            type == ManifestEntryType.File ? long.Parse(fields[2], CultureInfo.InvariantCulture) : 0,
            fields[1].PadLeft(4, '0'),
            fields[3],
            fields[4],
            Number(fields[5]),
            Number(fields[6]),
            DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond)),
            sums.GetValueOrDefault(path),
            type == ManifestEntryType.SymbolicLink ? fields[8] : null);
    }

    /// <error>The configuration files of a node could not be listed.</error>
    private static DrException ConfigurationUnreadable(INode node, string said) => DrException.Of(
        DrErrorKind.Remote,
        node.Name,
        "Listing configuration files",
        said.Length > 0 ? said : "the list is incomplete",
        "Correct the named files, and try again.");
}
