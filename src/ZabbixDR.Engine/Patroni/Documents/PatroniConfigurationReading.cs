using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>
/// Converts the document of GET /config into the module's record. An absent setting has Patroni's default
/// (patroni/config.py, global_config.py).
/// </summary>
internal static class PatroniConfigurationReading
{
    // The settings that have a property of their own.
    private static readonly string[] s_known =
    [
        "ttl", "loop_wait", "retry_timeout", "maximum_lag_on_failover", "synchronous_mode", "synchronous_mode_strict",
        "synchronous_node_count", "failsafe_mode", "pause", "postgresql",
    ];

    private static readonly string[] s_knownOfPostgres =
        ["parameters", "recovery_conf", "use_pg_rewind", "use_slots", "pg_hba"];

    private static readonly JsonSerializerOptions s_indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Makes the record.</summary>
    public static PatroniConfiguration Of(
        string scope, string answeredBy, JsonObject document, IReadOnlyList<PatroniPendingRestart> pending)
    {
        var postgres = document["postgresql"] as JsonObject ?? [];
        return new PatroniConfiguration
        {
            Scope = scope,
            Ttl = TimeSpan.FromSeconds(Number(document, "ttl")),
            LoopWait = TimeSpan.FromSeconds(Number(document, "loop_wait")),
            RetryTimeout = TimeSpan.FromSeconds(Number(document, "retry_timeout")),
            MaximumLagOnFailover = Number(document, "maximum_lag_on_failover"),
            SynchronousMode = PatroniWords.SynchronousMode(document["synchronous_mode"]?.ToString()),
            SynchronousModeStrict = PatroniWords.IsTrue(document["synchronous_mode_strict"]?.ToString()),
            SynchronousNodeCount = (int)Number(document, "synchronous_node_count"),
            FailsafeMode = PatroniWords.IsTrue(document["failsafe_mode"]?.ToString()),
            Paused = PatroniWords.IsTrue(document["pause"]?.ToString()),
            UsePgRewind = postgres["use_pg_rewind"] is { } rewind ? PatroniWords.IsTrue(rewind.ToString()) : null,
            UseSlots = postgres["use_slots"] is not { } slots || PatroniWords.IsTrue(slots.ToString()),
            Parameters = Texts(postgres["parameters"]),
            RecoveryConf = Texts(postgres["recovery_conf"]),
            PgHba = postgres["pg_hba"] is JsonArray lines ? [.. lines.Select(line => line?.ToString() ?? "")] : [],
            Other = Others(document, postgres),
            Pending = pending,
            AnsweredBy = answeredBy,
            Json = document.ToJsonString(s_indented),
        };
    }

    /// <summary>A whole number; Patroni's default where the setting is absent.</summary>
    public static long Number(JsonObject document, string key) =>
        PatroniWords.Number(document[key]?.ToString()) ?? key switch
        {
            "ttl" => 30,
            "loop_wait" or "retry_timeout" => 10,
            "maximum_lag_on_failover" => 1048576,
            _ => 1,
        };

    /// <summary>A member's pending restart; null where there is none.</summary>
    public static PatroniPendingRestart? Pending(string member, PatroniStatusDocument status)
    {
        var changes = status.PendingRestartReason?.ToDictionary(
            reason => reason.Key, reason => $"{reason.Value.Before} → {reason.Value.After}");
        return status.PendingRestart ? new PatroniPendingRestart(status.Program?.Name ?? member, changes ?? []) : null;
    }

    private static Dictionary<string, object?> Others(JsonObject document, JsonObject postgres)
    {
        var others = Without(s_known, document);
        var ofPostgres = Without(s_knownOfPostgres, postgres);
        if (ofPostgres.Count > 0)
        {
            others["postgresql"] = ofPostgres;
        }

        return others;
    }

    private static Dictionary<string, object?> Without(string[] known, JsonObject settings) => settings
        .Where(setting => !known.Contains(setting.Key))
        .ToDictionary(setting => setting.Key, setting => Plain(setting.Value));

    private static Dictionary<string, string> Texts(JsonNode? node) =>
        (node as JsonObject)?.ToDictionary(entry => entry.Key, entry => entry.Value?.ToString() ?? "") ?? [];

    private static object? Plain(JsonNode? node) => node switch
    {
        JsonObject mapping => mapping.ToDictionary(entry => entry.Key, entry => Plain(entry.Value)),
        JsonArray list => list.Select(Plain).ToList(),
        JsonValue value => value.GetValueKind() switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            JsonValueKind.Number => value.TryGetValue(out long whole) ? whole : value.GetValue<double>(),
            _ => value.ToString(),
        },
        _ => null,
    };
}
