using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>
/// The answer to GET /config: the dynamic configuration, each value as a person wrote it. An absent setting has
/// Patroni's default.
/// </summary>
internal sealed record PatroniConfigDocument
{
    [JsonPropertyName("ttl")]
    public JsonElement Ttl { get; init; }

    [JsonPropertyName("loop_wait")]
    public JsonElement LoopWait { get; init; }

    [JsonPropertyName("retry_timeout")]
    public JsonElement RetryTimeout { get; init; }

    [JsonPropertyName("maximum_lag_on_failover")]
    public JsonElement MaximumLagOnFailover { get; init; }

    /// <summary>true, false, or since Patroni 4 <c>quorum</c>; a person may have written <c>"on"</c>.</summary>
    [JsonPropertyName("synchronous_mode")]
    public JsonElement SynchronousMode { get; init; }

    /// <summary>true or false, or a text such as <c>"on"</c>.</summary>
    [JsonPropertyName("synchronous_mode_strict")]
    public JsonElement SynchronousModeStrict { get; init; }

    /// <summary>true or false, or a text such as <c>"on"</c>.</summary>
    [JsonPropertyName("failsafe_mode")]
    public JsonElement FailsafeMode { get; init; }

    [JsonPropertyName("check_timeline")]
    public JsonElement CheckTimeline { get; init; }

    [JsonPropertyName("standby_cluster")]
    public JsonElement StandbyCluster { get; init; }
}
