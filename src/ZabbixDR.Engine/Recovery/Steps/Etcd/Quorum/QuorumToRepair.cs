using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Fences;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>An etcd cluster without a quorum, and the member that becomes its only one.</summary>
/// <param name="Survivor">That member.</param>
/// <param name="Size">The size of its data, in bytes.</param>
/// <param name="Revision">Its revision; 0 if it is not known.</param>
/// <param name="Others">The other nodes of the topology.</param>
/// <param name="Fenced">The members that the operator has fenced.</param>
internal sealed record QuorumToRepair(
    MemberToRejoin Survivor,
    long Size,
    long Revision,
    IReadOnlyList<EtcdNodeFound> Others,
    IReadOnlyList<FencedMember> Fenced)
{
    private const string CopyNeedsStop =
        "Without a quorum it serves nobody. It must stay stopped while its data is copied.";
    private const string Unlisted =
        "etcd does not show its list of members now, since a login by password needs a quorum. "
        + "Make sure that it had no members other than the topology's nodes: they would be the old cluster.";

    /// <summary>What the user must know about the survivor.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The survivor's node.</summary>
    public string Name => Survivor.Node.Name;

    /// <summary>How long a member may take to start or to catch up.</summary>
    public TimeSpan Limit => OldMembers.Limit(Size);

    /// <summary>The other members that can come back.</summary>
    public List<MemberToRejoin> Returning => [.. Others.Select(one => one.Member).OfType<MemberToRejoin>()];

    /// <summary>Chooses the survivor, and refuses a repair that cannot succeed. Changes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="found">The state of etcd.</param>
    /// <param name="named">The survivor that the operator has named; null for the one with the newest data.</param>
    /// <param name="fenced">The members and sites that the operator has fenced.</param>
    /// <param name="off">Nodes that are known to be off.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>EtcdStateUnknown</c>, and those of <see cref="EtcdRepairErrors"/>.
    /// </exception>
    public static async Task<QuorumToRepair> FindAsync(
        DeploymentSession deployment,
        EtcdFound found,
        string? named,
        IReadOnlyCollection<string> fenced,
        IReadOnlyCollection<INode> off,
        CancellationToken cancellation)
    {
        var (nodes, endpoints) = found;
        FreshState.RequireKnown(endpoints);
        if (Array.Find(endpoints, one => one.HasLeader is true) is { } led)
        {
            throw EtcdRepairErrors.EtcdHasLeader(led);
        }

        var survivor = ChooseSurvivor(endpoints, named)
            ?? await FindOnlyDataAsync(found, cancellation).ConfigureAwait(false);
        var list = await ListMembersAsync(deployment, survivor, cancellation).ConfigureAwait(false);
        var node = nodes.First(one => one.Name == survivor.Name);
        var alone = node.Member ?? throw EtcdRepairErrors.EtcdSurvivorUnreadable(node);
        var size = await alone.RequireRoomAsync(cancellation).ConfigureAwait(false);
        List<EtcdNodeFound> others = [.. nodes.Where(one => one.Name != survivor.Name)];
        var members = await EtcdRepairFences
            .RequireAsync(deployment, fenced, others, list, endpoints, off, cancellation).ConfigureAwait(false);
        string[] unlisted = survivor.RaftIndex is not null && list is null ? [Unlisted] : [];
        string[] old = EtcdVersions.LeavesMembers([survivor.Version]) is { } risk ? [$"{survivor.Name}: {risk}."] : [];
        return new QuorumToRepair(alone, size, survivor.Revision ?? 0, others, [.. members])
        {
            Warnings = [.. unlisted, .. old],
        };
    }

    /// <summary>The cluster after the loss of a site or node that is still there. Changes nothing.</summary>
    /// <exception cref="DrException"><c>NoSurvivor</c>, <c>EtcdRoomMissing</c>.</exception>
    public static async Task<QuorumToRepair> AssumeAsync(
        DeploymentSession deployment, string lost, string run, CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        var isLost = deployment.Nodes.With(NodeRole.Etcd).ToLookup(node => AssumedLoss.IsLost(node.Definition, lost));
        var looking = isLost[false].Select(node => EtcdNodeFound.LookAsync(deployment, node, run, cancellation));
        List<EtcdNodeFound> left = [.. await Task.WhenAll(looking).ConfigureAwait(false)];
        var survivor = left.Find(one => one.Member is not null)
            ?? throw NoSurvivor(AssumedLoss.Describe(topology, lost), left);
        var size = await survivor.Member!.RequireRoomAsync(cancellation).ConfigureAwait(false);
        var fenced = isLost[true].Select(node => FencedMember.Of(topology, node.Definition, member: null));
        return new QuorumToRepair(survivor.Member, size, 0, [.. left.Where(one => one != survivor)], [.. fenced]);
    }

    /// <summary>Stops the other members that can be reached, and keeps them stopped.</summary>
    public IEnumerable<FenceUnit> FenceOthers(string run) =>
        Others.Where(one => one.Unit is not null).Select(one => OldMembers.Fence(one.Node, one.Unit!, run));

    /// <summary>Stops the survivor, so that its data can be copied.</summary>
    public FenceUnit FenceSurvivor(string run) => OldMembers.Fence(Survivor.Node, Survivor.Unit, run, CopyNeedsStop);

    private static EtcdEndpoint? ChooseSurvivor(EtcdEndpoint[] endpoints, string? survivor)
    {
        var voters = endpoints.Where(one => one.RaftIndex is not null && one.IsLearner is not true);
        var freshest = voters.MaxBy(one => one.RaftIndex);
        if (survivor is null)
        {
            return freshest;
        }

        var named = Array.Find(endpoints, one => string.Equals(one.Name, survivor, StringComparison.OrdinalIgnoreCase))
            ?? throw EtcdRepairErrors.EtcdSurvivorUnknown(survivor, endpoints.Select(one => one.Name));
        return freshest is not null && freshest.RaftIndex > (named.RaftIndex ?? 0)
            ? throw EtcdRepairErrors.EtcdSurvivorNotFreshest(named.Name, freshest)
            : named;
    }

    // A member that was started again without a quorum answers nobody. If no other node has data, it is the survivor.
    private static async Task<EtcdEndpoint> FindOnlyDataAsync(EtcdFound found, CancellationToken cancellation)
    {
        var members = found.Nodes.Select(one => one.Member).OfType<MemberToRejoin>().ToList();
        var sizes = await Task.WhenAll(members.Select(member => member.ReadSizeAsync(cancellation)))
            .ConfigureAwait(false);
        return members.Where((_, index) => sizes[index] > 0).ToList() is [var only]
            ? found.Endpoints.First(one => one.Name == only.Node.Name)
            : throw EtcdRepairErrors.EtcdSurvivorUnclear(found.Endpoints);
    }

    private static async Task<EtcdMemberList?> ListMembersAsync(
        DeploymentSession deployment, EtcdEndpoint survivor, CancellationToken cancellation)
    {
        if (survivor.RaftIndex is null)
        {
            return null;
        }

        var listing = () => deployment.Etcd.Membership.ListAsync(survivor.Name, cancellation);
        return (await DrException.TryAsync(listing).ConfigureAwait(false)).Value;
    }

    /// <error>No usable etcd member would be left after the loss of the site.</error>
    private static DrException NoSurvivor(string lost, List<EtcdNodeFound> left) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Planning for the loss of {lost}",
        left.Count == 0
            ? "no other site has a member of etcd"
            : string.Join("; ", left.Select(one => $"{one.Name}: {one.Obstacle}")),
        "Without a member of etcd at another site, etcd has to be bootstrapped again from a snapshot.");
}
