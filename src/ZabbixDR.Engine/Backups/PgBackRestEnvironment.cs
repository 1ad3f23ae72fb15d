using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Finds variables that override pgbackrest.conf on a node (src/config/parse.c). Logins, sudo and cron may set those of
/// /etc/environment. archive_command and restore_command get those of Patroni's unit.
/// </summary>
internal static class PgBackRestEnvironment
{
    private const string Prefix = "PGBACKREST_";
    private const string OfLogins = "/etc/environment";

    /// <summary>Names each variable that contradicts the topology, with its source and without its value.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/> and <see cref="PatroniOnNode"/>.</exception>
    public static async Task<IReadOnlyList<string>> FindConflictsAsync(
        DrTopology topology, INode node, IReadOnlyList<ConfigurationEntry> entries, CancellationToken cancellation)
    {
        var logins = await ReadLoginsAsync(node, cancellation).ConfigureAwait(false);
        var patroni = topology.Patroni is not null && node.Definition.Roles.Contains(NodeRole.Postgres)
            ? await new SettingsReader(topology, node, cancellation).PatroniAsync().ConfigureAwait(false)
            : null;
        return
        [
            .. Conflicts(logins, entries).Select(name => $"{name} in {OfLogins}"),
            .. Conflicts(patroni?.Variables.ToDictionary() ?? [], entries).Select(name => $"{name} in Patroni's unit"),
        ];
    }

    /// <summary>Reads the variables of /etc/environment.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static async Task<Dictionary<string, string>> ReadLoginsAsync(INode node, CancellationToken cancellation)
    {
        var text = await NodeFiles.ReadTextAsync(node, OfLogins, cancellation, user: null).ConfigureAwait(false);
        return UnitVariables.OfFile((text ?? "").Replace("export ", "", StringComparison.Ordinal));
    }

    /// <summary>The variables that contradict an option. A secret with an empty value is not compared.</summary>
    internal static IEnumerable<string> Conflicts(
        Dictionary<string, string> variables, IReadOnlyList<ConfigurationEntry> entries) =>
        from variable in variables
        where variable.Key.StartsWith(Prefix, StringComparison.Ordinal)
        let option = OptionNames.Current(variable.Key[Prefix.Length..].ToLowerInvariant().Replace('_', '-'))
        where entries.Any(entry => entry.Name == option && entry.Value.Length > 0 && !entry.IsMetBy(variable.Value))
        select SafeText.Of(variable.Key);
}
