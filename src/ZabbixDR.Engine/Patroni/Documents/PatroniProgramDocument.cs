using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>Patroni itself in /patroni. It has the member's name since Patroni 3.1.</summary>
internal sealed record PatroniProgramDocument(
    [property: JsonPropertyName("version")] string? Version,
    [property: JsonPropertyName("scope")] string? Scope,
    [property: JsonPropertyName("name")] string? Name);
