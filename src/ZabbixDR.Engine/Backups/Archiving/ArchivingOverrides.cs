using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// Finds settings on a node that override Patroni's dynamic configuration and would prevent archiving: in patroni.yml
/// and in postgresql.auto.conf. They belong to the administrator, so the module only names them.
/// </summary>
/// <param name="target">The settings for the stanza.</param>
internal sealed class ArchivingOverrides(ArchivingTarget target)
{
    private static readonly string[] s_settings =
        ["archive_mode", "archive_command", "archive_timeout", "wal_level", "restore_command"];

    /// <summary>Reads a node. Changes nothing.</summary>
    /// <returns>Patroni's configuration there, null if there is none; and the settings of ALTER SYSTEM.</returns>
    /// <exception cref="DrException">
    /// <c>ArchivingOverridden</c>, those of <see cref="PatroniOnNode"/> and of <see cref="PatroniClient"/>.
    /// </exception>
    public async Task<(PatroniOnNode? Patroni, IReadOnlyDictionary<string, string>? AlterSystem)> RequireNoneAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        // Fails if Patroni does not run there: the node would keep its old settings without notice.
        await deployment.Patroni.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var topology = deployment.Topology;
        var patroni = await PatroniOnNode.ReadAsync(topology, node, cancellation).ConfigureAwait(false);
        if (patroni is not null && Find(patroni).ToList() is { Count: > 0 } local)
        {
            throw ArchivingOverridden(
                node.Name,
                $"{patroni.Path} has {string.Join(", ", local)}",
                $"Remove these settings from the file, then run patronictl reload {topology.Patroni!.Scope}.");
        }

        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var directory = patroni?.File.DataDirectory ?? new NodePaths(topology, platform).PostgresDataDirectory;
        var path = $"{directory}/{AutoConf.FileName}";
        var text = await NodeFiles.ReadTextAsync(node, path, cancellation, topology.Postgres!.User)
            .ConfigureAwait(false);
        var altered = AutoConf.Read(text ?? "", s_settings);
        var set = altered.Where(setting => !Agrees(setting.Key, setting.Value)).ToList();
        if (set.Count > 0)
        {
            throw ArchivingOverridden(
                node.Name,
                $"ALTER SYSTEM has set {string.Join(", ", set.Select(one => Show(one.Key, one.Value)))}",
                $"Run in psql on this node: {string.Join(" ", set.Select(one => $"ALTER SYSTEM RESET {one.Key};"))}");
        }

        return (patroni, altered.ToDictionary(one => one.Key, one => ShownValue.Of(one.Key, one.Value)));
    }

    /// <summary>The conflicting settings in the configuration file and the environment of Patroni.</summary>
    internal IEnumerable<string> Find(PatroniOnNode patroni)
    {
        foreach (var name in s_settings)
        {
            if (patroni.Text("postgresql", "parameters", name) is { } value && !Agrees(name, value))
            {
                yield return Show($"postgresql.parameters.{name}", value);
            }
        }

        // This replaces the same section of the dynamic configuration as a whole (patroni/config.py).
        if (patroni.Has("postgresql", "recovery_conf")
            && !target.IsGet(patroni.Text("postgresql", "recovery_conf", "restore_command")))
        {
            yield return "postgresql.recovery_conf without this stanza's restore_command";
        }
    }

    private bool Agrees(string name, string value) => name switch
    {
        "archive_mode" => ArchivingTarget.IsOn(value),
        "archive_command" => target.IsWantedPush(value),
        "archive_timeout" => target.IsTimeout(ArchivingTarget.Seconds(value)),
        "restore_command" => target.IsGet(value),
        _ => value is "replica" or "logical" or "hot_standby",
    };

    private static string Show(string key, string value) => $"{key}: {ShownValue.Of(key, value)}";

    /// <error>A setting in patroni.yml or from ALTER SYSTEM overrides Patroni's archiving settings.</error>
    private static DrException ArchivingOverridden(string node, string finding, string remedy) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Looking for settings that override Patroni's dynamic configuration",
        finding,
        $"{remedy} Then run the command again.");
}
