using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Compares the members of Patroni and etcd with the nodes of the topology.</summary>
internal sealed class MemberDrift(DeploymentState state)
{
    private const string Absent = "absent";
    private const string ThenConnect = "Then run Connect-DrDeployment again.";

    /// <summary>The members of Patroni that run on no server of the topology.</summary>
    public IReadOnlyList<DcsMember> Unlisted => UnlistedAmong(Registered);

    /// <summary>The names that the servers of the topology have in Patroni, as far as they are known.</summary>
    public IReadOnlyList<string> KnownNames =>
    [
        .. Servers.Select(node => OwnName(node) ?? node.Name)
            .Union(Registered.Except(Unlisted).Select(member => member.Name)).Order(StringComparer.Ordinal),
    ];

    public IEnumerable<Difference> Differences =>
        [.. Unlisted.Select(OfUnlisted), .. OfSnapshot(), .. OfEtcd(), .. RemovedServers(), .. RemovedFromEtcd()];

    public IEnumerable<Difference> InPatroni => [.. RemovedServers(), .. Unlisted.Select(OfUnlisted)];

    public IEnumerable<Difference> InEtcd => [.. RemovedFromEtcd(), .. OfEtcd()];

    /// <summary>Patroni's own list of members. It counts only if its keys in etcd were not read.</summary>
    public IReadOnlyList<DcsMember> Reported { get; init; } = [];

    private IReadOnlyList<DcsMember> Registered => Keys is { Members: [_, ..] members } ? members : Reported;

    private DcsKeys? Keys => state.WasRead(StateParts.Etcd) ? state.Keys : null;

    private IEnumerable<DrTopologyNode> Servers => state.Topology.NodesWith(NodeRole.Postgres);

    public DcsMember? MemberOn(DrTopologyNode node) => Registered.FirstOrDefault(member => RunsOn(member, node));

    private List<DcsMember> UnlistedAmong(IReadOnlyList<DcsMember> members)
    {
        var unmatched = members.Where(member => !Servers.Any(node => RunsOn(member, node))).ToList();

        // Some topologies use neither the names nor the addresses of Patroni. If just as many servers could not tell
        // their names, the members are those servers.
        var nameless = Servers.Count(node => OwnName(node) is null && !IsStopped(Reading(node)));
        var usesSameNames = members.Any(member => member.IsIn(state.Topology))
            || Servers.Any(node => OwnName(node) == node.Name);
        return usesSameNames || unmatched.Count != nameless ? unmatched : [];
    }

    private static bool IsStopped(ServerReading? server) =>
        server is { Postgres.Unknown: null } && server.Postgres.IsStopped;

    private bool RunsOn(DcsMember member, DrTopologyNode node) =>
        member.IsNamedBy(node) || OwnName(node) == member.Name;

    private string? OwnName(DrTopologyNode node) => Reading(node)?.Patroni.Status?.Program?.Name
        ?? state.Descriptions.Hosts.FirstOrDefault(host => host.Name == node.Name)
            ?.Find(PatroniSettingsOfNode.MemberName)?.Value;

    private ServerReading? Reading(DrTopologyNode node) =>
        state.Readings.Servers.FirstOrDefault(server => server.Name == node.Name);

    private Difference OfUnlisted(DcsMember member)
    {
        var leads = Keys?.Leader == member.Name;
        var isSuccessor = Keys?.Sync is not { } sync
            || sync.Standbys.Append(sync.Leader).Contains(member.Name, StringComparer.OrdinalIgnoreCase);
        var subject = member switch
        {
            _ when leads => Agreement.Leader | Agreement.Successors | Agreement.PatroniMembers,
            { NoFailover: true } => Agreement.Other,
            _ when isSuccessor => Agreement.Successors | Agreement.PatroniMembers,
            _ => Agreement.PatroniMembers,
        };
        var instead = leads
            ? ""
            : " If it is being retired, stop its Patroni, and wait until its key expires (ttl, 30 s by default).";
        return new(Sides.TopologyAndCluster, subject, null, member.Name, Absent, $"{member}")
        {
            Finding = $"Patroni has the {(leads ? "leader" : "member")} {member}, "
                + $"but the topology file has only {string.Join(", ", Servers)}",
            Remedy = Add(member.Name, "postgres") + instead,
        };
    }

    // If etcd has lost Patroni's keys, the snapshot is the last record of the members.
    private IEnumerable<Difference> OfSnapshot()
    {
        var folder = state.Topology.Patroni is { } patroni ? DcsKeys.Folder(patroni) : null;
        var scope = state.Descriptions.Snapshot?.Patroni.FirstOrDefault(one => one.Path == folder);
        var names = Keys is { Members.Count: > 0 } ? [] : scope?.Candidates ?? [];
        return UnlistedAmong([.. names.Select(name => new DcsMember(name, null))]).Select(
            member => new Difference(Sides.Backup, Agreement.PatroniMembers, null, member.Name, Absent, member.Name)
            {
                Finding = $"Patroni has the member {member} in the snapshot, "
                    + $"but the topology file has only {string.Join(", ", Servers)}",
                Remedy =
                    $"{Add(member.Name, "postgres")} If it was removed, or if its Patroni stays stopped, use -Force.",
            });
    }

    // A package may have started an etcd of its own on a new host. Its members are not the deployment's.
    private IEnumerable<Difference> OfEtcd() =>
        from member in state.WasRead(StateParts.Etcd) && !state.Etcd.IsUnused ? state.Etcd.Members ?? [] : []
        where member is { Node: null, IsStarted: true }
        let name = QuorumRules.Show(member)
        let actual = $"{name} at {string.Join(", ", member.PeerUrls.Select(url => url.OriginalString))}"
        select new Difference(Sides.TopologyAndCluster, Agreement.EtcdMembers, null, name, Absent, actual)
        {
            Finding = $"etcd has the member {actual}, "
                + $"but the topology file has only {string.Join(", ", state.Topology.NodesWith(NodeRole.Etcd))}",
            Remedy = $"{Add(name, "etcd")} If it is being retired, run Remove-EtcdMember {member.Id}.",
        };

    // A server that was removed cannot be told from one that is down, which each plan deals with already.
    private IEnumerable<Difference> RemovedServers() => Servers
        .Where(node => Registered.Count > 0 && MemberOn(node) is null).Select(node => Removed("Patroni", node.Name));

    private IEnumerable<Difference> RemovedFromEtcd() =>
        (state.WasRead(StateParts.Etcd) ? state.Etcd.LeftOut : []).Select(one => Removed("etcd", one.Name));

    private static Difference Removed(string system, string node) =>
        new(Sides.TopologyAndCluster, Agreement.Other, node, $"member of {system}", node, Absent)
        {
            Finding = $"the topology file has {node}, but {system} has no such member",
            Remedy = $"If it was retired, remove it from the topology file. {ThenConnect} "
                + "Otherwise Get-DrScenario shows how to bring it back.",
        };

    private static string Add(string member, string role) =>
        $"Add {member} to nodes in the topology file, with the role {role}. {ThenConnect}";
}
