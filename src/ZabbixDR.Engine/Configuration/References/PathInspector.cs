using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>Finds paths on a node, and remembers each of their components.</summary>
/// <param name="storage">The mount points that are entered only for a path that a service needs itself.</param>
internal sealed class PathInspector(INode node, IEnumerable<string> storage)
{
    private static readonly string s_script = NodeScript.Read("describe-paths.sh");

    private readonly HashSet<string> _programs = [];

    public PathTree Tree { get; } = new([]);

    /// <summary>The package of each program, and of each path under /usr, that has one.</summary>
    public Dictionary<string, string> Packages { get; } = [];

    /// <summary>Finds those of the paths that exist.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<List<FoundPath>> FindAsync(List<PathMention> mentions, CancellationToken cancellation)
    {
        if (mentions.Count == 0)
        {
            return [];
        }

        var asked = mentions.Select(mention => $"{mention.Use} {mention.Path.Replace('\n', '|')}\n");
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(string.Concat(asked)));
        var length = input.Length.ToString(CultureInfo.InvariantCulture);
        var command = new ObservingCommand("sh", "-c", s_script, "zabbixdr", length, $"|{string.Join('|', storage)}|")
        {
            IsQuick = true,
            User = "root",
            Input = input,
            TimeLimit = TimeSpan.FromMinutes(1),
            Title = "a script that looks for the files that the configuration names",
        };
        var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines
            .Select(line => line.Split('|')).ToList();
        lines.ForEach(Remember);
        var found =
            from fields in lines
            where fields is ["match", _, ['/', ..]]
            let index = Number(fields[1])
            where index < mentions.Count
            orderby index
            select Describe(mentions[(int)index] with { Path = fields[2] });
        return [.. found.OfType<FoundPath>()];
    }

    private void Remember(string[] fields)
    {
        switch (fields)
        {
            case ["program", var path]:
                _programs.Add(path);
                break;
            case ["package", var path, var package]:
                Packages[path] = package;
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
