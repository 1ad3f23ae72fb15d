namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>What a cron job does, with the scripts that it calls: which backups, and what else.</summary>
/// <param name="topology">The deployment.</param>
/// <param name="readScript">Reads a script by its path or name; null if it is none, or cannot be read.</param>
internal sealed class CronWork(DrTopology topology, Func<string, Task<string?>> readScript)
{
    private const int Deepest = 4;

    // What a backup script needs around its backup.
    private static readonly string[] s_helpers =
    [
        ":", "[", "[[", "basename", "cat", "cd", "chmod", "chown", "date", "dirname", "du", "echo", "exit", "false",
        "find", "grep", "gzip", "hostname", "logger", "ls", "mkdir", "printf", "rm", "set", "sleep", "tee", "test",
        "true", "umask", "uname", "case",
    ];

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
    private readonly List<string> _staged = [];

    /// <summary>The scheduled jobs that do the same.</summary>
    public SortedSet<DrScheduledJob> Jobs { get; } = [];

    /// <summary>The first thing that it does and they do not; null if there is none. It quotes no argument.</summary>
    public string? More { get; private set; }

    /// <summary>Reads shell text.</summary>
    public async Task ReadAsync(string text, int depth = 0)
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
        var program = Path.GetFileName(words.FirstOrDefault("true"));
        switch (program)
        {
            case "pgbackrest":
                TakePgBackRest(words);
                break;
            case "etcdctl" when words.Contains("snapshot") && words.Contains("save"):
                Jobs.Add(DrScheduledJob.EtcdSnapshot);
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
            case var _ when s_helpers.Contains(program) && Option(words, "-exec") is null or "rm":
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
            else if (!word.StartsWith('-') && !word.Contains('=', StringComparison.Ordinal))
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
        if (!isScript || await readScript(words[0]).ConfigureAwait(false) is not { } script)
        {
            More ??= $"it also runs {(isName ? program : "another command")}";
            return;
        }

        _variables["@"] = string.Join(' ', words[1..]);
        for (var index = 1; index < words.Length; index++)
        {
            _variables[$"{index}"] = words[index];
        }

        await ReadAsync(script, depth + 1).ConfigureAwait(false);
    }

    private void TakePgBackRest(string[] words)
    {
        var stanza = Option(words, "--stanza") ?? _variables.GetValueOrDefault("PGBACKREST_STANZA");
        var isOpen = stanza is null || stanza.AsSpan().ContainsAny('$', '\n');
        var command = words.FirstOrDefault(word => word is "backup" or "verify" or "info" or "check" or "expire");
        if (topology.PgBackRest is not { } settings || command is null || (!isOpen && stanza != settings.Stanza))
        {
            More ??= "it also runs pgbackrest for another purpose or stanza";
        }
        else if (command is "backup" or "verify")
        {
            var (types, repository) = ((Option(words, "--type") ?? "incr").Split('\n'), Option(words, "--repo"));
            var backups = types.Select(type => type == "full" ? DrScheduledJob.FullBackup : DrScheduledJob.DiffBackup);
            Jobs.UnionWith(command == "verify" ? [DrScheduledJob.Verify] : backups);
            var file = settings.ConfigFile ?? PgBackRest.PgBackRestSources.DefaultFile;
            var isElsewhere = (Option(words, "--config") ?? file) != file
                || words.Any(word => word is ['-', '-', 'r', 'e', 'p', 'o', not '=', ..])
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
        foreach (var source in all.Select(one => Path.Combine(folder, one)))
        {
            if (s_archived.Any(archived => IsBelow(source, archived)))
            {
                Jobs.Add(DrScheduledJob.Configuration);
            }
            else if (!isTar || !_staged.Exists(staged => IsBelow(staged, source)))
            {
                More ??= "it also copies other files";
            }
        }

        _staged.Add(target);
        More ??= target.Split('/')[0].Contains(':', StringComparison.Ordinal) ? "it copies to another host" : null;
    }
}
