using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>Finds paths on a node, and remembers each of their components.</summary>
/// <param name="storage">The mount points that are entered only for a path that a service needs itself.</param>
internal sealed class PathInspector(INode node, IEnumerable<string> storage)
{
    private const int LongestPath = 4096;
    private const int LongestKnownLink = 300;
    private const int MostKnownLinks = 50;

    private static readonly string s_script =
        $"{NodeScript.Read("path-batches.sh")}\n{NodeScript.Read("describe-paths.sh")}";

    private readonly HashSet<string> _programs = [];

    public PathTree Tree { get; } = new([]);

    /// <summary>The package of each program, and of each path under /usr, that has one.</summary>
    public Dictionary<string, string> Packages { get; } = [];

    /// <summary>Finds those of the paths that exist.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<List<FoundPath>> FindAsync(List<PathMention> mentions, CancellationToken cancellation)
    {
        // No such path is described, and the script would divide it.
        var asked = mentions.Select(one => IsPlain(one.Path) ? $"{one.Use} {one.Path}|" : $"{one.Use} |");
        var (found, before) = (new List<FoundPath>(), 0);
        foreach (var batch in PathBatches.Of(asked))
        {
            var matches =
                from fields in await AskAsync(string.Concat(batch), cancellation).ConfigureAwait(false)
                where fields is ["match", _, ['/', ..]]
                let index = Number(fields[1])
                where index < batch.Length
                select Describe(mentions[before + (int)index] with { Path = fields[2] });
            found.AddRange(matches.OfType<FoundPath>());
            before += batch.Length;
        }

        return found;
    }

    private static bool IsPlain(string path) =>
        path.Length < LongestPath && !path.Any(letter => letter is '|' or < ' ');

    private async Task<List<string[]>> AskAsync(string asked, CancellationToken cancellation)
    {
        // A name that is not UTF-8 has come back changed, so the script reads such a link again.
        var links = Tree.Entries.Where(entry => entry.Target is not null).Select(link => $"{link.Path}*{link.Target}")
            .Where(link => link.Length < LongestKnownLink && link.All(letter => letter is >= ' ' and < '|'));
        var command = new ObservingCommand("sh", "-c", s_script, "zabbixdr", $"|{string.Join('|', storage)}|")
        {
            IsQuick = true,
            User = "root",
            Environment = new Dictionary<string, Secret>
            {
                ["ASKED"] = new(asked),
                ["KNOWN"] = new(string.Join('|', links.Take(MostKnownLinks))),
            },
            TimeLimit = TimeSpan.FromMinutes(1),
            Title = "a script that looks for the files that the configuration names",
        };
        var printed = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        var lines = printed.Select(line => line.Split('|')).ToList();
        lines.ForEach(Remember);
        var wanted = lines.Where(fields => fields is ["asked", _]).Select(fields => fields[1]).ToHashSet();
        foreach (var parts in lines.Where(fields => fields is [_]).Select(fields => fields[0].Split(": ")))
        {
            if (parts is [var package, var path] && !package.Contains("diversion", StringComparison.Ordinal)
                && new[] { path, $"/usr{path}" }.FirstOrDefault(wanted.Contains) is { } listed)
            {
                Packages[listed] = package;
            }
        }

        return lines;
    }

    private void Remember(string[] fields)
    {
        switch (fields)
        {
            case ["program", var path]:
                _programs.Add(path);
                break;
            case ["entry", var type, var mode, var size, var user, var group, var uid, var gid, var path, var target]:
                Tree.Add([
                    new ManifestEntry(
                        path, ManifestEntry.TypeOfFind(type), Number(size), mode.PadLeft(4, '0'), user, group,
                        (int)Number(uid), (int)Number(gid), default, null, type == "l" ? target : null),
                ]);
                break;
        }
    }

    private FoundPath? Describe(PathMention mention)
    {
        if (Tree.Walk(mention.Path) is not (var passed, { } real) || Tree[real]?.Type == ManifestEntryType.Special)
        {
            return null;
        }

        var kind = Tree[real] switch
        {
            not { Type: ManifestEntryType.File } => FoundKind.Folder,
            _ when Packages.ContainsKey(real) => FoundKind.Packaged,
            _ when _programs.Contains(real) => FoundKind.Program,
            var file when file.Mode[1..].Any(digit => digit is '1' or '3' or '5' or '7') => FoundKind.Script,
            _ => FoundKind.File,
        };
        var place = Tree.PlaceOf(mention.Path);
        return new FoundPath(mention, kind, Tree[real]?.Size ?? 0, Tree[place] is null ? real : place, real)
        {
            Passed = passed,
        };
    }

    private static long Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : long.MaxValue;
}
