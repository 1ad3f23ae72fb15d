using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Patroni;

/// <summary>The keys in the DCS by which Patroni decides on a promotion (patroni/dcs/__init__.py).</summary>
internal sealed record DcsKeys
{
    /// <summary>The member with the leader lock. Without a quorum, the lock does not expire.</summary>
    public string? Leader { get; init; }

    /// <summary>The members whose Patroni runs. Without a quorum, their keys do not expire either.</summary>
    public IReadOnlyList<DcsMember> Members { get; init; } = [];

    /// <summary>The member that began the last timeline of the history.</summary>
    public string? LastPromoted { get; init; }

    /// <summary>The record of the synchronous standbys; null if it names no member.</summary>
    public PatroniSync? Sync { get; init; }

    /// <summary>The members that failsafe mode knows; null if they were not read.</summary>
    public IReadOnlyList<string>? Failsafe { get; init; }

    /// <summary>The WAL position that the leader wrote last, once in each of its loops.</summary>
    public long? LeaderPosition { get; init; }

    /// <summary>The site of the last leader, in Patroni's own setting site.</summary>
    public string? LeaderSite { get; init; }

    /// <summary>The timeline after the last line of the history.</summary>
    public int? Timeline { get; init; }

    /// <summary>The system identifier of the cluster's database; null if the DCS has none.</summary>
    public string? SystemIdentifier { get; init; }

    /// <summary>The member to which a failover or a switchover was requested.</summary>
    public string? Candidate { get; init; }

    /// <summary>The dynamic configuration, as a JSON object. A stopped Patroni applies it when it starts.</summary>
    public string? Configuration { get; init; }

    /// <summary>The member that has the lock, or that had it last.</summary>
    public string? LastLeader => Leader ?? Sync?.Leader;

    /// <summary>A member's site, in Patroni's own setting site.</summary>
    public string? SiteOf(string member) => Members.FirstOrDefault(one => one.Name == member)?.Site;

    /// <summary>The folder of a cluster's keys.</summary>
    public static string Folder(PatroniSettings settings) => PatroniFolder.Of(settings);

    /// <summary>Reads the values. As for Patroni, one that is not valid counts as absent.</summary>
    /// <param name="values">The values, by the key's path within the folder.</param>
    public static DcsKeys Parse(IReadOnlyDictionary<string, string> values) => new()
    {
        Leader = values.GetValueOrDefault("leader"),
        Members =
        [
            .. values.Keys.Where(key => key.StartsWith("members/", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal).Select(key => MemberOf(UnixPath.Name(key), Json(values, key))),
        ],
        LastPromoted = LastLine(Json(values, "history")).ElementAtOrDefault(4),
        Sync = Json(values, "sync") is { ValueKind: JsonValueKind.Object } ? PatroniSync.Parse(values["sync"]) : null,
        Failsafe = Json(values, "failsafe") is { ValueKind: JsonValueKind.Object } members
            ? [.. members.EnumerateObject().Select(member => member.Name)]
            : [],
        LeaderPosition = PatroniWords.Number(Part(Json(values, "status"), "optime")),
        LeaderSite = Part(Json(values, "status"), "current_site"),
        Timeline = (int?)PatroniWords.Number(LastLine(Json(values, "history")).FirstOrDefault()) + 1,
        SystemIdentifier = values.GetValueOrDefault("initialize") is { Length: > 0 } database ? database : null,
        Candidate = Part(Json(values, "failover"), "member"),
        Configuration = Json(values, "config") is { ValueKind: JsonValueKind.Object } ? values["config"] : null,
    };

    /// <summary>The part of the keys that Patroni's API shows; null if no member could read the DCS.</summary>
    public static DcsKeys? ShownBy(PatroniCluster? cluster)
    {
        if (cluster is not { AnsweredBy: not null })
        {
            return null;
        }

        // The API does not show the quorum. It is at most one less than the number of voters.
        var quorum = cluster.SynchronousMode == PatroniSynchronousMode.Quorum ? cluster.SyncStandbys.Count - 1 : 0;
        return new DcsKeys
        {
            Leader = cluster.Leader,
            Members =
            [
                .. cluster.Members.Where(member => member.Host is not null)
                    .Select(member => new DcsMember(member.Name, member.Host, member.NoFailover)),
            ],
            Sync = cluster.SynchronousMode == PatroniSynchronousMode.Off
                ? null
                : new PatroniSync(cluster.Leader, cluster.SyncStandbys, Math.Max(0, quorum)),
            Timeline = cluster.Timeline,
            SystemIdentifier = cluster.SystemIdentifier,
        };
    }

    // The timeline that ended, its end, the reason, the time, and the new leader.
    private static IEnumerable<string> LastLine(JsonElement history) =>
        history.ValueKind == JsonValueKind.Array
        && history.EnumerateArray().LastOrDefault() is { ValueKind: JsonValueKind.Array } line
            ? line.EnumerateArray().Select(value => value.ToString())
            : [];

    private static DcsMember MemberOf(string name, JsonElement record)
    {
        var host = Uri.TryCreate(Part(record, "conn_url"), UriKind.Absolute, out var url) ? url.IdnHost : null;
        var tags = Part(record, "tags") is not null
            && record.GetProperty("tags") is { ValueKind: JsonValueKind.Object } all
            ? all.EnumerateObject().DistinctBy(tag => tag.Name).ToDictionary(tag => tag.Name, tag => tag.Value)
            : null;
        var member = new PatroniMember
        {
            Name = name,
            Role = default,
            State = default,
            IsAnswering = false,
            PatroniVersion = Part(record, "version"),
        };
        return new DcsMember(SafeText.Of(name), host, PatroniTags.Apply(member, tags).NoFailover)
        {
            Site = Part(record, "site"),
        };
    }

    private static string? Part(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var part) ? part.ToString() : null;

    private static JsonElement Json(IReadOnlyDictionary<string, string> values, string key)
    {
        try
        {
            using var document = JsonDocument.Parse(values.GetValueOrDefault(key, "null"));
            return document.RootElement.Clone();
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
