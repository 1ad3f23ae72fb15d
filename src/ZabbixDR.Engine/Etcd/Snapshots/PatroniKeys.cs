namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>Collects Patroni's keys in etcd from a series of changes, in the order of their revisions.</summary>
/// <remarks>
/// Patroni's keys: patroni/dcs/__init__.py, class AbstractDCS (<c>_INITIALIZE</c>, <c>_CONFIG</c>, <c>_LEADER</c>,
/// <c>_SYNC</c>).
/// </remarks>
internal sealed partial class PatroniKeys
{
    private const int LongestKey = 1024;

    // A deployment has one cluster. An etcd for many of them has some dozens.
    private const int MostKeys = 4096;
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);

    /// <summary>Adds a key's next change.</summary>
    /// <param name="value">Its value; empty where it is too large to be Patroni's.</param>
    /// <param name="isDeleted">Whether the change deletes the key.</param>
    public void Take(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isDeleted)
    {
        var start = key.LastIndexOf((byte)'/') + 1;
        if (key.Length > LongestKey || !(IsPatronis(key[start..]) || key[..start].EndsWith("/members/"u8)))
        {
            return;
        }

        var name = SafeText.Of(Encoding.UTF8.GetString(key));
        if (isDeleted)
        {
            _values.Remove(name);
        }
        else if (_values.Count < MostKeys || _values.ContainsKey(name))
        {
            _values[name] = SafeText.OfJson(Encoding.UTF8.GetString(value));
        }
    }

    /// <summary>The scopes: each folder with a key <c>initialize</c> or <c>config</c>.</summary>
    public IReadOnlyList<EtcdSnapshotPatroni> Scopes() =>
    [
        .. _values.Keys.Where(key => Name(key) is "initialize" or "config").Select(Folder).Distinct()
            .Order(StringComparer.Ordinal).Select(Describe),
    ];

    private static bool IsPatronis(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("initialize"u8) || name.SequenceEqual("config"u8)
        || name.SequenceEqual("leader"u8) || name.SequenceEqual("sync"u8);

    [GeneratedRegex("""
        "nofailover": ?(true|[1-9]|"[^"])|"failover_priority": ?"?(0|-)
        """)]
    private static partial Regex NoFailover();

    private static string Folder(string key) => key[..Math.Max(0, key.LastIndexOf('/'))];

    private static string Name(string key) => key[(key.LastIndexOf('/') + 1)..];

    private EtcdSnapshotPatroni Describe(string folder)
    {
        // {"leader":"pg-a","sync_standby":"pg-b,pg-c"}, with null for a missing one (patroni/dcs/__init__.py,
        // SyncState).
        const StringSplitOptions Clean = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var sync = Value("sync") ?? "{}";
        return new EtcdSnapshotPatroni
        {
            Path = folder,
            SystemIdentifier = Value("initialize") is { Length: > 0 } identifier ? identifier : null,
            Leader = Value("leader"),
            SyncLeader = JsonText.Find(sync, "leader"),
            SyncStandbys = JsonText.Find(sync, "sync_standby")?.Split(',', Clean) ?? [],
            Candidates =
            [
                .. _values.Where(pair => Folder(pair.Key) == $"{folder}/members")
                    .Where(pair => !NoFailover().IsMatch(pair.Value))
                    .Select(pair => Name(pair.Key)).Order(StringComparer.Ordinal),
            ],
            Configuration = Value("config"),
        };

        string? Value(string name) => _values.GetValueOrDefault($"{folder}/{name}");
    }
}
