using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>A WAL sender in a member's status.</summary>
internal sealed record PatroniSenderDocument
{
    /// <summary>A member connects with its name.</summary>
    [JsonPropertyName("application_name")]
    public string? Standby { get; init; }

    [JsonPropertyName("state")]
    public string? State { get; init; }
}
