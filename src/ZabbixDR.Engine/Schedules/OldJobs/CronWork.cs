using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>What a cron job does, with the scripts that it calls: which backups, and what else.</summary>
internal sealed class CronWork(CronHost host)
{
    private const int Deepest = 4;

    // What a backup script needs around its backup.
    private static readonly string[] s_helpers =
    [
        ":", "[", "[[", "basename", "case", "cat", "cut", "date", "dirname", "du", "echo", "exit", "false", "grep",
        "head", "hostname", "jq", "logger", "ls", "mkdir", "printf", "set", "sleep", "tail", "test", "tr", "true",
        "umask", "uname", "wc",
    ];

    private static readonly string[] s_shells = ["sh", "ash", "bash", "dash", "ksh", "zsh"];

    private static readonly string[] s_ofPackages =
        ["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/lib", "/usr/libexec", "/usr/share"];

    // Words by which a script there may lead to a backup.
    private static readonly string[] s_signs =
        ["backup", "pgbackrest", "etcd", "patroni", "zabbix", "/usr/local/", "/opt/", ".sh"];

    // Programs that run another one, each with its options that take a value.
    private static readonly Dictionary<string, string[]> s_launchers = new(StringComparer.Ordinal)
    {
        ["sudo"] = ["-u", "-iu", "-g"],
        ["runuser"] = ["-u", "-g"],
        ["su"] = [],
        ["nice"] = ["-n"],
        ["ionice"] = ["-c", "-n"],
        ["flock"] = ["-w", "-E"],
        ["timeout"] = ["-k", "-s"],
        ["env"] = [],
        ["exec"] = [],
        ["chronic"] = [],
        ["sh"] = [],
        ["bash"] = [],
        ["."] = [],
        ["source"] = [],
    };

    private static readonly string[] s_archived =
        ["/etc/zabbix", "/usr/lib/zabbix", "/etc/patroni", "/etc/pgbackrest", "/etc/pgbackrest.conf", "/etc/etcd"];

    private readonly Dictionary<string, string> _variables = new(StringComparer.Ordinal);
    private readonly List<string> _targets = [];
    private readonly List<string> _touched = [];
    private string _folder = "";
    private int _backups;

    /// <summary>The scheduled jobs that do the same.</summary>
    public SortedSet<DrScheduledJob> Jobs { get; } = [];

    /// <summary>The first thing that it does and they do not; null if there is none. It quotes no argument.</summary>
    public string? More { get; private set; }

    /// <summary>Its backups by name. An incremental one, or one of unknown type, has no job of that name.</summary>
    public SortedSet<string> Names { get; } = new(StringComparer.Ordinal);

    /// <summary>Reads the job's command.</summary>
    public async Task ReadAsync(string command)
    {
        await ReadAsync(command, 0).ConfigureAwait(false);
        if (_targets.Exists(target => host.Shares.Any(share => IsBelow(target, share))))
        {
            More ??= "it writes to a network file system";
        }

        var own = _targets.Select(AsOwner.FolderOf).Where(folder => folder != "/").ToList();
        if (_touched.Exists(path => !own.Exists(folder => IsBelow(path, folder))))
        {
            More ??= "it also writes or removes other files";
        }
    }

    private async Task ReadAsync(string text, int depth)
    {
        foreach (var words in ShellText.Commands(text, _variables))
        {
            await TakeAsync(words, depth).ConfigureAwait(false);
        }
    }

    private static string? Option(string[] words, string name) =>
        words.SelectMany(word => word.Split('=', 2)).SkipWhile(word => word != name).ElementAtOrDefault(1);

    private static bool IsBelow(string path, string folder) =>
        $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    private async Task TakeAsync(string[] words, int depth)
    {
        var program = UnixPath.Name(words.FirstOrDefault("true"));
        switch (program)
        {
            case "pgbackrest":
                TakePgBackRest(words);
                break;
            case "etcdctl" when words.Contains("snapshot") && words.Contains("save"):
                TakeSnapshot(words);
                break;
            case "etcdctl" or "etcdutl" when words.Contains("status") || words.Contains("health"):
                break;
            case "for" when words is [_, var name, "in", .. var values]:
                ShellText.Assign(_variables, name, string.Join('\n', values));
                break;
            case "set" when words is [_, "--", .. var values]:
                ShellText.Assign(_variables, "@", string.Join(' ', values));
                break;
            case "shift" when _variables.TryGetValue("@", out var lists):
                _variables["@"] = string.Join('\n', lists.Split('\n').Select(list => $"{list} ".Split(' ', 2)[1]));
                break;
            case "tar" or "cp" or "rsync":
                TakeCopy(program, words[1..]);
                break;
            case var _ when RoleQuery.Is(program, [.. words.Skip(1)]):
            case var _ when TakeHousekeeping(program, words.Skip(1).ToArray()):
                break;
            case var _ when depth < Deepest && s_launchers.TryGetValue(program, out var valued):
                await LaunchAsync(program, words[1..], valued, depth).ConfigureAwait(false);
                break;
            default:
                await TakeScriptAsync(program, words, depth).ConfigureAwait(false);
                break;
        }
    }

    private Task LaunchAsync(string program, string[] words, string[] valued, int depth)
    {
        var hasOperand = program is "flock" or "timeout" or "su" || (program == "runuser" && !words.Contains("-u"));
        for (var index = 0; index < words.Length; index++)
        {
            var word = words[index];
            if (valued.Contains(word))
            {
                index++;
            }
            else if (word is ['-', .., 'c'] && index + 1 < words.Length)
            {
                return ReadAsync(words[index + 1], depth + 1);
            }
            else if (word.Split('=', 2) is [[not '-', ..] name, var value])
            {
                ShellText.Assign(_variables, name, value);
            }
            else if (!word.StartsWith('-'))
            {
                if (!hasOperand)
                {
                    return TakeAsync(words[index..], depth);
                }

                hasOperand = false;
            }
        }

        return Task.CompletedTask;
    }

    private async Task TakeScriptAsync(string program, string[] words, int depth)
    {
        // Each read is a command on the node. So inside a script, only a path or NAME.sh is taken for another script.
        var isName = SafeName.Is(program);
        var isScript = isName && depth < Deepest && (depth == 0 || words[0] is ['/', ..] or [.., '.', 's', 'h']);
        var script = isScript ? await host.ReadScript(words[0]).ConfigureAwait(false) : null;
        if (script is null || !IsForShell(script) || IsUnrelated(words, script))
        {
            More ??= $"it also runs {(isName ? program : "another command")}";
            return;
        }

        _variables["@"] = string.Join(' ', words[1..]);
        for (var index = 1; index < words.Length; index++)
        {
            _variables[$"{index}"] = words[index];
        }

        var (reason, backups) = (More, _backups);
        await ReadAsync(script, depth + 1).ConfigureAwait(false);

        // Many programs are shell scripts. Their inner commands mean nothing to the reader of the job.
        if (reason is null && More is not null && _backups == backups)
        {
            More = $"it also runs {program}";
        }
    }

    // Debian's psql, for one, is a Perl script. A file without #! is run by the shell.
    private static bool IsForShell(string script) => !script.StartsWith("#!", StringComparison.Ordinal)
        || script.Split('\n', 2)[0].Split(['/', ' ', '\t', '\r']).Intersect(s_shells).Any();

    // A system's own jobs, such as PHP's session cleanup, call script after script. Each level costs a round trip.
    private static bool IsUnrelated(string[] words, string script) =>
        s_ofPackages.Any(folder => IsBelow(words[0], folder))
        && !s_signs.Any(sign => words.Append(script).Any(text => text.Contains(sign, StringComparison.Ordinal)));

    private void Add(DrScheduledJob job) => Add($"{job}", job);

    private void Add(string name, params DrScheduledJob[] jobs)
    {
        Names.Add(name);
        Jobs.UnionWith(jobs);
        _backups++;
    }

    // False for a program that is not of this kind.
    private bool TakeHousekeeping(string program, string[] words)
    {
        var operands = words.Where(word => !word.StartsWith('-')).Select(word => UnixPath.Combine(_folder, word));
        if (program == "cd")
        {
            _folder = operands.FirstOrDefault("");
            return true;
        }

        var touched = program switch
        {
            ">" or "tee" => operands.Where(path => !IsBelow(path, "/dev") && !IsBelow(path, "/var/log")
                && UnixPath.Extension(path) is not (".log" or ".out" or ".err" or ".lock")),
            "rm" or "gzip" => operands,
            "chmod" or "chown" => operands.Skip(1),
            "find" when Option(words, "-exec") is null or "rm" => words.TakeWhile(word => !word.StartsWith('-'))
                .DefaultIfEmpty(".").Select(word => UnixPath.Combine(_folder, word)),
            _ => s_helpers.Contains(program) ? [] : null,
        };
        _touched.AddRange(touched ?? []);
        return touched is not null;
    }

    private void TakeSnapshot(string[] words)
    {
        Add(DrScheduledJob.EtcdSnapshot);
        var endpoints = Option(words, "--endpoints")
            ?? _variables.GetValueOrDefault("ETCDCTL_ENDPOINTS", "127.0.0.1:2379");
        More ??= endpoints.Split(',', '\n').All(host.IsOurEtcd) ? null : "its endpoint may be another etcd";
        var file = words.Zip(words.Skip(1)).SkipWhile(pair => pair.First != "save").FirstOrDefault(pair =>
            !pair.Second.StartsWith('-')
            && (!pair.First.StartsWith('-') || pair.First.Contains('=', StringComparison.Ordinal)));
        _targets.Add(UnixPath.Combine(_folder, file.Second ?? ""));
    }

    private void TakePgBackRest(string[] words)
    {
        var stanza = Option(words, "--stanza") ?? _variables.GetValueOrDefault("PGBACKREST_STANZA");
        var isOpen = stanza is null || stanza.AsSpan().ContainsAny('$', '\n');
        var command = words.FirstOrDefault(word => word is "backup" or "verify" or "info" or "check" or "expire");
        if (host.Topology.PgBackRest is not { } settings || command is null || (!isOpen && stanza != settings.Stanza))
        {
            More ??= "it also runs pgbackrest for another purpose or stanza";
        }
        else if (command is "backup" or "verify")
        {
            var (types, repository) = (TypesOf(words), Option(words, "--repo"));
            AddPgBackRest(command, types);
            var file = settings.ConfigFile ?? PgBackRestSources.DefaultFile;
            var isElsewhere = (Option(words, "--config") ?? file) != file
                || words.Any(word => word is ['-', '-', 'r', 'e', 'p', 'o', not '=', ..])
                || words.Any(word => word.StartsWith("--retention-", StringComparison.Ordinal))
                || _variables.Keys.Any(IsSettingOfItsOwn)
                || (repository is not null && settings.Repositories.All(one => $"{one.Number}" != repository));
            More ??= command switch
            {
                _ when isOpen => "its stanza cannot be read from the command",
                _ when isElsewhere => "it has a repository or settings of its own",
                "backup" when types.Except(["full", "diff"]).Any() => "it may take incremental backups",
                _ => null,
            };
        }
    }

    // pgBackRest's default is incr. But a variable that is not known, or that has several values, may hold the option.
    private string[] TypesOf(string[] words)
    {
        var isOpen = words.Any(word => word.StartsWith('$') || word.AsSpan().ContainsAny('`', '\n'));
        var otherwise = isOpen ? "" : _variables.GetValueOrDefault("PGBACKREST_TYPE", "incr");
        return (Option(words, "--type") ?? otherwise).Split('\n');
    }

    private void AddPgBackRest(string command, string[] types)
    {
        if (command == "verify")
        {
            Add(DrScheduledJob.Verify);
        }
        else if (types is ["incr"])
        {
            Add("incremental backup", DrScheduledJob.DiffBackup);
        }
        else if (types.Except(["full", "diff"]).Any())
        {
            Add("backup of unknown type", DrScheduledJob.FullBackup, DrScheduledJob.DiffBackup);
        }
        else
        {
            Array.ForEach(types, type => Add(type == "full" ? DrScheduledJob.FullBackup : DrScheduledJob.DiffBackup));
        }
    }

    private static bool IsSettingOfItsOwn(string variable) =>
        variable.Split('_') is ["PGBACKREST", ['R', 'E', 'P', 'O', ..] or "RETENTION" or "CONFIG", ..];

    // Scripts often copy the files into a folder first, and then pack that folder.
    private void TakeCopy(string program, string[] words)
    {
        var isTar = program == "tar";
        var paths = words.Where((word, index) =>
            !word.StartsWith('-') && !(isTar && (index == 0 || words[index - 1] == "-C"))).ToArray();
        if (paths.Length < 2)
        {
            More ??= $"it also runs {program}";
            return;
        }

        var (target, sources) = isTar ? (paths[0], paths[1..]) : (paths[^1], paths[..^1]);
        var folder = isTar ? Option(words, "-C") ?? "" : "";
        var all = sources.SelectMany(one => one.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        foreach (var source in all.Select(one => UnixPath.Combine(_folder, folder, one)))
        {
            if (s_archived.Any(archived => IsBelow(source, archived)))
            {
                Add(DrScheduledJob.Configuration);
            }
            else if (!isTar || !_targets.Exists(staged => IsBelow(staged, source)))
            {
                More ??= "it also copies other files";
            }
        }

        _targets.Add(UnixPath.Combine(_folder, target));
        More ??= target.Split('/')[0].Contains(':', StringComparison.Ordinal) ? "it copies to another host" : null;
    }
}
