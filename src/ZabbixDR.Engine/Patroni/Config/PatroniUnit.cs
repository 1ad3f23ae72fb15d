using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>Patroni's systemd unit on a node.</summary>
/// <param name="User">The user that Patroni runs as.</param>
/// <param name="ConfigFile">The configuration file, or the directory of files; null where the unit names none.</param>
public sealed record PatroniUnit(string User, string? ConfigFile)
{
    private const string UsualUser = "postgres";

    /// <summary>The variables that the unit itself sets.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; private init; } = new Dictionary<string, string>();

    /// <summary>The files with further variables for the unit.</summary>
    public IReadOnlyList<string> VariableFiles { get; private init; } = [];

    /// <summary>Asks systemd. An unknown unit gives the default user and no file.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<PatroniUnit> ReadAsync(INode node, string unit, CancellationToken cancellation)
    {
        var command = new ObservingCommand(
            "systemctl", "show", "--property=User,ExecStart,Environment,EnvironmentFiles", unit)
        {
            IsSteady = true,
        };
        return Parse((await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines);
    }

    /// <summary>The configuration that a command names. The script may itself be an argument of Python.</summary>
    internal static string? ConfigFileIn(IEnumerable<string> command) =>
        command.SkipWhile(argument => !argument.EndsWith("/patroni", StringComparison.Ordinal)).Skip(1)
            .LastOrDefault(argument => argument.StartsWith('/'));

    /// <summary>
    /// Parses systemctl's answer:
    /// <c>ExecStart={ path=… ; argv[]=/usr/bin/patroni /etc/patroni/config.yml ; … }</c>.
    /// </summary>
    internal static PatroniUnit Parse(IEnumerable<string> lines)
    {
        var values = lines.Select(line => line.Split('=', 2)).Where(parts => parts.Length == 2)
            .ToLookup(parts => parts[0], parts => parts[1]);
        var command = values["ExecStart"].FirstOrDefault()?.Split(" ; ")
            .FirstOrDefault(part => part.StartsWith("argv[]=", StringComparison.Ordinal));
        var file = ConfigFileIn(command?.Split(' ') ?? []);
        var files = values["EnvironmentFiles"].Select(value => value.Split(" (", 2)[0]);
        return new PatroniUnit(values["User"].FirstOrDefault() is { Length: > 0 } user ? user : UsualUser, file)
        {
            Variables = UnitVariables.OfProperty(values["Environment"].FirstOrDefault() ?? ""),
            VariableFiles = [.. files.Where(path => path.StartsWith('/'))],
        };
    }
}
