namespace ZabbixDR.Engine.Patroni.Documents;

/// <summary>Reads a member's tags as patroni/tags.py does.</summary>
internal static class PatroniTags
{
    private static readonly Version s_hasFailoverPriority = new(3, 2);
    private static readonly Version s_hasSyncPriority = new(4, 1);

    /// <summary>The member with these tags. Its version decides which of them Patroni knows.</summary>
    public static PatroniMember Apply(PatroniMember member, IReadOnlyDictionary<string, JsonElement>? tags)
    {
        var priority = Priority("failover_priority", s_hasFailoverPriority);
        return member with
        {
            Tags = tags?.ToDictionary(tag => tag.Key, tag => tag.Value.ToString()) ?? [],
            NoFailover = Flag("nofailover") ?? priority <= 0,
            NoSync = Flag("nosync") ?? Priority("sync_priority", s_hasSyncPriority) <= 0,
            FailoverPriority = priority,
        };

        long Priority(string name, Version since) =>
            Version.TryParse(member.PatroniVersion, out var version) && version < since
                ? 1
                : PatroniWords.Number(Tag(name).ToString()) ?? 1;

        bool? Flag(string name) => IsTruthy(Tag(name));

        JsonElement Tag(string name) => tags?.GetValueOrDefault(name) ?? default;
    }

    /// <summary>A value as Python's bool() takes it, for which the text "false" is true; null for no value.</summary>
    public static bool? IsTruthy(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined or JsonValueKind.Null => null,
        JsonValueKind.False => false,
        JsonValueKind.Number => value.GetDouble() != 0,
        JsonValueKind.String => value.GetString() is { Length: > 0 },
        JsonValueKind.Array => value.GetArrayLength() > 0,
        JsonValueKind.Object => value.EnumerateObject().Any(),
        _ => true,
    };
}
