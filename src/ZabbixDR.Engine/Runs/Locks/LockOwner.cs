using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>The holder of a node's lock.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Owner">The operator who took the lock: user and host.</param>
/// <param name="Since">When the lock was taken, by the clock of the operator's machine.</param>
internal sealed record LockOwner(string Run, string Owner, DateTimeOffset Since)
{
    /// <summary>Parses the content of the lock file.</summary>
    /// <exception cref="JsonException">The text does not describe a holder.</exception>
    public static LockOwner Parse(string json) =>
        JsonSerializer.Deserialize(SafeText.OfJson(json), LockOwnerJson.Default.LockOwner)
            ?? throw new JsonException("it is null");

    /// <summary>The content of the lock file.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, LockOwnerJson.Default.LockOwner);
}

/// <summary>The JSON format of the lock file.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LockOwner))]
internal sealed partial class LockOwnerJson : JsonSerializerContext;
