using ZabbixDR.Engine.Configuration.Others;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>
/// The rules that configuration.hostFiles adds to a <see cref="ReferenceSearch"/>. They find what Zabbix needs although
/// no line has its absolute path: the administrator's files in well-known places, the folder of each script, and the
/// programs and modules that it uses.
/// </summary>
/// <param name="source">The node and its paths.</param>
/// <param name="usage">What the search has reached.</param>
/// <param name="commands">The commands in Zabbix's database.</param>
internal sealed partial class NeededFiles(ConfigurationSource source, HostUsage usage, IReadOnlyList<string> commands)
{
    /// <summary>Stands for the file of a path that one of the commands names.</summary>
    public const string Database = "Zabbix's database";

    public const long LargestFolder = 32 * 1024 * 1024;

    private const long LargestTotal = 4 * LargestFolder;

    // Caches, logins, and the logs and dumps that scripts write beside themselves.
    private const string Skipped = @".*/(\.zabbixdr.*|\.cache|\.[a-z]*_history|atjobs|atspool)"
        + "|.*/(authorized_keys2?|ssh_host_[^/]*|g?shadow(-|.bak)?)"
        + @"|.*\.(log|pid|dump|sql\.[a-z0-9]+|tgz)([.-][0-9][^/]*)?";

    private static readonly string s_script =
        $"{NodeScript.Read("path-batches.sh")}\n{NodeScript.Read("list-own-files.sh")}\n"
        + NodeScript.Read("list-calls.sh");

    private static readonly string s_calls = NodeScript.Read("find-calls.awk");

    // The tilde is the home of Zabbix's account. A frontend that was installed from source is too large as a whole.
    private static readonly string[] s_places =
    [
        "/etc/*crontab", "/etc/cron.*", "/var/spool/cron", "/etc/aliases*", "/etc/mail", "/etc/mailname",
        "/etc/email-addresses", "/etc/msmtp*", "/etc/ssmtp", "/etc/postfix", "/etc/exim*", "/etc/dma",
        "/etc/nullmailer", "/etc/*ail.rc", "/etc/Muttrc*", "/root/.m[asu]*rc", "/root/.forward", "~/.[!.]*",
        "/etc/php*", "/etc/*ldap/ldap.conf", "/usr/share/zabbix/conf", "/usr/share/zabbix/local", "/usr/share/zabbix",
        "/usr/lib/zabbix", "/usr/local/share/zabbix", "/etc/letsencrypt", "/root/.acme.sh", "/etc/odbc*",
        "/etc/freetds*", "/etc/esmtprc", "/etc/sysconfig/certbot",
    ];

    // The defaults of AlertScriptsPath and ExternalScripts, which no line names: of the vendor's packages, of EPEL's,
    // and of a build from source.
    private static readonly string[] s_scripts =
        ["/usr/lib/zabbix/*scripts", "/var/lib/zabbixsrv/*scripts", "/usr/local/share/zabbix/*scripts"];

    private readonly HashSet<string> _seen = [];
    private readonly HashSet<string> _hostKeys = [];
    private readonly List<string> _leftOut = [];
    private long _size;

    /// <summary>The files and links that were taken as the administrator's own.</summary>
    public HashSet<string> Taken { get; } = [];

    /// <summary>The files that have, or may have, password hashes or an SSH host key.</summary>
    public HashSet<string> Secrets { get; } = [];

    /// <summary>The files of each path that is taken as a whole.</summary>
    public Dictionary<string, List<string>> Content { get; } = [];

    /// <summary>The paths that are too large. A folder is not named for the sake of another one in it.</summary>
    public IEnumerable<string> LeftOut => _leftOut.Distinct().Where(path => !usage.IsArchived(path))
        .Where(path => !_leftOut.Exists(other => other != path && UnixPath.IsIn(other, path)));

    public IEnumerable<PathMention> Origins => commands.SelectMany(line => PathMention.In(Database, line, true))
        .Concat(ReferenceOrigins.As(PathUse.Include, s_scripts));

    /// <summary>Whether the lines of an own file may name others. Those of a library or a web page do not.</summary>
    public static bool HasSettings(string path) => Settings().IsMatch(path);

    /// <summary>Whether a file belongs to one of the module's jobs. Install-DrSchedule writes these anew.</summary>
    public static bool IsOfModule(string path) => UnixPath.Name(path).StartsWith("zabbixdr", StringComparison.Ordinal);

    /// <summary>Applies the rules to what the search has reached since the last call, with one command.</summary>
    /// <param name="texts">The files and folders whose lines the search has read.</param>
    /// <param name="skipped">The paths that are never taken.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<List<PathMention>> FindAsync(
        IEnumerable<string> texts, PathPatterns skipped, CancellationToken cancellation)
    {
        var isFirst = _seen.Add("");
        var folders = usage.Paths.Select(one => one.Found)
            .SelectMany(FoldersOf, (found, path) => new PathMention(path, PathUse.Own, found.Mention.File))
            .Where(one => NodeReferences.Permits(one.Path) && !OtherFiles.IsOfNewHost(one.Path))
            .Where(one => !usage.IsArchived(one.Path));
        var roots = s_places.Select(path => new PathMention(path, PathUse.Own, ""))
            .Concat(folders.OrderByDescending(one => one.Path.Length)).Where(one => _seen.Add(one.Path)).ToList();
        List<string> asked =
        [
            .. roots.Select(root => $"root {root.Path}"),
            .. texts.Append("/etc/sudoers.d").Where(path => !IsOfModule(path)).Select(path => $"text {path}")
                .Where(_seen.Add),
            .. commands.Where(_ => isFirst).Select(line => $"line {line}"),
            .. isFirst ? ["keys"] : Array.Empty<string>(),
        ];
        if (asked.Count == 0)
        {
            return [];
        }

        using var input = new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', asked) + "\nend\n"));
        var expression = $"{Skipped}|{skipped.Expression}";
        var command = new ObservingCommand("sh", "-c", s_script, "zabbixdr", expression, s_calls)
        {
            IsQuick = roots.Count == 0,
            User = source.User,
            Input = input,
            TimeLimit = TimeSpan.FromMinutes(1),
            Title = "a script that looks for the files that Zabbix's scripts use",
        };
        var lines = (await source.Node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        NoteSecrets(lines, hasKeys: isFirst);
        var mentions = new List<PathMention>();
        var listed = new List<(int Number, PathMention Root, List<string[]> Lines)>();
        foreach (var fields in lines.Select(line => line.Split('|', 4)))
        {
            if (fields is ["use", var use, ['/', ..] path, var file] && Enum.TryParse<PathUse>(use, out var kind))
            {
                mentions.Add(new PathMention(path, kind, file.Length > 0 ? file : Database));
            }
            else if (fields is ["root", var number, var root] && int.TryParse(number, out var at) && at < roots.Count)
            {
                listed.Add((at, roots[at] with { Path = root }, []));
            }
            else
            {
                var isSecret = fields is ["own", _, _, _] && Secrets.Contains(fields[3]);
                listed.LastOrDefault().Lines?.Add(isSecret ? ["skipped", AsOwner.FolderOf(fields[3])] : fields);
            }
        }

        return [.. listed.OrderBy(one => one.Number).SelectMany(one => Take(one.Root, one.Lines)), .. mentions];
    }

    private void NoteSecrets(IReadOnlyList<string> lines, bool hasKeys)
    {
        var ofKeys = lines.TakeWhile(line => hasKeys && line != "keys").ToList();
        _hostKeys.UnionWith(ofKeys.Select(line => line.Split(' ')[0]));
        var copies = lines.Skip(ofKeys.Count).Select(line => line.Split("  ", 2))
            .Where(parts => parts.Length == 2 && _hostKeys.Contains(parts[0]));
        Secrets.UnionWith(copies.Select(parts => parts[1]).Concat(lines.Where(line => line.StartsWith('/'))));
    }

    // A script imports the files beside it, and its interpreter the packages of its environment. The other files in a
    // home or in /usr/local/bin are unrelated.
    private static IEnumerable<string> FoldersOf(FoundPath found)
    {
        if (found.Mention.Use is not (PathUse.Command or PathUse.Sourced or PathUse.Setting)
            || IsOfModule(found.Mention.File) || Server().IsMatch(found.Real))
        {
            return [];
        }

        var folder = AsOwner.FolderOf(found.Real);
        string[] around = found.Kind switch
        {
            FoundKind.Packaged => [],
            FoundKind.Folder when UnixPath.Name(found.Mention.File) == "snmp.conf" => [found.Real],
            FoundKind.Folder => found.Place.Contains("/zabbix/", StringComparison.Ordinal) && found.Place != found.Real
                && UnixPath.IsIn(found.Place, "/usr") ? [found.Real] : [],
            FoundKind.File when found.Mention.Use != PathUse.Sourced && !Code().IsMatch(found.Real) => [],
            _ when Home().IsMatch(folder) || !NodeReferences.Permits(folder) => [found.Real],
            _ => [folder, Project().Match(folder).Value],
        };
        return around.Append(PythonEnvironment().Match(found.Place).Value);
    }

    // Takes the largest folders that have only own files. Links are followed one by one, as those in other settings.
    private List<PathMention> Take(PathMention root, List<string[]> lines)
    {
        var own = lines.FindAll(fields => fields is ["own", _, _, _]);
        var sizes = own.ConvertAll(one => (Path: one[3], Size: long.Parse(one[2], CultureInfo.InvariantCulture)));
        var added = sizes.Where(file => !Taken.Contains(file.Path)).Sum(file => file.Size);

        // The operator installs the servers on a new host. Files of another version would be mixed into them.
        var hasServer = sizes.Exists(file => Server().IsMatch(file.Path));
        if (hasServer || lines.Exists(fields => fields is ["more"])
            || sizes.Sum(file => file.Size) > LargestFolder || _size + added > LargestTotal)
        {
            var isOnlyServer = hasServer && !root.Path.EndsWith("-packages", StringComparison.Ordinal);
            _leftOut.AddRange(isOnlyServer ? [] : [root.Path]);
            return [];
        }

        _size += added;
        Taken.UnionWith(sizes.Select(file => file.Path));
        var mixed = lines.Where(fields => fields is ["mixed" or "skipped", _])
            .SelectMany(fields => UnixPath.Ancestors($"{fields[1]}/")).ToHashSet();
        var links = own.Where(fields => fields[1] == "l").Select(fields => fields[3]).ToList();
        var parts = sizes.Select(file => file.Path).GroupBy(path => UnixPath.Ancestors(path)
            .FirstOrDefault(folder => UnixPath.IsIn(folder, root.Path) && !mixed.Contains(folder), path))
            .ExceptBy(links, part => part.Key).ToList();
        parts.ForEach(part => Content[part.Key] = [.. part.Except(links)]);
        return
        [
            .. parts.Select(part => root with { Path = part.Key }),
            .. links.Select(link => new PathMention(link, PathUse.Setting, link)),
            .. lines.Where(fields => fields is ["skipped", var folder] && UnixPath.IsIn(folder, root.Path))
                .Select(fields => new PathMention(fields[1], PathUse.Output, root.Path)),
        ];
    }

    [GeneratedRegex(@"/s?bin/(etcd(ctl|utl)?|patroni(ctl)?|postgres|pgbackrest|pgbouncer|zabbix_(server|proxy|agent.))$"
        + "|/(etcd|pwsh)$|-packages/patroni/")]
    private static partial Regex Server();

    [GeneratedRegex(@"^/(etc/|var/spool/cron)|/\.[^/]+rc$")]
    private static partial Regex Settings();

    [GeneratedRegex(@"\.(sh|py|pl|php|rb|js|jar)$")]
    private static partial Regex Code();

    [GeneratedRegex("^/(home|var/lib)/[^/]+$")]
    private static partial Regex Home();

    [GeneratedRegex("^/(opt|srv|root|home/[^/]+|usr/local(/(share|lib))?)/[^/]+")]
    private static partial Regex Project();

    [GeneratedRegex(@"^.+(?=/bin/(python[\d.]*|activate)$)|^/usr/local/[^/]+/python[^/]+/[a-z]+-packages")]
    private static partial Regex PythonEnvironment();
}
