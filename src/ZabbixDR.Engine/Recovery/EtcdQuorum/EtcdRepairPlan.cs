using System.Globalization;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>
/// Plans the repair of an etcd cluster that has lost its majority. <see cref="Steps"/> has the procedure, in order. If
/// an earlier repair has restored a quorum, <see cref="EtcdReturnPlan"/> brings back the missing members.
/// </summary>
public static class EtcdRepairPlan
{
    private const string CopyNeedsStop =
        "Without a quorum it serves nobody. It must stay stopped while its data is copied.";
    private const string Unlisted =
        "etcd does not show its list of members now, since a login by password needs a quorum. "
        + "Make sure that it had no members other than the topology's nodes: they would be the old cluster.";

    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a repair that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="request">The user's request.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>The plan, and the warnings for the user.</returns>
    /// <exception cref="DrException">
    /// <c>EtcdStateUnknown</c>, <c>EtcdHasQuorum</c>, <c>EtcdHasLeader</c>, <c>EtcdSurvivorUnclear</c>,
    /// <c>EtcdSurvivorUnknown</c>, <c>EtcdSurvivorNotFreshest</c>, <c>EtcdSurvivorHasNoData</c>,
    /// <c>EtcdRoomMissing</c>, <c>EtcdMemberNotFenced</c>, <c>EtcdMemberAnswers</c>, <c>FencedUnknown</c>,
    /// <c>EtcdConfigUnsupported</c>, and the errors of a node that refuses our login.
    /// </exception>
    public static Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment, EtcdRepairRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment, EtcdRepairRequest request, string run, CancellationToken cancellation)
    {
        var found = await EtcdFound.ReadAsync(deployment, run, cancellation).ConfigureAwait(false);
        return found.HasQuorum
            ? await EtcdReturnPlan.MakeAsync(deployment, request, run, found, cancellation).ConfigureAwait(false)
            : await PlanRepairAsync(deployment, request, run, found, [], cancellation).ConfigureAwait(false);
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="run">The run.</param>
    /// <param name="alone">The survivor, which becomes the only member at first.</param>
    /// <param name="size">The size of its data, in bytes.</param>
    /// <param name="revision">Its revision; 0 if it is not known.</param>
    /// <param name="others">The other nodes of the topology.</param>
    /// <param name="off">The members that the operator has fenced.</param>
    /// <param name="returning">The members that come back.</param>
    internal static IReadOnlyList<DrPlanStep> Steps(
        DeploymentSession deployment,
        string run,
        MemberToRejoin alone,
        long size,
        long revision,
        IReadOnlyCollection<EtcdNodeFound> others,
        IReadOnlyCollection<FencedMember> off,
        List<MemberToRejoin> returning)
    {
        var (survivor, limit) = (alone.Node.Name, EtcdReturnPlan.Limit(size));
        var reached = others.Where(one => one.Unit is not null);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Stop the other members, and keep them stopped.
            .. reached.Select(one => EtcdReturnPlan.Fence(one.Node, one.Unit!, run)),
            off.Count == 0 ? null : VerifyMembersFenced.Plan(off),

            // 2. Stop the survivor, and copy its data.
            EtcdReturnPlan.Fence(alone.Node, alone.Unit, run, CopyNeedsStop),
            CopyMember.Plan(alone, size),
            CopyMember.PlanWal(alone),

            // 3. Start the survivor as a new cluster of one member, with its data. From here on, there is no undo.
            ForceNewCluster.Plan(alone, limit) with { PointOfNoReturn = true },
            RemoveDropIn.Unflag(alone, limit),
            WaitForEtcdVoters.Plan("etcd-alone", [survivor], revision, limit),

            // 4. Bring the other members back, one after the other.
            .. EtcdReturnPlan.Rejoin([survivor], alone.InitialCluster, returning, revision, limit),

            // 5. Wait until PostgreSQL has a primary again.
            WaitForPatroniLeader.Plan(deployment, survivor, run),
        ];
        return [.. steps.OfType<DrPlanStep>()];
    }

    /// <summary>Plans the repair of a cluster without a quorum.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="request">The user's request.</param>
    /// <param name="run">The run.</param>
    /// <param name="found">The state of etcd.</param>
    /// <param name="off">Nodes that are known to be off.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    internal static async Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> PlanRepairAsync(
        DeploymentSession deployment,
        EtcdRepairRequest request,
        string run,
        EtcdFound found,
        IReadOnlyCollection<INode> off,
        CancellationToken cancellation)
    {
        var (nodes, endpoints) = found;
        FreshState.RequireKnown(endpoints);
        if (Array.Find(endpoints, one => one.HasLeader is true) is { } led)
        {
            throw EtcdRepairErrors.EtcdHasLeader(led);
        }

        var survivor = ChooseSurvivor(endpoints, request.Survivor)
            ?? await FindOnlyDataAsync(found, cancellation).ConfigureAwait(false);
        var list = await ListMembersAsync(deployment, survivor, cancellation).ConfigureAwait(false);
        var node = nodes.First(one => one.Name == survivor.Name);
        var alone = node.Member ?? throw EtcdRepairErrors.EtcdSurvivorUnreadable(node);
        var size = await alone.RequireRoomAsync(cancellation).ConfigureAwait(false);
        List<EtcdNodeFound> others = [.. nodes.Where(one => one.Name != survivor.Name)];
        var fenced = await EtcdRepairFences
            .RequireAsync(deployment, request.Fenced, others, list, endpoints, off, cancellation)
            .ConfigureAwait(false);
        var sync = await DescribeSyncAsync(deployment, survivor.Name, cancellation).ConfigureAwait(false);
        var returning = request.SurvivorOnly
            ? []
            : others.Select(one => one.Member).OfType<MemberToRejoin>().ToList();
        var steps = Steps(deployment, run, alone, size, survivor.Revision ?? 0, others, fenced, returning);
        var title = $"Make {survivor.Name} etcd's only member";
        title += returning.Count == 0 ? "" : $", and bring {EtcdReturnPlan.Names(returning)} back";
        var plan = NewPlan.Of(deployment, run, request, title, steps) with
        {
            Observed =
            [
                .. endpoints.Select(one => new DrObservation(one.Name, Describe(one))),
                new("survivor", $"{survivor.Name}, {alone.Config.DataDirectory}, {ByteSize.ToText(size)}"),
                .. sync is null ? Array.Empty<DrObservation>() : [new("Patroni's sync", sync)],
                .. fenced.Select(one => new DrObservation(one.Name, "fenced by the operator; no node reaches it")),
                .. others.Where(one => one.Answers && one.Obstacle is not null)
                    .Select(one => new DrObservation($"{one.Name} etcd", one.Obstacle!)),
            ],
        };
        string[] unlisted = survivor.RaftIndex is not null && list is null ? [Unlisted] : [];
        string[] old = EtcdVersions.LeavesMembers([survivor.Version]) is { } risk ? [$"{survivor.Name}: {risk}."] : [];
        var left = others.Where(one => one.Member is null || request.SurvivorOnly);
        return (plan, [.. unlisted, .. old, .. EtcdReturnPlan.Warnings(found, returning, left)]);
    }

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

    // A login by password needs a quorum. Without one, only a certificate with CN=root can read, or everybody if
    // authentication is off.
    private static async Task<string?> DescribeSyncAsync(
        DeploymentSession deployment, string survivor, CancellationToken cancellation)
    {
        if (deployment.Topology.Patroni is null)
        {
            return null;
        }

        try
        {
            var key = $"{DcsKeys.Folder(deployment.Patroni.Settings)}/sync";
            return await deployment.Etcd.ReadAsItIsAsync(survivor, key, cancellation).ConfigureAwait(false) ?? "none";
        }
        catch (DrException failure)
        {
            return $"unknown before etcd answers: {failure.Message}";
        }
    }

    private static string Describe(EtcdEndpoint endpoint)
    {
        var index = endpoint.RaftIndex?.ToString(CultureInfo.InvariantCulture) ?? "unknown";
        var revision = endpoint.Revision?.ToString(CultureInfo.InvariantCulture) ?? "unknown";
        return $"{endpoint.State}, raft index {index}, revision {revision}";
    }
}
