namespace ZabbixDR;

/// <summary>The state of one Patroni cluster in a snapshot. A restore brings it back.</summary>
public sealed record EtcdSnapshotPatroni
{
    /// <summary>The folder of the keys: Patroni's namespace and scope, such as <c>/service/zabbix</c>.</summary>
    public required string Path { get; init; }

    /// <summary>The system identifier of the PostgreSQL cluster; null if it was not initialized yet.</summary>
    public string? SystemIdentifier { get; init; }

    /// <summary>The leader; null if there was none.</summary>
    public string? Leader { get; init; }

    /// <summary>
    /// The leader at the last change of the synchronous standbys; null if replication is asynchronous.
    /// </summary>
    public string? SyncLeader { get; init; }

    /// <summary>
    /// The synchronous standbys. At the time of the snapshot, each could be promoted without losing a commit.
    /// </summary>
    public IReadOnlyList<string> SyncStandbys { get => field.Listed(); init; } = [];

    /// <summary>The members whose tags allow Patroni to promote them.</summary>
    public IReadOnlyList<string> Candidates { get => field.Listed(); init; } = [];

    /// <summary>The dynamic configuration, as JSON; null if there is none.</summary>
    public string? Configuration { get; init; }

    /// <summary>The folder and the leader.</summary>
    public override string ToString() => $"{Path} ({(Leader is null ? "no leader" : $"leader {Leader}")})";
}
