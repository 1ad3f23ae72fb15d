using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// Settings for one start of etcd, in files under /run. The member's own configuration stays as it is. They are always
/// written as variables. A member with a configuration file ignores these, and gets a changed copy of its file; there
/// the variables only show, in /proc, how the process was started.
/// </summary>
/// <param name="File">The environment file.</param>
/// <param name="Changes">The settings as <c>flag=value</c>. An empty value removes one.</param>
internal sealed record TemporarySettings(string File, IReadOnlyList<string> Changes)
{
    /// <summary>The member's configuration file; null if it has none.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>The user who must read the copy of that file.</summary>
    public string? User { get; init; }

    /// <summary>The unit's command without the flags that change; null if it has none of them.</summary>
    public string? Command { get; init; }

    /// <summary>Plans changes for a member.</summary>
    public static TemporarySettings For(MemberToRejoin member, params string[] changes)
    {
        var (config, line) = (member.Config, member.Config.CommandLine);
        var settings = new TemporarySettings(member.Variables, changes)
        {
            ConfigFile = config.ConfigFile,
            User = config.User,
        };

        // etcd does not start if a flag and its variable are both set (pkg/flags/flag.go, verifyEnv).
        var names = settings.Variables().Select(variable => EtcdCommandLine.FlagOf(variable.Split('=')[0])).ToList();
        return settings with { Command = line.Without(names) is { } words ? UnitWords.Join(words) : null };
    }

    /// <summary>The path of the changed copy that belongs to an environment file.</summary>
    public static string CopyBeside(string file) => UnixPath.WithExtension(file, ".yml");

    /// <summary>The content of the environment file.</summary>
    public string VariablesText() => string.Join('\n', Variables());

    /// <summary>The content of the drop-in.</summary>
    public string DropInText() => string.Join('\n', DropIn().Prepend("[Service]"));

    /// <summary>What is written, as the plan shows it.</summary>
    public IEnumerable<string> Describe(string dropIn)
    {
        if (ConfigFile is not null)
        {
            yield return $"install -o {User} -m 600 {ShellQuoting.Quote([ConfigFile, CopyBeside(File)])}";
            foreach (var (name, value) in Values())
            {
                yield return $"(set) {CopyBeside(File)}: {name}: {(value.Length > 0 ? value : "''")}";
            }
        }

        yield return $"(write) {File}: {string.Join(", ", Variables())}";
        yield return $"(write) {dropIn}: {string.Join(", ", DropIn())}";
    }

    /// <summary>Writes the changed copy of the configuration file, if the member has one.</summary>
    /// <exception cref="DrException"><c>EtcdConfigFileUnreadable</c>, and those of <see cref="NodeFiles"/>.</exception>
    public async Task WriteCopyAsync(IChangingNode node, CancellationToken cancellation)
    {
        if (ConfigFile is null)
        {
            return;
        }

        // Read as etcd's user, who gets the copy: the file may be a link of that user's making.
        var text = await NodeFiles.ReadTextAsync(node, ConfigFile, cancellation, User).ConfigureAwait(false);
        var content = Encoding.UTF8.GetBytes(new EtcdConfigFile(node.Name, ConfigFile, text).With(Values()));
        var attributes = FileAttributesOnNode.Private with { Owner = User!, Group = "root" };
        await NodeFiles.WriteAsync(node, CopyBeside(File), content, attributes, cancellation).ConfigureAwait(false);
    }

    private Dictionary<string, string> Values() =>
        Changes.Select(change => change.Split('=', 2)).ToDictionary(parts => parts[0], parts => parts[1]);

    private IEnumerable<string> Variables()
    {
        var values = Values();
        if (ConfigFile is not null)
        {
            values[EtcdStartup.FileFlag] = CopyBeside(File);
        }

        return values.Select(setting => $"{EtcdCommandLine.VariableOf(setting.Key)}={setting.Value}");
    }

    // Not Environment=, which the unit's own environment files would override. Of several files, the last one counts.
    private string[] DropIn() => Command is null
        ? [$"EnvironmentFile={File}"]
        : [$"EnvironmentFile={File}", "ExecStart=", $"ExecStart={Command}"];
}
