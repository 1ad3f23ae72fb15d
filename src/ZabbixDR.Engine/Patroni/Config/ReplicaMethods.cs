using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// How Patroni creates a replica on a node. Each key of patroni.yml replaces that of the dynamic configuration as a
/// whole (patroni/config.py). The deprecated name of the list counts if the current one is absent or empty
/// (Postgresql.create_replica_methods).
/// </summary>
/// <param name="shared">The dynamic configuration; null if it is not known.</param>
/// <param name="own">The configuration of the node; null for the dynamic configuration alone.</param>
internal sealed class ReplicaMethods(JsonObject? shared, PatroniOnNode? own)
{
    public const string Key = "create_replica_methods";
    private const string Deprecated = "create_replica_method";
    private static readonly string[] s_keys = [Key, Deprecated];

    /// <summary>The methods in the order in which Patroni tries them. Without any, it uses basebackup.</summary>
    public IReadOnlyList<string> InEffect => Under(Key) is [_, ..] methods ? methods : Under(Deprecated);

    /// <summary>Whether a list is stated under either name.</summary>
    public bool IsStated => s_keys.Any(key => IsLocal(key) || Shared(key) is not null);

    /// <summary>The key of patroni.yml that decides the methods; null if the dynamic configuration does.</summary>
    public string? LocalKey => s_keys.Take(Under(Key).Count > 0 ? 1 : 2).LastOrDefault(IsLocal);

    /// <summary>Whether a method restores a backup of pgBackRest.</summary>
    public bool UsesPgBackRest(string method)
    {
        var command = IsLocal(method)
            ? own!.Text("postgresql", method, "command")
            : (Shared(method) as JsonObject)?["command"]?.ToString();
        return $"{method} {command}".Contains("pgbackrest", StringComparison.OrdinalIgnoreCase);
    }

    private IReadOnlyList<string> Under(string key) => IsLocal(key)
        ? own!.List("postgresql", key)
        : [.. (Shared(key) as JsonArray ?? []).Select(method => $"{method}")];

    private bool IsLocal(string key) => own?.Has("postgresql", key) == true;

    private JsonNode? Shared(string key) => (shared?["postgresql"] as JsonObject)?[key];
}
