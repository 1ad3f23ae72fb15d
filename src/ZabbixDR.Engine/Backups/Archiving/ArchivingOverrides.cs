using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// Finds settings on a node that override Patroni's dynamic configuration and would prevent archiving: in patroni.yml
/// and in postgresql.auto.conf. They belong to the administrator, so the module only names them.
/// </summary>
/// <param name="target">The settings for the stanza.</param>
internal sealed class ArchivingOverrides(ArchivingTarget target)
{
    private const string Unneeded = "If no other backup tool depends on this,";

    private static readonly string[] s_settings =
        ["archive_mode", "archive_command", "archive_library", "archive_timeout", "wal_level", "restore_command"];

    /// <summary>Reads a node. Changes nothing.</summary>
    /// <returns>Patroni's configuration there, null if there is none.</returns>
    /// <exception cref="DrException">
    /// <c>ArchivingOverridden</c>, those of <see cref="PatroniOnNode"/> and of <see cref="PatroniClient"/>.
    /// </exception>
    public async Task<PatroniOnNode?> RequireNoneAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        // Fails if Patroni does not run there: the node would keep its old settings without notice.
        await deployment.Patroni.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var (topology, settings) = (deployment.Topology, deployment.SettingsOf(node, cancellation));
        var patroni = await settings.PatroniAsync().ConfigureAwait(false);
        if (patroni is not null && Find(patroni).ToList() is { Count: > 0 } local)
        {
            throw ArchivingOverridden(
                node.Name,
                $"{patroni.Path} has {string.Join(", ", local)}",
                $"{Unneeded} remove these settings from the file, "
                    + $"then run patronictl reload {topology.Patroni!.Scope}.");
        }

        var paths = await settings.PathsAsync().ConfigureAwait(false);
        var directory = patroni?.File.DataDirectory ?? paths.PostgresDataDirectory;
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
                $"{Unneeded} run in psql on this node: "
                    + string.Join(" ", set.Select(one => $"ALTER SYSTEM RESET {one.Key};")));
        }

        return patroni;
    }

    /// <summary>
    /// Refuses a server that archives with a library, whichever file sets it. PostgreSQL 15 ignores archive_command
    /// then. From 16 on, its archiver refuses to start with both, and the WAL would fill the disk (pgarch.c).
    /// </summary>
    /// <exception cref="DrException"><c>ArchivingOverridden</c>.</exception>
    public static void RequireNoLibrary(string node, string? library)
    {
        if (!string.IsNullOrEmpty(library))
        {
            throw ArchivingOverridden(
                node,
                $"archive_library is {library}, so PostgreSQL would not run pgBackRest's archive_command",
                $"{Unneeded} remove archive_library, and reload PostgreSQL's configuration. "
                    + "pg_file_settings shows where it is set.");
        }
    }

    /// <summary>Checks the restore_command that a node gets once the dynamic configuration is changed.</summary>
    /// <param name="patroni">Its configuration.</param>
    /// <param name="before">The dynamic configuration.</param>
    /// <param name="after">The same after the change.</param>
    /// <returns>A warning if the node's own command has no time limit; otherwise null.</returns>
    /// <exception cref="DrException"><c>ArchivingOverridden</c>.</exception>
    public string? CheckRestoreCommand(string node, PatroniOnNode? patroni, JsonObject before, JsonObject after)
    {
        var (old, changed) = (new RecoverySettings(before, patroni), new RecoverySettings(after, patroni));
        if (old.IgnoredBy(changed).ToList() is [_, ..] ignored)
        {
            throw ArchivingOverridden(
                node,
                "another node has a recovery setting in postgresql.parameters, so restore_command must go there, "
                + $"and Patroni would then ignore {string.Join(", ", ignored)} on this one",
                "Move the recovery settings of all nodes to the same section, then run patronictl reload.");
        }

        var command = changed.RestoreCommand;
        var remove = command is null or { Section: RecoverySettings.RecoveryConf }
            ? "postgresql.recovery_conf"
            : $"{command}";
        var remedy = $"Remove {remove} from the file, then run patronictl reload.";
        if (!target.IsGet(command?.Value))
        {
            var finding = $"{patroni?.Path} has {remove} without this stanza's restore_command";
            throw ArchivingOverridden(node, finding, remedy);
        }

        return RestoreCommand.CanHang(command!.Value)
            ? $"{node}: {patroni?.Path} has a restore_command without a timeout, "
                + $"so an unresponsive repository blocks a promotion. {remedy}"
            : null;
    }

    // Patroni takes wal_level only from the dynamic configuration (patroni/config.py, CMDLINE_OPTIONS).
    private IEnumerable<string> Find(PatroniOnNode patroni) =>
        from section in DynamicArchiving.RoleSections.Prepend(RecoverySettings.Parameters)
        from name in s_settings.Except(["wal_level"])
        let value = patroni.Text("postgresql", section, name)
        where value is not null && !Agrees(name, value)
        select Show($"postgresql.{section}.{name}", value);

    private bool Agrees(string name, string value) => name switch
    {
        "archive_mode" => ArchivingTarget.IsOn(value),
        "archive_command" => target.IsWantedPush(value),
        "archive_library" => value.Length == 0,
        "archive_timeout" => target.IsTimeout(ArchivingTarget.Seconds(value)),
        "restore_command" => target.IsGet(value),
        _ => value is "replica" or "logical" or "hot_standby",
    };

    private static string Show(string key, string value) => $"{key}: {ShownValue.Of(key, value)}";

    /// <error>patroni.yml, ALTER SYSTEM or an archive_library overrides the archiving settings.</error>
    private static DrException ArchivingOverridden(string node, string finding, string remedy) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Looking for settings that override the archiving settings",
        finding,
        $"{remedy} Then run the command again.");
}
