using System.Text.Json;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// The settings for archiving in Patroni's dynamic configuration, including how a new replica is created. Once the
/// cluster exists, <c>bootstrap.dcs</c> in patroni.yml has no effect.
/// </summary>
internal static class DynamicArchiving
{
    private const string Method = "pgbackrest";

    /// <summary>The settings that are missing or wrong.</summary>
    /// <param name="configuration">The dynamic configuration.</param>
    /// <param name="target">The settings for the stanza.</param>
    /// <param name="hasMethod">Whether patroni.yml on each node says how pgBackRest creates a replica.</param>
    public static JsonObject Of(JsonObject configuration, ArchivingTarget target, bool hasMethod)
    {
        var (parameters, recovery, postgresql) = (new JsonObject(), new JsonObject(), new JsonObject());
        if (Parameter("wal_level")?.ToLowerInvariant() is not (null or "replica" or "logical" or "hot_standby"))
        {
            parameters["wal_level"] = "replica";
        }

        if (!ArchivingTarget.IsOn(Parameter("archive_mode")))
        {
            parameters["archive_mode"] = "on";
        }

        var push = Parameter("archive_command");
        if (push != target.PushInsteadOf(push))
        {
            parameters["archive_command"] = target.PushInsteadOf(push);
        }

        if (!target.IsTimeout(ArchivingTarget.Seconds(Parameter("archive_timeout"))))
        {
            parameters["archive_timeout"] = (int)(target.Timeout ?? ArchivingTarget.DefaultTimeout).TotalSeconds;
        }

        var get = Text(configuration, "postgresql", "recovery_conf", "restore_command");
        if (get != target.GetInsteadOf(get))
        {
            recovery["restore_command"] = target.GetInsteadOf(get);
        }

        Add("parameters", parameters);
        Add("recovery_conf", recovery);
        if (!hasMethod && Find(configuration, "postgresql", "create_replica_methods") is null)
        {
            // Patroni tries the methods in this order.
            postgresql["create_replica_methods"] = new JsonArray(Method, "basebackup");
        }

        if (!hasMethod && !target.IsRestore(Text(configuration, "postgresql", Method, "command")))
        {
            postgresql[Method] = new JsonObject
            {
                ["command"] = target.Restore,
                ["keep_data"] = true,
                ["no_params"] = true,
            };
        }

        return postgresql.Count == 0 ? [] : new JsonObject { ["postgresql"] = postgresql };

        string? Parameter(string name) => Text(configuration, "postgresql", "parameters", name);

        void Add(string section, JsonObject settings)
        {
            if (settings.Count > 0)
            {
                postgresql[section] = settings;
            }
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
