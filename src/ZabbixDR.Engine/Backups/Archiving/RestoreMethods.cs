using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Config;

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

        if (WhyNoReplica(key => patroni.Text("postgresql", Name, key), target.Stanza) is { } reason)
        {
            yield return (
                $"{patroni.Path} has postgresql.{Name}, which cannot create a replica: {reason}",
                $"Set postgresql.{Name} to {{ command: {target.Restore}, keep_data: true, no_params: true }}, "
                    + "then run patronictl reload.");
        }
    }

    /// <summary>Why a node will not create its replica from a backup; null if its own file allows that.</summary>
    /// <param name="patroni">The configuration of the node.</param>
    /// <param name="shared">The dynamic configuration.</param>
    public static (string Finding, string Remedy)? Overridden(PatroniOnNode patroni, JsonObject shared)
    {
        var methods = new ReplicaMethods(shared, patroni);
        return methods.LocalKey is not { } key || methods.InEffect.Any(methods.UsesPgBackRest)
            ? null
            : ($"{patroni.Path} has postgresql.{key} without {Name}, so a new replica copies the primary",
                $"To restore a backup instead, put {Name} first in that list, then run patronictl reload.");
    }

    // Patroni passes the method's other keys as options, and without no_params its own (bootstrap.py, create_replica).
    private static string? WhyNoReplica(Func<string, string?> setting, string stanza)
    {
        var words = setting("command")?.Split([' ', '=', '"', '\''], StringSplitOptions.RemoveEmptyEntries) ?? [];
        return words switch
        {
            _ when !words.Contains("restore") => null,
            _ when !IsOn("no_params") || setting("keep_existing_recovery_conf") is not null =>
                "pgBackRest rejects its options, and Patroni needs another method, such as basebackup",
            _ when setting("no_master") is not null => "Patroni 4 passes no_master to pgBackRest; use no_leader",
            _ when words.Contains("--stanza") && !words.Contains(stanza) => "it restores another stanza",
            _ when IsOn("keep_data") && !words.Contains("--delta") =>
                "keep_data needs --delta, unless pgbackrest.conf has delta=y",
            _ => null,
        };

        bool IsOn(string key) => setting(key)?.ToLowerInvariant() is "true" or "yes" or "on" or "1";
    }
}
