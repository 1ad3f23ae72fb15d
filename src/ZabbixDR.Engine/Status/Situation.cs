using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>What the rules of <see cref="JudgeScenario"/> ask about a state.</summary>
internal sealed class Situation(DrStatus status)
{
    // How much longer than Patroni's own times a failover may take: fencing, promotion, a busy machine.
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);

    public DrStatus Status { get; } = status;

    /// <summary>The sites of which no node answers.</summary>
    public IReadOnlyList<string> LostSites { get; } =
    [
        .. status.Nodes.GroupBy(node => node.Site, StringComparer.Ordinal)
            .Where(site => !site.Any(node => node.IsAnswering)).Select(site => site.Key),
    ];

    /// <summary>
    /// The site whose members of etcd do not reach the majority, although this machine reaches every node.
    /// </summary>
    public string? CutOffSite { get; } =
        status.HasQuorum is true && status.Nodes.All(node => node.IsAnswering)
        && status.Etcd.Where(one => one.HasLeader is false).Select(one => one.Site).Distinct().ToList() is [var site]
            ? site
            : null;

    /// <summary>
    /// Whether etcd has its quorum by a repair, and the members that it went on without are still a majority of the old
    /// cluster.
    /// </summary>
    public bool IsOldMajorityAway { get; } =
        status.HasQuorum is true && status.Etcd.Count(QuorumRules.IsProvenBy) * 2 <= status.Etcd.Count;

    public IReadOnlyList<DrNodeStatus> Silent { get; } = [.. status.Nodes.Where(node => !node.IsAnswering)];

    /// <summary>The PostgreSQL nodes that answer.</summary>
    public IReadOnlyList<DrNodeStatus> Servers { get; } =
        [.. status.Nodes.Where(node => node.IsAnswering && node.Roles.Contains(NodeRole.Postgres))];

    /// <summary>
    /// The servers that accept writes, by the word of PostgreSQL itself, or of Patroni if PostgreSQL did not answer.
    /// </summary>
    public IReadOnlyList<DrNodeStatus> Writing => [.. Servers.Where(node => node.AcceptsWrites ?? IsLeading(node))];

    /// <summary>
    /// About the last moment at which the database took writes: the servers of Zabbix write there every 5 s. If no
    /// database can be read, the last moment at which a member of Patroni saw etcd.
    /// </summary>
    public DateTimeOffset? LastWrite =>
        LastReport(_ => true) ?? Status.Patroni?.Members.Max(member => member.DcsLastSeen);

    /// <summary>About when the lost nodes were last alive.</summary>
    public DateTimeOffset? LastLifeOfSilent => LastReport(IsSilent);

    /// <summary>When Patroni should have promoted a standby by itself.</summary>
    public DateTimeOffset? FailoverDue =>
        LastWrite + (Status.Patroni?.Ttl ?? TimeSpan.FromSeconds(30))
        + (Status.Patroni?.LoopWait ?? TimeSpan.FromSeconds(10)) + s_grace;

    /// <summary>Whether Patroni still has time to promote a standby by itself.</summary>
    public bool MayFailOver => FailoverDue > Status.ObservedAt;

    /// <summary>The node to promote: one that cannot lack commits, if it is known.</summary>
    public DrNodeStatus? Candidate =>
        Servers.Where(node => node.Site != CutOffSite).OrderByDescending(HasEveryCommit).FirstOrDefault();

    /// <summary>What was found, in the order in which an administrator asks.</summary>
    public string[] Evidence()
    {
        var sites = Status.Nodes.GroupBy(node => node.Site, StringComparer.Ordinal)
            .Select(site => (site.Key, All: site.Count(), Silent: site.Where(node => !node.IsAnswering).ToList()))
            .Where(site => site.Silent.Count > 0)
            .Select(site => $"site {site.Key}: {site.Silent.Count} of {site.All} nodes do not answer"
                + (site.Silent.Count == site.All ? "" : $" ({string.Join(", ", site.Silent)})"));
        var healthy = Status.Etcd.Where(QuorumRules.IsProvenBy).Select(one => one.Name).ToList();
        var answering = Status.Etcd.Where(one => one.State != EtcdEndpointState.Unreachable)
            .Select(one => one.Name).ToList();
        var members = healthy.Count > 0 ? healthy : answering;
        var etcd = $"etcd: {(healthy.Count > 0 ? "quorum" : "no quorum")}, "
            + $"{members.Count} of {Status.Etcd.Count} members{Named(members, Status.Etcd.Count)}";
        return
        [
            .. sites,
            .. Status.Etcd.Count == 0 ? Array.Empty<string>() : [etcd],
            .. Servers.Select(node => $"{node}: {node.Service ?? "PostgreSQL's state is not known"}"),
            .. Status.ZabbixNodes.Where(server => !IsSilent(server))
                .Select(server => $"{NameOf(server)}: {ServiceText.Of(server)}"),
            .. Status is { IsZabbixUnknown: true, Primary: not null }
                ? ["Zabbix: not known, its tables could not be read (see Get-DrStatus)"]
                : Array.Empty<string>(),
        ];
    }

    /// <summary>Whether a node is the primary, or could be promoted without losing data.</summary>
    public bool HasEveryCommit(DrNodeStatus node) =>
        Status.Primary == node.Name || Status.SyncStandbys?.Contains(node.Name) is true;

    /// <summary>What the loss of the primary costs now.</summary>
    public string LossNow()
    {
        if (Status.SyncStandbys is [var safe, ..])
        {
            return $"nothing: {safe} is synchronous";
        }

        var since = Status.ArchiveAge is { } age ? $" of the last {Ages.Text(age)}" : " since the last archived WAL";
        return Status.LossBytes is { } bytes
            ? $"about {ByteSize.ToText(bytes)} with the primary: no standby is synchronous"
            : $"the data{since} if {Status.Primary} is lost: there is no standby";
    }

    private bool IsLeading(DrNodeStatus node) => Status.Patroni?.Members.Any(
        member => (member.Name == node.Name || member.Host == node.Address)
            && member is { IsPrimary: true, State: PatroniState.Running }) is true;

    private bool IsSilent(ZabbixHaNode server) =>
        Silent.Any(node => server.RunsOn(node.Name, node.Address));

    private DateTimeOffset? LastReport(Func<ZabbixHaNode, bool> isMeant) =>
        Status.ObservedAt - Status.ZabbixNodes.Where(isMeant).Select(server => (TimeSpan?)server.Age).Min();

    private static string Named(List<string> names, int all) =>
        names.Count == 0 || names.Count == all ? "" : $" ({string.Join(", ", names)})";

    private static string NameOf(ZabbixHaNode server) => server.Name.Length > 0 ? server.Name : "Zabbix";
}
