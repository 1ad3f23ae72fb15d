namespace ZabbixDR.Engine.Etcd.Health;

/// <summary>
/// A member's metrics at /metrics (Prometheus' text format, prometheus.io, Exposition formats). They need no login.
/// Without a quorum, nothing else is available to a user with a password. A missing metric is null.
/// </summary>
internal sealed record EtcdMetrics
{
    /// <summary>Whether it has a leader.</summary>
    public bool? HasLeader { get; private init; }

    public bool? IsLeader { get; private init; }

    /// <summary>Whether it is a learner.</summary>
    public bool? IsLearner { get; private init; }

    /// <summary>Its id, in hexadecimal.</summary>
    public string? MemberId { get; private init; }

    public string? Version { get; private init; }

    /// <summary>The maximum size of its database.</summary>
    public long? Quota { get; private init; }

    /// <summary>The size of its database.</summary>
    public long? DbSize { get; private init; }

    /// <summary>The size of the data in its database.</summary>
    public long? DbSizeInUse { get; private init; }

    /// <summary>The index of the last committed raft entry that it knows.</summary>
    public ulong? Committed { get; private init; }

    /// <summary>The index of the last applied raft entry.</summary>
    public ulong? Applied { get; private init; }

    /// <summary>The revision of its key space.</summary>
    public long? Revision { get; private init; }

    /// <summary>Parses the metrics.</summary>
    public static async Task<EtcdMetrics> ReadAsync(TextReader text, CancellationToken cancellation)
    {
        var found = new EtcdMetrics();
        while (await text.ReadLineAsync(cancellation).ConfigureAwait(false) is { } line)
        {
            if (line.StartsWith("etcd_", StringComparison.Ordinal) && line.LastIndexOf(' ') is > 0 and var end)
            {
                found = found.With(line[..end], line[(end + 1)..]);
            }
        }

        return found;
    }

    private EtcdMetrics With(string name, string value) => name switch
    {
        "etcd_server_has_leader" => this with { HasLeader = Number(value) > 0 },
        "etcd_server_is_leader" => this with { IsLeader = Number(value) > 0 },
        "etcd_server_is_learner" => this with { IsLearner = Number(value) > 0 },
        "etcd_server_quota_backend_bytes" => this with { Quota = Number(value) },
        "etcd_mvcc_db_total_size_in_bytes" => this with { DbSize = Number(value) },
        "etcd_mvcc_db_total_size_in_use_in_bytes" => this with { DbSizeInUse = Number(value) },
        "etcd_server_proposals_committed_total" => this with { Committed = (ulong?)Number(value) },
        "etcd_server_proposals_applied_total" => this with { Applied = (ulong?)Number(value) },
        "etcd_debugging_mvcc_current_revision" => this with { Revision = Number(value) },
        _ when Label(name, "etcd_server_id{server_id=\"") is { } id => this with { MemberId = id },
        _ when Label(name, "etcd_server_version{server_version=\"") is { } version => this with { Version = version },
        _ => this,
    };

    private static string? Label(string name, string before) =>
        name.StartsWith(before, StringComparison.Ordinal) && name.EndsWith("\"}", StringComparison.Ordinal)
            ? name[before.Length..^2]
            : null;

    // Go prints every value as a float, such as 2.147483648e+09.
    private static long? Number(string value) =>
        double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && number is >= 0 and < long.MaxValue
            ? (long)number
            : null;
}
