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
        const string Names = "User,ExecStart,Environment,EnvironmentFiles";
        return Of(await UnitProperties.ReadAsync(node, unit, Names, cancellation).ConfigureAwait(false));
    }

    /// <summary>The configuration that a command names. The script may itself be an argument of Python.</summary>
    internal static string? ConfigFileIn(IEnumerable<string> command) =>
        command.SkipWhile(argument => !argument.EndsWith("/patroni", StringComparison.Ordinal)).Skip(1)
            .LastOrDefault(argument => argument.StartsWith('/'));

    /// <summary>
    /// Parses systemctl's answer:
    /// <c>ExecStart={ path=… ; argv[]=/usr/bin/patroni /etc/patroni/config.yml ; … }</c>.
    /// </summary>
    internal static PatroniUnit Of(UnitProperties values)
    {
        var command = values["ExecStart"].Split(" ; ")
            .FirstOrDefault(part => part.StartsWith("argv[]=", StringComparison.Ordinal));
        var file = ConfigFileIn(command?.Split(' ') ?? []);
        var files = values.All("EnvironmentFiles").Select(value => value.Split(" (", 2)[0]);
        return new PatroniUnit(values["User"] is { Length: > 0 } user ? user : UsualUser, file)
        {
            Variables = UnitVariables.OfProperty(values["Environment"]),
            VariableFiles = [.. files.Where(path => path.StartsWith('/'))],
        };
    }
}
