using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>The answer to GET /cluster: all members as the DCS has them. It has the scope since Patroni 3.2.</summary>
internal sealed record PatroniClusterDocument(
    [property: JsonPropertyName("members")] IReadOnlyList<PatroniMemberDocument>? Members,
    [property: JsonPropertyName("scope")] string? Scope,
    [property: JsonPropertyName("pause")] bool Pause);
