using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>WAL positions in /patroni, as byte positions: one for a primary, two for a replica.</summary>
internal sealed record PatroniPositionDocument(
    [property: JsonPropertyName("location")] long? Location,
    [property: JsonPropertyName("received_location")] long? Received,
    [property: JsonPropertyName("replayed_location")] long? Replayed);
