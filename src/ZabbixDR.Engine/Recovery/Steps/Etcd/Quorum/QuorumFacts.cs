using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>What the repair of the quorum needs to know beyond the state.</summary>
/// <param name="Hosts">The topology's nodes with the role etcd.</param>
internal sealed record QuorumFacts(IReadOnlyList<EtcdHost> Hosts)
{
    /// <summary>The hosts whose member has data. They are read only if no member shows its raft index.</summary>
    public IReadOnlyList<string> HostsWithData { get; init; } = [];

    /// <summary>The survivor's list of members; null if it does not show it.</summary>
    public IReadOnlyList<EtcdMember>? Members { get; init; }

    /// <summary>The size of the survivor's data in bytes. There is disk space for a copy.</summary>
    public long Size { get; init; }

    /// <summary>A fenced member that accepts a connection, and which node reaches it; null if none does.</summary>
    public (string Member, string Seen)? FencedAnswer { get; init; }

    /// <summary>Reads the facts about the survivor, and tries the ports of the fenced members.</summary>
    /// <param name="state">Its state, without a quorum.</param>
    /// <param name="hosts">The topology's nodes with the role etcd.</param>
    /// <param name="request">The survivor, and what the operator has fenced.</param>
    /// <param name="off">Nodes that are proven to be off. They are not tried again.</param>
    /// <exception cref="DrException">Those of <see cref="QuorumToRepair.Of"/>, and of the survivor's disk.</exception>
    public static async Task<QuorumFacts> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        IReadOnlyList<EtcdHost> hosts,
        QuorumRequest request,
        IReadOnlyCollection<INode> off,
        CancellationToken cancellation)
    {
        var facts = new QuorumFacts(hosts);
        if (QuorumToRepair.ChooseByRaftIndex(state, request.Survivor) is null)
        {
            facts = facts with { HostsWithData = await FindDataAsync(hosts, cancellation).ConfigureAwait(false) };
        }

        var survivor = QuorumToRepair.ChooseSurvivor(state, facts, request.Survivor);
        facts = facts with
        {
            Members = await ListMembersAsync(deployment, state, survivor.Node.Name, cancellation).ConfigureAwait(false),
            Size = await survivor.RequireRoomAsync(cancellation).ConfigureAwait(false),
        };
        var unproven = QuorumToRepair.Of(state, facts, request).Fenced
            .ExceptBy(off.Select(node => node.Name), member => member.Name).ToList();
        return unproven.Count == 0 ? facts : facts with
        {
            FencedAnswer = await FencedMember.FindAnswerAsync(deployment, unproven, cancellation).ConfigureAwait(false),
        };
    }

    private static async Task<IReadOnlyList<string>> FindDataAsync(
        IEnumerable<EtcdHost> hosts, CancellationToken cancellation)
    {
        var members = hosts.Select(host => host.Member).OfType<MemberToRejoin>().ToList();
        var sizes = await Task.WhenAll(members.Select(member => member.ReadSizeAsync(cancellation)))
            .ConfigureAwait(false);
        return [.. members.Where((_, index) => sizes[index] > 0).Select(member => member.Node.Name)];
    }

    // A member that lost its leader during the probe was asked nothing more. Its list may name members that the
    // topology lacks, and those must be fenced too.
    private static async Task<IReadOnlyList<EtcdMember>?> ListMembersAsync(
        DeploymentSession deployment, DeploymentState state, string survivor, CancellationToken cancellation)
    {
        var reading = state.Etcd.All.First(member => member.Name == survivor);
        if (reading.Members.Value is not null || reading.Endpoint.RaftIndex is null)
        {
            return reading.Members.Value;
        }

        var listing = () => deployment.Etcd.Membership.ListAsync(survivor, cancellation);
        return (await DrException.TryAsync(listing).ConfigureAwait(false)).Value?.Members;
    }
}

/// <summary>The operator's part in a repair of the quorum.</summary>
/// <param name="Survivor">The member that stays; null for the one with the newest data.</param>
/// <param name="Fenced">The members and sites that are fenced.</param>
internal sealed record QuorumRequest(string? Survivor, IReadOnlyCollection<string> Fenced);
