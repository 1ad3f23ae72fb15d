using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// The settings for archiving in Patroni's dynamic configuration, including how a new replica is created. Once the
/// cluster exists, <c>bootstrap.dcs</c> in patroni.yml has no effect.
/// </summary>
internal static class DynamicArchiving
{
    private const string Method = "pgbackrest";
    private const string Get = "restore_command";

    /// <summary>The sections whose settings override those in parameters, for a server with that role.</summary>
    public static IReadOnlyList<string> RoleSections { get; } = ["parameters_primary", RecoverySettings.OfReplicas];

    /// <summary>The settings that are missing or wrong.</summary>
    /// <param name="configuration">The dynamic configuration.</param>
    /// <param name="target">The settings for the stanza.</param>
    /// <param name="nodes">patroni.yml of each node; null where it has none.</param>
    public static JsonObject Of(JsonObject configuration, ArchivingTarget target, IReadOnlyList<PatroniOnNode?> nodes)
    {
        var postgresql = new JsonObject();
        foreach (var section in RoleSections.Prepend(RecoverySettings.Parameters))
        {
            string? Current(string name) => Text(configuration, "postgresql", section, name);
            foreach (var (name, value) in target.Corrections(Current))
            {
                if (section == RecoverySettings.Parameters || Current(name) is not null)
                {
                    Set(section, name, value);
                }
            }
        }

        var used = nodes.Select(own => new RecoverySettings(configuration, own)).ToList();
        var shared = new RecoverySettings(configuration, null);
        var inParameters = used.Append(shared).Any(settings => settings.InParameters.Count > 0);
        var place = inParameters ? RecoverySettings.Parameters : RecoverySettings.RecoveryConf;

        // Options of the present command are kept, also where Patroni has ignored it so far.
        var wanted = target.GetInsteadOf(shared.RestoreCommand?.Value
            ?? Text(configuration, "postgresql", RecoverySettings.RecoveryConf, Get));
        place = shared.RestoreCommand?.Section == RecoverySettings.OfReplicas ? RecoverySettings.OfReplicas : place;
        if (Text(configuration, "postgresql", place, Get) != wanted)
        {
            Set(place, Get, wanted);
        }

        if (!nodes.All(own => own?.Has("postgresql", Method) == true))
        {
            AddReplicaMethod(postgresql, configuration, target, nodes);
        }

        return postgresql.Count == 0 ? [] : new JsonObject { ["postgresql"] = postgresql };

        void Set(string section, string name, JsonNode value) =>
            (postgresql[section] ??= new JsonObject())[name] = value;
    }

    /// <summary>The archive_commands of a cluster; none while archiving stays off on every server.</summary>
    /// <param name="configuration">The dynamic configuration.</param>
    /// <param name="servers">Their archivers. A command in effect may come from postgresql.base.conf.</param>
    public static IEnumerable<string?> Commands(JsonObject configuration, IReadOnlyList<PgArchiver> servers)
    {
        IEnumerable<string?> Values(string name) => RoleSections.Prepend(RecoverySettings.Parameters)
            .Select(section => Text(configuration, "postgresql", section, name));
        return servers.All(one => one.ArchiveMode == PgArchiveMode.Off)
            && Values("archive_mode").All(ArchivingTarget.IsOff)
                ? []
                : Values("archive_command").Concat(servers.Select(one => one.ArchiveCommand));
    }

    private static void AddReplicaMethod(
        JsonObject postgresql, JsonObject configuration, ArchivingTarget target, IReadOnlyList<PatroniOnNode?> nodes)
    {
        // The list would override one under its deprecated name, in patroni.yml too.
        var used = nodes.Select(own => new ReplicaMethods(configuration, own)).ToList();
        if (used.Exists(methods => !methods.IsStated)
            && used.TrueForAll(methods => methods.LocalKey is null or ReplicaMethods.Key))
        {
            // Patroni tries the methods in this order.
            postgresql[ReplicaMethods.Key] = new JsonArray(Method, "basebackup");
        }

        if (!target.IsRestore(Text(configuration, "postgresql", Method, "command")))
        {
            postgresql[Method] = new JsonObject
            {
                ["command"] = target.Restore,
                ["keep_data"] = true,
                ["no_params"] = true,
            };
        }
    }

    private static JsonNode? Find(JsonObject configuration, params string[] keys) =>
        keys.Aggregate((JsonNode?)configuration, (node, key) => (node as JsonObject)?[key]);

    private static string? Text(JsonObject configuration, params string[] keys)
    {
        var value = Find(configuration, keys) as JsonValue;
        return value?.GetValueKind() == JsonValueKind.String ? value.GetValue<string>() : value?.ToJsonString();
    }
}
