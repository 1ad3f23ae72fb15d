namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>Which of the wanted paths exist on a node.</summary>
/// <param name="Roots">The existing paths and the targets of links. None is below another one.</param>
/// <param name="Absent">The optional paths that do not exist.</param>
/// <param name="Errors">The required paths that do not exist, and links to nothing, one sentence each.</param>
internal sealed record PathProbe(
    IReadOnlyList<string> Roots, IReadOnlyList<string> Absent, IReadOnlyList<string> Errors)
{
    private const string Dangling = "dangling";
    private static readonly string s_script = NodeScript.Read("find-paths.sh");
    private static readonly string[] s_kinds = ["present", "link", "target", Dangling];

    /// <summary>The existing paths as they were asked for, each with whether it is a link.</summary>
    public IReadOnlyList<(string Path, bool IsLink)> Found { get; private init; } = [];

    /// <summary>The target of each link to a file or folder.</summary>
    public IReadOnlyList<(string Link, string Target)> Targets { get; private init; } = [];

    /// <summary>Checks the paths, as root where possible: other users may not enter every directory.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>, and <c>ConfigurationProbeGarbled</c>.</exception>
    public static async Task<PathProbe> RunAsync(ConfigurationSource source, CancellationToken cancellation)
    {
        var asked = source.Paths;
        var (found, before) = (new List<(int Number, string Kind, string Path)>(), 0);
        foreach (var batch in PathBatches.Of(asked.Select(path => path.Path)))
        {
            var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. batch])
            {
                IsQuick = true,
                User = source.User,
                Title = "a script that looks for configuration files",
            };
            var lines = (await source.Node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
            found.AddRange(lines.Select(line => Read(source.Node, line, batch.Length))
                .Select(one => one with { Number = before + one.Number }));
            before += batch.Length;
        }

        var present = found.Select(path => path.Number).ToHashSet();
        var missing = asked.Where((_, index) => !present.Contains(index + 1)).ToList();
        var links = found.Where(path => path.Kind == Dangling).Select(path => $"{path.Path} is a broken symbolic link");
        return new PathProbe(
            TopMost([.. found.Select(path => path.Path).Distinct(StringComparer.Ordinal)]),
            [.. missing.Where(path => path.Optional).Select(path => path.Path)],
            [
                .. missing.Where(path => !path.Optional)
                    .Select(path => $"{path.Path} does not exist, but this node should have it"),
                .. links,
            ])
        {
            Found = [.. found.Where(one => one.Kind != "target").Select(one => (one.Path, one.Kind == "link"))],
            Targets =
            [
                .. found.Zip(found.Skip(1)).Where(pair => pair.Second.Kind == "target")
                    .Select(pair => (pair.First.Path, pair.Second.Path)),
            ],
        };
    }

    // tar would store a path below another one twice.
    internal static List<string> TopMost(List<string> paths)
    {
        var all = paths.ToHashSet(StringComparer.Ordinal);
        return paths.FindAll(path => !UnixPath.Ancestors(path).Any(all.Contains));
    }

    private static (int Number, string Kind, string Path) Read(INode node, string line, int asked)
    {
        var parts = line.Split(' ', 3);
        var isFinding = parts.Length == 3 && parts[2].StartsWith('/') && s_kinds.Contains(parts[1]);
        return int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && isFinding && number <= asked
            ? (number, parts[1], parts[2])
            : throw ConfigurationProbeGarbled(node, $"the shell printed an unexpected line, '{line}'");
    }

    /// <error>The search for configuration files on a node printed unexpected text.</error>
    private static DrException ConfigurationProbeGarbled(INode node, string reason) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        "Looking for configuration files",
        reason,
        "Check whether the shell there prints other text, such as a banner from root's start-up files.");
}
