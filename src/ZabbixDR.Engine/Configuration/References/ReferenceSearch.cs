using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>
/// Follows references on a node: from its units, processes, jobs and configuration files to the files that they name,
/// and on from these. It needs no running service.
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
    private readonly PathPatterns _excluded = new(source.Excluded);
    private readonly HashSet<(string Path, PathUse Use)> _asked = [];
    private readonly HashSet<string> _read = [];
    private readonly HashSet<string> _scripts = [];
    private readonly HashSet<string> _ofScripts = [];
    private readonly List<FoundPath> _unnamed = [];
    private readonly SortedSet<string> _programs = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _paths = new(StringComparer.Ordinal);
    private readonly List<(string File, string Line)> _lines = [];
    private NeededFiles? _needed;

    /// <summary>What is named and left out, one sentence each.</summary>
    public List<string> Gaps { get; } = [];

    /// <summary>The paths that were reached so far.</summary>
    public HostUsage Usage { get; private set; } = new(new PathInspector(source.Node, []), [], []);

    /// <summary>A data directory, and the pattern of the copies that recoveries keep beside it.</summary>
    public static IEnumerable<string> WithKeptData(string data) => [data, $"{data}.*-[0-9]*T*Z-*"];

    /// <summary>Searches from all services and jobs.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<NodeReferences> RunAsync(CancellationToken cancellation)
    {
        await FollowServicesAsync(cancellation).ConfigureAwait(false);
        if (topology.Configuration is not { HostFiles: true })
        {
            await FollowOthersAsync([], cancellation).ConfigureAwait(false);
            return Result();
        }

        var commands = source.Commands is { } reading ? (await reading.ConfigureAwait(false)).Lines : [];
        var needed = await FollowNeedsAsync(commands, cancellation).ConfigureAwait(false);
        Usage.OtherNeeds.AddRange(
            needed.LeftOut.Select(path => new HostNeed(HostNeed.File, path, IsRequired: false, HostNeed.NotArchived)));
        _programs.RemoveWhere(path => Usage.IsArchived(Usage.Inspector.Tree.Resolve(path)));
        return Result();
    }

    /// <summary>Continues a search from the services, with the rules of configuration.hostFiles.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<NeededFiles> FollowNeedsAsync(IReadOnlyList<string> commands, CancellationToken cancellation)
    {
        _needed = new NeededFiles(source, Usage, commands);
        await FollowOthersAsync(_needed.Origins, cancellation).ConfigureAwait(false);
        return _needed;
    }

    /// <summary>Searches only from the services of the node's roles, the pooler and the load balancers.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<NodeReferences> RunForServicesAsync(CancellationToken cancellation)
    {
        await FollowServicesAsync(cancellation).ConfigureAwait(false);
        return Result();
    }

    private NodeReferences Result()
    {
        var keys = TakeUnnamed();
        var paths = _paths.Where(one => !Usage.IsData(one.Key))
            .Select(one => new ConfigurationPath(one.Key, Optional: true, one.Value)).ToList();
        Usage.Archived.UnionWith(paths.Select(path => path.Path));
        var libraries = PreloadedLibraries.In(_lines, ServerFiles.Of(topology).IncludesFirst);
        return new NodeReferences(paths, [], [.. _programs], libraries) { KeysLeftOut = keys };
    }

    private async Task FollowServicesAsync(CancellationToken cancellation)
    {
        var node = source.Node;
        var mounts = await MountPoint.ReadAsync(node, cancellation).ConfigureAwait(false);
        var repositories = (topology.PgBackRest?.Repositories ?? []).Where(one => one.Type.IsFileSystem()).ToList();
        var storage = mounts.Where(mount => mount.IsRemote || repositories.Exists(one => one.Mount == mount.Path));
        Usage = new HostUsage(new PathInspector(node, storage.Select(mount => mount.Path)), mounts, source.Excluded);
        Usage.Repositories.UnionWith(repositories.Select(one => (one.Mount ?? one.Path).TrimEnd('/')));

        var units = ReferenceOrigins.Units(node.Definition, topology).Concat(ReferenceOrigins.LoadBalancers);
        var running = await ServiceProcesses.ReadAsync(node, units, cancellation).ConfigureAwait(false);
        var balancers = running.FindAll(one => ReferenceOrigins.LoadBalancers.Contains(one.Unit));
        Usage.OtherNeeds.AddRange(running.Except(balancers).SelectMany(one => one.Accounts));
        var ofRoles = ReferenceOrigins.OfRoles(source, topology)
            .Concat(await ReferenceOrigins.OfUnitsAsync(node, topology, cancellation).ConfigureAwait(false))
            .Concat(running.Except(balancers).SelectMany(one => one.Mentions));
        await FollowAsync([.. ofRoles], PathUser.Role, cancellation).ConfigureAwait(false);

        var ofBalancers = ReferenceOrigins.OfEnabled(balancers.Select(one => one.Unit))
            .Concat(balancers.SelectMany(one => one.Mentions));
        await FollowAsync([.. ofBalancers], PathUser.LoadBalancer, cancellation).ConfigureAwait(false);
    }

    private async Task FollowOthersAsync(IEnumerable<PathMention> first, CancellationToken cancellation)
    {
        var others = first.Concat(ReferenceOrigins.OfOthers(source, topology)).Concat(ImpliedPaths.Siblings(Usage))
            .Concat(await FindJobsAsync(cancellation).ConfigureAwait(false));
        await FollowAsync([.. others], PathUser.Other, cancellation).ConfigureAwait(false);
    }

    private async Task FollowAsync(List<PathMention> mentions, PathUser user, CancellationToken cancellation)
    {
        for (var level = 0; level < Levels && mentions.Count > 0; level++)
        {
            var unknown = mentions.FindAll(one => Follows(one, one.Path, user) && _asked.Add((one.Path, one.Use)));
            var found = await Usage.Inspector.FindAsync(unknown, cancellation).ConfigureAwait(false);

            // Another setting may name the same folder, such as config_dir. So data is noted before anything is taken.
            Usage.Data.UnionWith(
                found.Where(one => one is { Kind: FoundKind.Folder, Mention.Use: PathUse.Data })
                    .Select(one => one.Real));
            Usage.Repositories.UnionWith([.. Usage.Repositories.Select(Usage.Inspector.Tree.Resolve)]);
            found.RemoveAll(one => NodeReferences.IsOfHost(one.Real)
                || (one.Mention.Use == PathUse.Sibling && OtherData().IsMatch(one.Place)));
            Usage.Paths.AddRange(found.Select(one => new UsedPath(one, user, IsScript(one.Mention.File))));
            found.RemoveAll(one => !Follows(one.Mention, one.Real, user));
            await LeaveOutLargeAsync(found, cancellation).ConfigureAwait(false);
            var taken = found.FindAll(Take);
            _ofScripts.UnionWith(taken.Where(one => IsOfScript(one.Mention)).Select(one => one.Real));
            var texts = taken.Select(one => one.Real).Where(_read.Add).ToList();
            var reading = ReadAsync(texts, cancellation);
            var finding = _needed?.FindAsync(_read, NeverTaken(), cancellation)
                ?? Task.FromResult<List<PathMention>>([]);
            await Task.WhenAll(reading, finding).ConfigureAwait(false);
            var lines = await reading.ConfigureAwait(false);
            _lines.AddRange(lines);
            foreach (var secret in _needed?.Secrets ?? [])
            {
                _paths.Remove(secret);
                Usage.Archived.Remove(secret);
            }

            mentions =
            [
                .. found.SelectMany(one => ImpliedPaths.By(one, topology)),
                .. lines.SelectMany(one => MentionsIn(one.File, one.Line)),
                .. await finding.ConfigureAwait(false),
            ];
        }
    }

    // The module may run on the node, beside a script. An included path does not count towards its folder's size.
    private PathPatterns NeverTaken()
    {
        var settings = topology.Configuration;
        string?[] ofModule =
            [settings?.Directory, settings?.NodeDirectory, settings?.Key?.Name, topology.Access.IdentityFile];
        return new PathPatterns([
            .. source.Excluded, .. Usage.Repositories, .. Usage.Data.SelectMany(WithKeptData),
            .. source.Paths.Where(path => path.Purpose == ConfigurationPaths.Include).Select(path => path.Path),
            .. ofModule.OfType<string>().Where(path => path.StartsWith('/')),
        ]);
    }

    // A link in a folder of settings may lead to logs or modules. Only one such as conf.d leads to more settings.
    private IEnumerable<PathMention> MentionsIn(string file, string line) => line switch
    {
        "" => [new(file, UnixPath.Extension(file) == ".d" ? PathUse.Include : PathUse.Setting, file)],
        _ => PathMention.In(file, line, IsScript(file)),
    };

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
            .Select(one => one.Real)
            .Where(path => NodeReferences.Permits(path) && !_covered.Include(path) && !Usage.IsData(path));
        foreach (var folder in folders.Distinct().ToList())
        {
            var excluded = source.Excluded.Concat(Usage.Data.SelectMany(WithKeptData))
                .Select(path => $"--exclude={path}");
            var du = new ObservingCommand("du", ["-sb", $"--threshold={LargestFolder}", .. excluded, "--", folder])
            {
                User = source.User,
                AcceptedExitCodes = [0, 1],
            };
            if ((await source.Node.RunAsync(du, cancellation).ConfigureAwait(false)).Output.Length > 0)
            {
                found.RemoveAll(one => one.Real == folder);
                Usage.OtherNeeds.Add(new HostNeed(HostNeed.File, folder, IsRequired: false, HostNeed.NotArchived));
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
            case (FoundKind.File, PathUse.Source) when found.Real.Contains("/lib/systemd/", StringComparison.Ordinal):
                // Some playbooks write their units into the folder of the packages.
                return Archive(found with { Place = found.Real });
            case (_, PathUse.Source):
                return true;
            case (_, PathUse.Links or PathUse.Loaded):
                return false;
            case (_, PathUse.Own):
                _scripts.UnionWith(found.Kind == FoundKind.Script ? [found.Real] : []);
                return found.Kind != FoundKind.Packaged && Archive(found) && NeededFiles.HasSettings(found.Real);
            case (FoundKind.Packaged, PathUse.Command) when _needed is not null:
                Usage.NeedPackageOf(found);
                return false;
            case (_, PathUse.Sibling):
                _ = found is { Kind: FoundKind.Script, Size: <= Largest } && Archive(found);
                return false;
            case (_, PathUse.Passwords or PathUse.Key):
                // A link is not followed: the owner of its folder could point it at any file.
                _unnamed.AddRange(found is { Kind: FoundKind.File, Size: <= Largest } && found.Place == found.Real
                    ? [found]
                    : []);
                return false;
            case (FoundKind.Folder, PathUse.Include) when !Usage.Data.Contains(found.Real):
                return Archive(found);
            case (FoundKind.Folder or FoundKind.Packaged, _) or (_, PathUse.Output):
                return false;
            case (FoundKind.Program, _):
            case (FoundKind.Script, _) when UnixPath.Name(found.Real) is "patroni" or "patronictl":
                _programs.Add(found.Mention.Path);
                return false;
            case (FoundKind.Script, _) or (_, PathUse.Sourced):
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
            Usage.Archived.Add(path);
            if (!_covered.Include(path))
            {
                _paths.TryAdd(path, found.Mention.Use switch
                {
                    PathUse.Sibling => $"a script near {file}",
                    PathUse.Own when file.Length == 0 => "jobs, mail, frontend or certificates",
                    _ => file == path ? "a job or unit of the deployment" : NodeReferences.NamedIn + file,
                });
            }
        }

        return true;
    }

    private async Task<IEnumerable<PathMention>> FindJobsAsync(CancellationToken cancellation)
    {
        var lines = await ReadAsync(ReferenceOrigins.Jobs, cancellation).ConfigureAwait(false);
        lines.RemoveAll(one => one.Line.Length == 0);
        return
            from file in lines.Where(one => Ours().IsMatch($"{one.File} {one.Line}")).Select(one => one.File).Distinct()
            let isUnit = UnixPath.Extension(file) == ".service"
            from path in isUnit ? new[] { file, $"{file}.d", UnixPath.WithExtension(file, ".timer") } : [file]
            where NodeReferences.Permits(path)
            select new PathMention(path, PathUse.Include, file);
    }

    private async Task<List<(string File, string Line)>> ReadAsync(
        IReadOnlyList<string> paths, CancellationToken cancellation)
    {
        var lines = new List<(string File, string Line)>();
        var largest = Largest.ToString(CultureInfo.InvariantCulture);
        var skipped =
            new PathPatterns([.. source.Excluded, .. Usage.Repositories, .. Usage.Data.SelectMany(WithKeptData)]);
        foreach (var batch in paths.GroupBy(Usage.IsData).SelectMany(PathBatches.Of))
        {
            var excluded = Usage.IsData(batch[0]) ? "" : skipped.Expression;
            string[] options = [WorkFolder.Pattern, excluded, largest, ReferenceOrigins.Words];

            // find exits with 1 if a path is missing, or if no line fits.
            var command = new ObservingCommand("sh", ["-c", s_read, "zabbixdr", .. options, .. batch])
            {
                IsQuick = true,
                User = source.User,
                AcceptedExitCodes = [0, 1],
                Title = "a script that reads which files the configuration names",
            };
            var result = await source.Node.RunAsync(command, cancellation).ConfigureAwait(false);
            lines.AddRange(Encoding.UTF8.GetString(result.Bytes).Split('\n').Select(line => line.Split('\0'))
                .Where(parts => parts.Length == 2).Select(parts => (parts[0], parts[1])));
        }

        return lines;
    }

    // An excluded data directory still has the settings in effect. Any other excluded file that a role
    // reads is noted as a need of the new host.
    private bool Follows(PathMention mention, string path, PathUser user)
    {
        if (mention.Use is PathUse.Data or PathUse.Links || Usage.IsData(path))
        {
            return !NodeReferences.IsOfHost(path);
        }

        var isLeftOut = _excluded.Include(path)
            || (NodeReferences.IsOfHost(path) && path.Contains("/.ssh/", StringComparison.Ordinal)
                && !_covered.Include(path));
        if (isLeftOut && user == PathUser.Role && mention.Use == PathUse.Setting)
        {
            Usage.OtherNeeds.Add(new HostNeed(HostNeed.File, mention.Path, IsRequired: false, HostNeed.NotArchived));
        }

        // A service's own setting may name such a file, as PostgreSQL does with its keytab.
        var isOfNewHost = (_needed is not null || topology.Configuration is { HostFiles: true })
            && IsOfScript(mention) && OtherFiles.IsOfNewHost(path);
        return !isLeftOut && !isOfNewHost && !NodeReferences.IsOfHost(path) && !Usage.IsRepository(path);
    }

    // The settings of a script count too: those of AIDE or of a backup tool list the files that they watch.
    private bool IsOfScript(PathMention mention) => mention.File.Length > 0
        && (mention.Use is PathUse.Command or PathUse.Sourced or PathUse.Own
            || (mention.Use == PathUse.Setting && !OfService().IsMatch(mention.File))
            || _needed?.Taken.Contains(mention.File) is true
            || UnixPath.Ancestors(mention.File).Append(mention.File).Any(_ofScripts.Contains));

    private bool IsScript(string file) => _scripts.Contains(file) || Commands().IsMatch(file);

    [GeneratedRegex(ReferenceOrigins.Words, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Ours();

    // An empty copy of these would pass for etcd's data, or for the data that a recovery has kept.
    [GeneratedRegex(@"/(member|lost\+found)$|\d{8}T\d{6}Z")]
    private static partial Regex OtherData();

    [GeneratedRegex(@"\.(conf|cfg|ini|json|nft|service|ya?ml)$")]
    private static partial Regex OfService();

    [GeneratedRegex(@"/cron|scripts/|\.(sh|py|pl)$")]
    private static partial Regex Commands();

    // Of the files that a command names, these are not its data.
    [GeneratedRegex(@"^/(etc|root|usr/local)/|/\.[^/]+$|\.(sh|py|pl|conf|cfg|ini|ya?ml|env|crt|key|pem|psk)$")]
    private static partial Regex Settings();
}
