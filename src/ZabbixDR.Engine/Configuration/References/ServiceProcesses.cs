using ZabbixDR.Engine.Configuration.Layout;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>What the running processes of a unit use. A wrapper script or a default may name it in no file.</summary>
internal sealed partial record ServiceProcesses(string Unit)
{
    private static readonly string s_script = NodeScript.Read("process-paths.sh");

    public List<PathMention> Mentions { get; } = [];

    public List<HostNeed> Accounts { get; } = [];

    /// <summary>Reads those of the units that run.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<List<ServiceProcesses>> ReadAsync(
        INode node, IEnumerable<string> units, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. units])
        {
            IsQuick = true,
            User = "root",
            Title = "a script that lists the files of the running services",
        };

        // sed ends a setting with a NUL. The order of the processes and of their files is a matter of chance.
        var printed = Encoding.UTF8.GetString((await node.RunAsync(command, cancellation).ConfigureAwait(false)).Bytes);
        var text = SafeText.Of($"\n{printed.Replace("\0", "", StringComparison.Ordinal)}");
        return Parse(text.Split("\nunit ").Skip(1).Select(unit => unit.Split('\n'))
            .SelectMany(lines => lines.Skip(1).Distinct().Order(StringComparer.Ordinal).Prepend($"unit {lines[0]}")));
    }

    internal static List<ServiceProcesses> Parse(IEnumerable<string> lines)
    {
        var units = new List<ServiceProcesses>();
        foreach (var parts in lines.Select(line => line.Split(' ', 2)))
        {
            if (parts is ["unit", var name])
            {
                units.Add(new ServiceProcesses(name));
            }
            else if (parts is [var kind, var value] && !Transient().IsMatch(value))
            {
                units.LastOrDefault()?.Add(kind, value);
            }
        }

        return units;
    }

    private void Add(string kind, string value)
    {
        var file = $"/etc/systemd/system/{Unit}";
        if (kind is HostNeed.User or HostNeed.Group && value.Split(' ', 2) is [var number, var name]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var id))
        {
            Accounts.AddRange(HostNeed.Account(kind, name, isRequired: true, id));
        }

        Mentions.AddRange(kind switch
        {
            "program" or "library" => [new(value, PathUse.Loaded, file)],
            "folder" => [new(value, PathUse.Output, file)],
            "writes" => [new(AsOwner.FolderOf(value), PathUse.Output, file)],
            "reads" => [new(value, PathUse.Command, file)],

            // libpq reads its passwords, certificates and services from the home directory without being told.
            "setting" when value.Split('=', 2) is ["HOME", var home] =>
            [
                new($"{home}/.pgpass", PathUse.Passwords, ""),
                new($"{home}/.postgresql", PathUse.Include, file),
                new($"{home}/.pg_service.conf", PathUse.Setting, file),
            ],
            "setting" => PathMention.In(file, value, isScript: false),
            _ => [],
        });
    }

    // etcd takes itself for an old member if its own folders exist, so a rebuild must not create them.
    [GeneratedRegex(@"/member(/(wal|snap)(/|$)|$)| \(deleted\)$|^(SHELL|OLDPWD|MAIL|_)=")]
    private static partial Regex Transient();
}
