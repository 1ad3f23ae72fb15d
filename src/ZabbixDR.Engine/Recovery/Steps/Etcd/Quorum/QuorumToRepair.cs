using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Blocks;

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
    IReadOnlyList<EtcdHost> Others,
    IReadOnlyList<FencedMember> Fenced)
{
    /// <summary>Until when a repair can be rolled back, for its question.</summary>
    public const string Rollback = "until etcd starts as a single-member cluster";

    private const string CopyNeedsStop =
        "Without a quorum it cannot serve clients. It must stay stopped while its data is copied.";
    private const string Unlisted =
        "etcd cannot list its members now, because password authentication needs a quorum. "
        + "Make sure that it had no members other than the topology's nodes: those would form the old cluster.";

    /// <summary>What the user must know about the survivor.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>What can wait until after the repair.</summary>
    public IReadOnlyList<string> ToDo { get; init; } = [];

    /// <summary>The survivor's node.</summary>
    public string Name => Survivor.Node.Name;

    /// <summary>How long a member may take to start or to catch up.</summary>
    public TimeSpan Limit => OldMembers.Limit(Size);

    /// <summary>The other members that can come back.</summary>
    public List<MemberToRejoin> Returning => [.. Others.Select(one => one.Member).OfType<MemberToRejoin>()];

    /// <summary>Chooses the survivor, and refuses a repair that cannot succeed.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdStateUnknown</c>, and those of <see cref="EtcdRepairErrors"/>.
    /// </exception>
    public static QuorumToRepair Of(DeploymentState state, QuorumFacts facts, QuorumRequest request)
    {
        var alone = ChooseSurvivor(state, facts, request.Survivor);
        var survivor = state.EtcdEndpoints().First(member => member.Name == alone.Node.Name);
        List<EtcdHost> others = [.. facts.Hosts.Where(host => host.Name != survivor.Name)];
        var fenced = EtcdRepairFences.Require(state, facts, others, request.Fenced);
        var risk = EtcdVersions.LeavesMembers([survivor.Version]);
        return new QuorumToRepair(alone, facts.Size, survivor.Revision ?? 0, others, fenced)
        {
            Warnings = survivor.RaftIndex is not null && facts.Members is null ? [Unlisted] : [],
            ToDo = risk is null ? [] : [$"{risk}. {EtcdVersions.UpgradeEtcd}"],
        };
    }

    /// <exception cref="DrException">As <see cref="Of"/>.</exception>
    public static MemberToRejoin ChooseSurvivor(DeploymentState state, QuorumFacts facts, string? named)
    {
        // A member that was started again without a quorum answers nobody. If no other has data, it is the survivor.
        var name = ChooseByRaftIndex(state, named)?.Name ?? (facts.HostsWithData is [var only]
            ? only
            : throw EtcdRepairErrors.EtcdSurvivorUnclear(state.EtcdEndpoints()));
        var host = facts.Hosts.First(one => one.Name == name);
        return host.Member ?? throw EtcdRepairErrors.EtcdSurvivorUnreadable(host);
    }

    /// <summary>The named member, or the voter with the newest log; null if none is named or shows its log.</summary>
    /// <exception cref="DrException">As <see cref="Of"/>.</exception>
    public static EtcdEndpoint? ChooseByRaftIndex(DeploymentState state, string? survivor)
    {
        EtcdAccess.RequireKnown(state);
        var endpoints = state.EtcdEndpoints();
        if (Array.Find(endpoints, one => one.HasLeader is true) is { } led)
        {
            throw EtcdRepairErrors.EtcdHasLeader(led);
        }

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

    /// <summary>The cluster after the loss of a site or node that is still there. Changes nothing.</summary>
    /// <exception cref="DrException"><c>NoSurvivor</c>, <c>EtcdRoomMissing</c>.</exception>
    public static async Task<QuorumToRepair> AssumeAsync(
        DeploymentSession deployment, string lost, string run, CancellationToken cancellation)
    {
        var reading = deployment.Nodes.With(NodeRole.Etcd).Where(node => !AssumedLoss.IsLost(node.Definition, lost))
            .Select(node => EtcdHost.ReadAsync(deployment, node, run, cancellation));
        var repair = Assume(deployment.Topology, lost, [.. await Task.WhenAll(reading).ConfigureAwait(false)]);
        return repair with { Size = await repair.Survivor.RequireRoomAsync(cancellation).ConfigureAwait(false) };
    }

    /// <summary>Chooses the survivor among the hosts that would be left. Its size is not known yet.</summary>
    /// <exception cref="DrException"><c>NoSurvivor</c>.</exception>
    public static QuorumToRepair Assume(DrTopology topology, string lost, List<EtcdHost> left)
    {
        var survivor = left.Find(one => one.Member is not null)
            ?? throw NoSurvivor(AssumedLoss.Describe(topology, lost), left);
        var fenced = topology.NodesWith(NodeRole.Etcd).Where(node => AssumedLoss.IsLost(node, lost))
            .Select(node => FencedMember.Of(topology, node, member: null));
        return new QuorumToRepair(survivor.Member!, 0, 0, [.. left.Where(one => one != survivor)], [.. fenced]);
    }

    /// <summary>Stops the other members that can be reached, and keeps them stopped.</summary>
    public IEnumerable<FenceUnit> FenceOthers(string run) =>
        Others.Where(one => one.Unit is not null).Select(one => OldMembers.Fence(one.Node, one.Unit!, run));

    /// <summary>
    /// Stops the survivor, copies its data, and starts it as a new cluster of one member: the point of no return.
    /// </summary>
    public IEnumerable<DrPlanStep?> KeepSurvivor(string run) =>
    [
        OldMembers.Fence(Survivor.Node, Survivor.Unit, run, CopyNeedsStop),
        CopyMember.Plan(Survivor, Size),
        CopyMember.PlanWal(Survivor),
        ForceNewCluster.Plan(Survivor, Limit) with { PointOfNoReturn = true },
        RemoveDropIn.Unflag(Survivor, Limit),
        WaitForEtcdVoters.Plan("etcd-alone", [Name], Revision, Limit),
    ];

    /// <error>No usable etcd member would be left after the loss of the site.</error>
    private static DrException NoSurvivor(string lost, List<EtcdHost> left) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Planning for the loss of {lost}",
        left.Count == 0
            ? "no other site has a member of etcd"
            : string.Join("; ", left.Select(one => $"{one.Name}: {one.Obstacle}")),
        "Without a member of etcd at another site, etcd has to be bootstrapped again from a snapshot.");
}
