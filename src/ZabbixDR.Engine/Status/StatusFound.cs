using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>All answers of one look at the deployment, and what they say together.</summary>
internal sealed record StatusFound
{
    public required DrTopology Topology { get; init; }

    public required IReadOnlyList<NodeReading> Nodes { get; init; }

    public required IReadOnlyList<EtcdReading> EtcdMembers { get; init; }

    public required IReadOnlyList<ServerReading> Servers { get; init; }

    public required (PatroniCluster? Cluster, DrException? Failure) Patroni { get; init; }

    public required (PgBackRestBackup? Newest, DrException? Failure) Backups { get; init; }

    public required DateTimeOffset? RestoreProvenAt { get; init; }

    public required IReadOnlyList<ZabbixFrontend> Frontends { get; init; }

    private EtcdEndpoint[] Etcd => [.. EtcdMembers.Select(member => member.Endpoint)];

    // Where there is no quorum: what the member with the newest state says.
    private PatroniSync? Sync => Etcd.Any(QuorumRules.IsProvenBy)
        ? null
        : EtcdMembers.MaxBy(member => member.Endpoint.RaftIndex)?.Sync;

    private IReadOnlyList<PatroniMember> Members => Patroni.Cluster?.Members ?? [];

    private IEnumerable<string> Primaries => Servers
        .Where(server => MemberOf(server.Node.Definition) is var member
            && (server.AcceptsWrites ?? member is { IsPrimary: true, State: PatroniState.Running }))
        .Select(server => server.Node.Name);

    /// <summary>The state as the user gets it.</summary>
    public DrStatus Describe(DateTimeOffset now, TimeSpan elapsed)
    {
        var primaries = Primaries.ToList();
        var primary = primaries is [var only] ? only : null;
        var archiver = Servers.FirstOrDefault(server => server.Node.Name == primary)?.Archiver;
        var (zabbix, proxies) = ReadZabbix(primary);
        var standbys = SyncStandbys(primary);

        // Arrays: PowerShell cannot index the lists that the compiler makes for an interface.
        DrNodeStatus[] nodes = [.. Nodes.Select(node => Describe(node, zabbix, standbys))];
        string[] unread = [.. Unread()];
        return new DrStatus
        {
            Deployment = Topology.Name,
            ObservedAt = now,
            Elapsed = elapsed,
            Nodes = nodes,
            HasQuorum = HasQuorum(),
            Etcd = Etcd,
            Patroni = Patroni.Cluster,
            Primary = primary,
            SyncStandbys = standbys,
            ZabbixNodes = zabbix,
            IsZabbixUnknown = Servers.All(server => server.ZabbixFailure is not null),
            Frontends = Frontends,
            Proxies = proxies,
            LossBytes = LossBytes(primary, standbys),
            ArchiveAge = archiver?.ObservedAt - archiver?.LastArchivedTime,
            Backup = Backups.Newest,
            RestoreProvenAt = RestoreProvenAt,
            Lock = Nodes.Select(node => node.Lock).FirstOrDefault(held => held?.Run is not null),
            Unread = unread,
        };
    }

    // Unknown only where members refuse our login: then nobody knows whether they have a quorum.
    private bool? HasQuorum()
    {
        if (Etcd.Length == 0)
        {
            return null;
        }

        var refusing = Etcd.Count(one => one.State == EtcdEndpointState.Refused);
        return Etcd.Any(QuorumRules.IsProvenBy) ? true : refusing * 2 > Etcd.Length ? null : false;
    }

    private List<string>? SyncStandbys(string? primary)
    {
        if (Sync is null && Patroni.Cluster is not { AnsweredBy: not null })
        {
            return null;
        }

        // The last leader has every commit too. Without a quorum, Patroni stops the servers: they still have the data.
        string?[] named = Sync is null
            ? [Patroni.Cluster!.Leader, .. Patroni.Cluster.SyncStandbys]
            : [Sync.Leader, .. Sync.Standbys];
        return
        [
            .. Topology.NodesWith(NodeRole.Postgres).Where(node => node.Name != primary)
                .Where(node => MemberOf(node) is { IsAnswering: true } member && named.Contains(member.Name)
                    && (Sync is not null || IsRunning(member)))
                .Select(node => node.Name),
        ];
    }

    // Without a standby, everything since the last archived WAL is lost: ArchiveAge.
    private long? LossBytes(string? primary, List<string>? standbys)
    {
        if (standbys is { Count: > 0 })
        {
            return 0;
        }

        var leading = Members.FirstOrDefault(member => NodeOf(member)?.Name == primary);
        var received = Members.Where(member => member != leading && member.IsAnswering && IsRunning(member))
            .Max(member => member.Lsn);
        return primary is not null && leading?.Lsn is { } written && received is { } safe
            ? Math.Max(0, written - safe)
            : null;
    }

    private (ZabbixHaNode[] Nodes, ZabbixProxy[] Proxies) ReadZabbix(string? primary)
    {
        var newest = Servers.Where(server => server.Zabbix.Count > 0)
            .OrderByDescending(server => server.Node.Name == primary)
            .ThenByDescending(server => server.Zabbix.Max(node => node.LastAccess))
            .FirstOrDefault();
        return newest is null ? ([], []) : ([.. newest.Zabbix], [.. newest.Proxies]);
    }

    private DrNodeStatus Describe(
        NodeReading reading, ZabbixHaNode[] zabbix, IReadOnlyCollection<string>? standbys)
    {
        var node = reading.Node;
        var endpoint = Array.Find(Etcd, one => one.Name == node.Name);
        var member = MemberOf(node);
        var server = Array.Find(zabbix, one => one.RunsOn(node.Name, node.Address));
        string?[] services =
        [
            endpoint is null ? null : ServiceText.Of(endpoint),
            member is null ? null : ServiceText.Of(member, standbys?.Contains(node.Name)),
            server is null ? null : ServiceText.Of(server),
        ];
        var isServing = endpoint is { State: not EtcdEndpointState.Unreachable } || member is { IsAnswering: true };
        var known = services.OfType<string>().ToList();
        return new DrNodeStatus
        {
            Name = node.Name,
            Site = node.Site,
            Address = node.Address,
            Roles = node.Roles,
            State = reading.State,
            Reason = reading.Reason,
            Uptime = reading.Uptime,
            IsAnswering = isServing || reading.State != NodeState.Unreachable,
            AcceptsWrites = Servers.FirstOrDefault(one => one.Node.Name == node.Name)?.AcceptsWrites,
            Service = known.Count == 0 ? null : string.Join("; ", known),
        };
    }

    private PatroniMember? MemberOf(DrTopologyNode node) => Members.FirstOrDefault(member => NodeOf(member) == node);

    private DrTopologyNode? NodeOf(PatroniMember member) => Topology.NodesWith(NodeRole.Postgres)
        .FirstOrDefault(node => node.Name == member.Name || node.Address == member.Host);

    private static bool IsRunning(PatroniMember member) =>
        member.State is PatroniState.Running or PatroniState.Streaming or PatroniState.InArchiveRecovery;

    private IEnumerable<string> Unread()
    {
        // The failures of a node that does not answer are in the list of nodes.
        var reached = Nodes.Where(node => node.State == NodeState.Reachable).Select(node => node.Node.Name);
        var servers = Servers.Where(server => server.AcceptsWrites is null && reached.Contains(server.Node.Name));
        var zabbix = Servers.Where(server => server.Failure is null)
            .Select(server => server.ZabbixFailure ?? server.ProxiesFailure);
        return new[] { Patroni.Failure, Backups.Failure }.Concat(servers.Select(server => server.Failure))
            .Concat(zabbix).OfType<DrException>().Select(failure => failure.Message);
    }
}
