using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>How patroni.yml lets Patroni restore backups. A fault there does not prevent archiving.</summary>
internal static class RestoreMethods
{
    /// <summary>The name of the method.</summary>
    public const string Name = "pgbackrest";

    /// <summary>The faults, each with its remedy.</summary>
    /// <param name="patroni">The configuration of a node.</param>
    /// <param name="target">The settings for the stanza.</param>
    public static IEnumerable<(string Finding, string Remedy)> Faults(PatroniOnNode patroni, ArchivingTarget target)
    {
        if (patroni.Text("bootstrap", "method") is { } method && (method == Name
            || patroni.Text("bootstrap", method, "command")?.Contains(Name, StringComparison.Ordinal) == true))
        {
            yield return (
                $"{patroni.Path} has bootstrap.method: {SafeText.Of(method)}, so Patroni restores a backup on its own "
                    + "if it finds neither data nor the cluster's keys in etcd",
                "Remove bootstrap.method from the file.");
        }

        // Patroni passes the method's other keys as options, and without no_params its own. pgBackRest refuses them.
        if (Setting("command") is { } command && command.Split(' ').Contains("restore")
            && (Setting("no_params")?.ToLowerInvariant() is not ("true" or "yes" or "on")
                || Setting("keep_existing_recovery_conf") is not null))
        {
            yield return (
                $"{patroni.Path} has postgresql.{Name}, which cannot create a replica: pgBackRest refuses its options, "
                    + "and Patroni needs another method, such as basebackup",
                $"Set postgresql.{Name} to {{ command: {target.Restore}, keep_data: true, no_params: true }}, "
                    + "then run patronictl reload.");
        }

        string? Setting(string key) => patroni.Text("postgresql", Name, key);
    }
}
