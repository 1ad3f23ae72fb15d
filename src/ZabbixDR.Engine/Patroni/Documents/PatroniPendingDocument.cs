using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>A parameter with a pending restart, in /patroni.</summary>
internal sealed record PatroniPendingDocument(
    [property: JsonPropertyName("old_value")] JsonElement Before,
    [property: JsonPropertyName("new_value")] JsonElement After);
