using System.Net;
using Etcdserverpb;

namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>The cluster's members, with their nodes in the topology.</summary>
public sealed class EtcdMemberList
{
    private const string NoNode = "no node with role etcd has its name or its address";

    private EtcdMemberList(IReadOnlyList<EtcdMember> members, IReadOnlyList<string> absent)
    {
        Members = members;
        Absent = absent;
    }

    /// <summary>The members, by name.</summary>
    public IReadOnlyList<EtcdMember> Members { get; }

    /// <summary>The names of the topology's nodes with role etcd that are not members.</summary>
    public IReadOnlyList<string> Absent { get; }

    /// <summary>The member with that id, name in etcd, or node name; null where there is none.</summary>
    public EtcdMember? Find(string text) =>
        Members.FirstOrDefault(member => string.Equals(member.Id, text, StringComparison.OrdinalIgnoreCase))
        ?? Members.FirstOrDefault(member => member.Name == text)
        ?? Members.FirstOrDefault(member => string.Equals(member.Node, text, StringComparison.OrdinalIgnoreCase));

    /// <summary>The error for an id or name that no member has.</summary>
    public DrException EtcdMemberUnknown(string member) => EtcdErrors.EtcdMemberUnknown(member, Members);

    /// <summary>Matches the members with the nodes.</summary>
    /// <param name="members">The answer of a member.</param>
    /// <param name="nodes">The topology's nodes with role etcd.</param>
    /// <param name="answeredBy">The name of that member.</param>
    internal static EtcdMemberList Of(
        IReadOnlyCollection<Member> members, IReadOnlyList<DrTopologyNode> nodes, string answeredBy)
    {
        var known = members.Select(member => (Member: member, Node: NodeOf(member, nodes))).ToList();
        var cluster = InitialCluster(known);
        var described = known.Select(one => Describe(one.Member, one.Node, cluster, answeredBy));
        var absent = nodes.Where(node => !known.Exists(one => one.Node == node));
        return new EtcdMemberList(
            [.. described.OrderBy(member => member.Name ?? member.Node ?? member.Id, StringComparer.Ordinal)],
            [.. absent.Select(node => node.Name)]);
    }

    // Null where a member has no known name yet.
    private static string? InitialCluster(List<(Member Member, DrTopologyNode? Node)> members)
    {
        if (members.Exists(one => NameOf(one.Member, one.Node) is null))
        {
            return null;
        }

        var entries = members.SelectMany(
            one => one.Member.PeerURLs, (one, url) => $"{NameOf(one.Member, one.Node)}={url}");
        return string.Join(',', entries.Order(StringComparer.Ordinal));
    }

    private static EtcdMember Describe(Member member, DrTopologyNode? node, string? cluster, string answeredBy) => new()
    {
        Id = member.ID.ToString("x", CultureInfo.InvariantCulture),
        Name = member.Name.Length > 0 ? member.Name : null,
        Node = node?.Name,
        Site = node?.Site,
        IsLearner = member.IsLearner,
        IsStarted = member.Name.Length > 0,
        PeerUrls = [.. member.PeerURLs.Select(ToUri)],
        ClientUrls = [.. member.ClientURLs.Select(ToUri)],
        Mismatch = Mismatch(member, node),
        InitialCluster = cluster,
        AnsweredBy = answeredBy,
    };

    private static string? NameOf(Member member, DrTopologyNode? node) =>
        member.Name.Length > 0 ? member.Name : node?.Name;

    private static DrTopologyNode? NodeOf(Member member, IReadOnlyList<DrTopologyNode> nodes) =>
        nodes.FirstOrDefault(node => node.Name == member.Name)
        ?? nodes.FirstOrDefault(node => Hosts(member).Contains(node.Address, StringComparer.OrdinalIgnoreCase));

    private static string? Mismatch(Member member, DrTopologyNode? node)
    {
        if (node is null)
        {
            return $"The topology does not have it: {NoNode}.";
        }

        // A node with several roles has one name, and its services may each have their own.
        if (member.Name.Length > 0 && member.Name != node.Name && node.Roles.Count == 1)
        {
            return $"Its name is {member.Name} in etcd, but {node.Name} in the topology.";
        }

        // A host name and an address may belong to the same host. So may two addresses, but that needs a check.
        var hosts = Hosts(member).ToList();
        return IsAddress(node.Address) && hosts.TrueForAll(IsAddress) && !hosts.Contains(node.Address)
            ? $"Its address is {string.Join(", ", hosts)} in etcd, but {node.Address} in the topology."
            : null;
    }

    private static bool IsAddress(string host) => IPAddress.TryParse(host, out _);

    private static IEnumerable<string> Hosts(Member member) => member.PeerURLs.Concat(member.ClientURLs)
        .Select(ToUri).Where(url => url.IsAbsoluteUri).Select(url => url.IdnHost).Distinct();

    // etcd checks URLs itself, so its answer is shown as it is.
    private static Uri ToUri(string url) => new(url, UriKind.RelativeOrAbsolute);
}
