using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>
/// Follows references on a node: from its units, jobs and configuration files to the files that they name, and on from
/// these. It needs no running service.
/// </summary>
internal sealed partial class ReferenceSearch(ConfigurationSource source, DrTopology topology)
{
    // A larger file is data. Of a larger text, no line is read.
    private const long Largest = 1024 * 1024;

    private const long LargestFolder = 64 * Largest;

    // PostgreSQL, Zabbix and PgBouncer each permit ten levels of includes.
    private const int Levels = 16;

    private static readonly string s_read = NodeScript.Read("read-mentions.sh");

    private readonly PathPatterns _covered = new(source.Paths.Select(path => path.Path));
    private readonly PathPatterns _excluded = new([
        .. source.Excluded,
        .. (topology.PgBackRest?.Repositories ?? []).Where(one => one.Type.IsFileSystem())
            .Select(one => one.Mount ?? one.Path),
    ]);

    private readonly HashSet<(string Path, PathUse Use)> _asked = [];
    private readonly HashSet<string> _read = [];
    private readonly HashSet<string> _scripts = [];
    private readonly HashSet<string> _data = [];
    private readonly HashSet<string> _folders = [];
    private readonly List<FoundPath> _unnamed = [];
    private readonly SortedSet<string> _programs = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _paths = new(StringComparer.Ordinal);
    private readonly List<(string File, string Line)> _lines = [];

    /// <summary>What is named and left out, one sentence each.</summary>
    public List<string> Gaps { get; } = [];

    /// <summary>Searches.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<NodeReferences> RunAsync(CancellationToken cancellation)
    {
        if (source.Node.Definition == ConfigurationPaths.ThisMachine)
        {
            return NodeReferences.None;
        }

        var mentions = ReferenceOrigins.Of(source, topology)
            .Concat(await ReferenceOrigins.OfUnitsAsync(source.Node, topology, cancellation).ConfigureAwait(false))
            .Concat(await FindJobsAsync(cancellation).ConfigureAwait(false)).ToList();
        for (var level = 0; level < Levels && mentions.Count > 0; level++)
        {
            var unknown = mentions.FindAll(one => IsWanted(one.Path) && _asked.Add((one.Path, one.Use)));
            var found = await FoundPath.FindAsync(source, unknown, cancellation).ConfigureAwait(false);
            found.RemoveAll(one => !IsWanted(one.Real));
            await LeaveOutLargeAsync(found, cancellation).ConfigureAwait(false);
            var texts = found.Where(Take).Select(one => one.Real).Where(_read.Add).ToList();
            var lines = await ReadAsync(texts, cancellation).ConfigureAwait(false);
            _lines.AddRange(lines);
            mentions =
            [
                .. found.SelectMany(Implied),
                .. lines.SelectMany(one => PathMention.In(one.File, one.Line, IsScript(one.File))),
            ];
        }

        var keys = TakeUnnamed();
        var paths = _paths.Where(one => !IsData(one.Key))
            .Select(one => new ConfigurationPath(one.Key, Optional: true, one.Value)).ToList();
        var folders = await FindFoldersAsync(paths, cancellation).ConfigureAwait(false);
        return new NodeReferences(paths, folders, [.. _programs], PreloadedLibraries.In(_lines)) { KeysLeftOut = keys };
    }

    // Patroni may use ~/.pgpass as its own file, and then rewrites it for each leader. No service needs the key of a
    // CA, and whoever has it can pose as any of them. So only an encrypted archive gets it. Returns the keys left out.
    private List<string> TakeUnnamed()
    {
        var keys = new List<string>();
        var wanted = _unnamed.Where(one => !_covered.Include(one.Real) && !_asked.Contains((one.Real, PathUse.Output)));
        foreach (var (mention, _, _, _, path) in wanted.Where(one => NodeReferences.Permits(one.Real)))
        {
            if (mention.Use == PathUse.Passwords)
            {
                _paths.TryAdd(path, "passwords of libpq");
            }
            else if (topology.Configuration?.Key is not null)
            {
                _paths.TryAdd(path, $"private key of {SafeText.Of(mention.File)}");
            }
            else
            {
                keys.Add(path);
            }
        }

        var archived = new PathPatterns(_paths.Keys);
        return [.. keys.Distinct().Where(path => !archived.Include(path))];
    }

    // One folder with data in it must not cost the node its whole backup.
    private async Task LeaveOutLargeAsync(List<FoundPath> found, CancellationToken cancellation)
    {
        var folders = found.Where(one => one is { Kind: FoundKind.Folder, Mention.Use: PathUse.Include })
            .Select(one => one.Real).Where(path => NodeReferences.Permits(path) && !_covered.Include(path));
        foreach (var folder in folders.Distinct().ToList())
        {
            var excluded = source.Excluded.Select(path => $"--exclude={path}");
            var du = new ObservingCommand("du", ["-sb", $"--threshold={LargestFolder}", .. excluded, "--", folder])
            {
                User = source.User,
                AcceptedExitCodes = [0, 1],
            };
            if ((await source.Node.RunAsync(du, cancellation).ConfigureAwait(false)).Output.Length > 0)
            {
                found.RemoveAll(one => one.Real == folder);
                Gaps.Add($"{folder} is named in the configuration and is larger than {ByteSize.ToText(LargestFolder)}: "
                    + "add it to configuration.include or configuration.exclude");
            }
        }
    }

    // Notes what the archive needs of a path, and tells whether its lines may name more.
    private bool Take(FoundPath found)
    {
        switch (found.Kind, found.Mention.Use)
        {
            case (_, PathUse.Source):
                return true;
            case (_, PathUse.Passwords or PathUse.Key):
                // A link is not followed: the owner of its folder could point it at any file.
                _unnamed.AddRange(found is { Kind: FoundKind.File, Size: <= Largest } && found.Place == found.Real
                    ? [found]
                    : []);
                return false;
            case (FoundKind.Folder, PathUse.Data):
                _data.Add(found.Real);
                _folders.Add(AsOwner.FolderOf(found.Real));
                return false;
            case (FoundKind.Folder, PathUse.Include):
                return Archive(found);
            case (FoundKind.Folder, _):
                _folders.Add(found.Real);
                return false;
            case (FoundKind.Packaged, _) or (_, PathUse.Output):
                return false;
            case (FoundKind.Program, _):
            case (FoundKind.Script, _) when UnixPath.Name(found.Real) is "patroni" or "patronictl":
                _programs.UnionWith(OfPackages().IsMatch(found.Real) ? [] : [found.Place]);
                return false;
            case (FoundKind.Script, _):
                _scripts.Add(found.Real);
                return found.Size <= Largest && Archive(found);
            default:
                return found.Size <= Largest
                    && (found.Mention.Use != PathUse.Command || Settings().IsMatch(found.Real)) && Archive(found);
        }
    }

    private bool Archive(FoundPath found)
    {
        if (!NodeReferences.Permits(found.Real))
        {
            return false;
        }

        var file = SafeText.Of(found.Mention.File);
        foreach (var path in new[] { found.Place, found.Real }.Where(NodeReferences.Permits))
        {
            if (!_covered.Include(path))
            {
                _paths.TryAdd(path, file == path ? "a job or unit of the deployment" : NodeReferences.NamedIn + file);
            }
        }

        return true;
    }

    // What a program reads without being told.
    private IEnumerable<PathMention> Implied(FoundPath found)
    {
        if (found.Mention.Use == PathUse.Data)
        {
            return [new PathMention($"{found.Real}/postgresql*.conf", PathUse.Source, found.Real)];
        }

        if (found.Mention.Use != PathUse.Key && UnixPath.Extension(found.Place) is ".crt" or ".pem" or ".cer")
        {
            var stem = found.Place[..found.Place.LastIndexOf('.')];
            return new[] { $"{stem}.key", $"{stem}-key.pem" }
                .Select(path => new PathMention(path, PathUse.Key, found.Place));
        }

        return
            from service in CompanionService.Of(topology)
            where service.Link == found.Mention.Path
            let unit = $"/etc/systemd/system/{UnixPath.Name(found.Real)}"
            from path in new[] { service.Settings, unit, $"{unit}.d" }.OfType<string>()
            select new PathMention(path, PathUse.Include, found.Real);
    }

    private async Task<IEnumerable<PathMention>> FindJobsAsync(CancellationToken cancellation)
    {
        var lines = await ReadAsync(ReferenceOrigins.Jobs, cancellation).ConfigureAwait(false);
        return
            from file in lines.Where(one => Ours().IsMatch($"{one.File} {one.Line}")).Select(one => one.File).Distinct()
            let isUnit = UnixPath.Extension(file) == ".service"
            from path in isUnit ? new[] { file, $"{file}.d", UnixPath.WithExtension(file, ".timer") } : [file]
            where NodeReferences.Permits(path)
            select new PathMention(path, PathUse.Include, file);
    }

    private async Task<List<NeededFolder>> FindFoldersAsync(
        List<ConfigurationPath> paths, CancellationToken cancellation)
    {
        var archived = new PathPatterns(source.Paths.Concat(paths).Select(path => path.Path));
        var wanted = _folders.Concat(paths.Select(path => AsOwner.FolderOf(path.Path))).SelectMany(WithThoseAbove)
            .Where(path => NodeReferences.Permits(path) && !archived.Include(path) && !IsData(path))
            .Where(path => !OfPackages().IsMatch(path)).Distinct().Order(StringComparer.Ordinal)
            .Select(path => new PathMention(path, PathUse.Output, path)).ToList();
        var found = await FoundPath.FindAsync(source, wanted, cancellation).ConfigureAwait(false);
        return [.. found.Select(one => one.Folder).OfType<NeededFolder>()];

        static IEnumerable<string> WithThoseAbove(string path) =>
            path == "/" ? [] : WithThoseAbove(AsOwner.FolderOf(path)).Append(path);
    }

    private async Task<List<(string File, string Line)>> ReadAsync(
        IReadOnlyList<string> paths, CancellationToken cancellation)
    {
        if (paths.Count == 0)
        {
            return [];
        }

        var largest = Largest.ToString(CultureInfo.InvariantCulture);
        string[] options = [WorkFolder.Pattern, _excluded.Expression, largest, ReferenceOrigins.Words];

        // find exits with 1 if a path is missing, or if no line fits.
        var command = new ObservingCommand("sh", ["-c", s_read, "zabbixdr", .. options, .. paths])
        {
            User = source.User,
            AcceptedExitCodes = [0, 1],
            Title = "a script that reads which files the configuration names",
        };
        var result = await source.Node.RunAsync(command, cancellation).ConfigureAwait(false);
        return
        [
            .. Encoding.UTF8.GetString(result.Bytes).Split('\n').Select(line => line.Split('\0'))
                .Where(parts => parts.Length == 2).Select(parts => (parts[0], parts[1])),
        ];
    }

    private bool IsWanted(string path) => !_excluded.Include(path) && !NodeReferences.IsOfHost(path);

    private bool IsScript(string file) => _scripts.Contains(file) || Commands().IsMatch(file);

    private bool IsData(string path) => _data.Any(data => $"{path}/".StartsWith($"{data}/", StringComparison.Ordinal));

    [GeneratedRegex(ReferenceOrigins.Words, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Ours();

    [GeneratedRegex("^/usr/(?!local/)")]
    private static partial Regex OfPackages();

    [GeneratedRegex(@"/cron|scripts/|\.(sh|py|pl)$")]
    private static partial Regex Commands();

    // Of the files that a command names, these are not its data.
    [GeneratedRegex(@"^/(etc|root|usr/local)/|/\.[^/]+$|\.(sh|py|pl|conf|cfg|ini|ya?ml|env|crt|key|pem|psk)$")]
    private static partial Regex Settings();
}
