using System.Text.Encodings.Web;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// The difference between Patroni's dynamic configuration and the desired one, as PATCH /config takes it
/// (patroni/utils.py, patch_config): null removes a key, and mappings are merged. Values with the same text are equal.
/// </summary>
internal sealed class PatroniPatch
{
    private const string Nothing = "(not set)";
    private static readonly JsonSerializerOptions s_readable =
        new(JsonSerializerOptions.Default) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<PgSettingChange> _changes = [];

    private PatroniPatch(JsonObject current, JsonObject desired)
    {
        Result = (JsonObject)current.DeepClone();
        Patch = Merge(Result, desired, "");
    }

    /// <summary>The body to send. It has no null for an absent key: Patroni would store the null.</summary>
    public JsonObject Patch { get; }

    /// <summary>The configuration after the change.</summary>
    public JsonObject Result { get; }

    /// <summary>The changes, one a line: <c>ttl: 20 → 30</c>.</summary>
    public IReadOnlyList<string> Lines =>
        [.. _changes.Select(change => $"{change.Key}: {change.Before ?? Nothing} → {change.After ?? Nothing}")];

    /// <summary>Compares two configurations.</summary>
    public static PatroniPatch Between(JsonObject current, JsonObject desired) => new(current, desired);

    /// <summary>True where a configuration has all desired settings.</summary>
    public static bool IsIn(JsonObject document, JsonObject desired) =>
        new PatroniPatch(document, desired)._changes.Count == 0;

    private JsonObject Merge(JsonObject into, JsonObject desired, string path)
    {
        var patch = new JsonObject();
        foreach (var (key, value) in desired)
        {
            if (into[key] is JsonObject inner && value is JsonObject desiredInner)
            {
                if (Merge(inner, desiredInner, $"{path}{key}.") is { Count: > 0 } part)
                {
                    patch[key] = part;
                }
            }
            else if (value is null ? into.ContainsKey(key) : Differs(into[key], value))
            {
                _changes.Add(new PgSettingChange($"{path}{key}", Show(key, into[key]), Show(key, value)));
                patch[key] = value is null ? null : WithoutNulls(value);
                Put(into, key, value);
            }
        }

        return patch;
    }

    private static bool Differs(JsonNode? current, JsonNode desired) =>
        current?.ToJsonString() != WithoutNulls(desired).ToJsonString() && current?.ToString() != desired.ToString();

    private static void Put(JsonObject into, string key, JsonNode? value)
    {
        into.Remove(key);
        if (value is not null)
        {
            into[key] = WithoutNulls(value);
        }
    }

    private static JsonNode WithoutNulls(JsonNode node)
    {
        var copy = node.DeepClone();
        if (copy is JsonObject mapping)
        {
            foreach (var (key, value) in mapping.ToList())
            {
                mapping.Remove(key);
                if (value is not null)
                {
                    mapping[key] = WithoutNulls(value);
                }
            }
        }

        return copy;
    }

    private static string? Show(string key, JsonNode? value) => value switch
    {
        null => null,
        JsonValue single => ShownValue.Of(key, single.ToString()),
        _ => ShownValue.Of(key, value.ToJsonString(s_readable)),
    };
}
