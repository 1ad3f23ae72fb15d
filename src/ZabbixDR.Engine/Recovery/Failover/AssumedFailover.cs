using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Plans the failover for the loss of a site that is still there. The plan has the steps of the real one, with the
/// settings that the other sites have now. It cannot run: Invoke-DrPlan finds that the site is not lost.
/// </summary>
public static class AssumedFailover
{
    /// <summary>Makes the plan, and tries its prerequisites. Changes nothing.</summary>
    /// <param name="lost">The site or node that is assumed to be lost.</param>
    /// <exception cref="DrException">
    /// <c>SiteHasNoServer</c>, <c>SurvivorUnfit</c>, and those of <see cref="QuorumToRepair"/>: the failover would not
    /// be possible, not even with -Force.
    /// </exception>
    public static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, DeploymentState state, string lost, CancellationToken cancellation)
    {
        var run = RunIdentity.NewId(Clock.Now);
        var (_, candidate) = RequireCandidate(state, lost);
        var repair = state.Etcd.KeepsQuorum(node => IsLeft(state, node, lost)) is true
            ? null
            : await QuorumToRepair.AssumeAsync(deployment, lost, run, cancellation).ConfigureAwait(false);
        var request = new FailoverRequest(candidate.Next.Node.Site, [lost], candidate.NeedsForce);
        var plan = Draft(deployment, state, repair, lost, run).ToPlan(deployment, run, request);
        await PlanPrerequisites.TryAsync(deployment, plan, null, cancellation).ConfigureAwait(false);

        var survives = (string node) => IsLeft(state, node, lost) && state.Answers(node);
        await FencedMember.RehearseAsync(deployment, survives, cancellation).ConfigureAwait(false);
        return plan;
    }

    /// <summary>Lists the steps. The repair is null if etcd would keep its quorum.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, QuorumToRepair? repair, string lost, string run)
    {
        var (left, candidate) = RequireCandidate(state, lost);
        var to = candidate.Next.Node.Site;
        var voter = repair?.Name ?? state.Etcd.Healthy.First(node => IsLeft(state, node, lost));
        var off = deployment.Nodes.All.Where(node => !IsLeft(state, node.Name, lost)).ToList();
        var servers = SurvivingServer.Of(deployment, state, left, candidate.Next);
        var failover = new SiteFailover(to, servers, voter, repair is null ? [] : [lost], off, true, repair)
            .With(state, candidate, left);
        var steps = FailoverPlan.Steps(deployment, run, failover with { IsForced = candidate.NeedsForce });
        var assumed = $"{AssumedLoss.Describe(state.Topology, lost)} is lost, and you keep its hosts off";
        return new PlanDraft($"Fail over to site {to}", [.. steps])
        {
            Loses = candidate.Loss.Text,
            Observed = [new("assumed", assumed)],
        };
    }

    private static (List<ServerReading> Left, FailoverCandidate Next) RequireCandidate(
        DeploymentState state, string lost)
    {
        state.RequireOneEtcdCluster($"Planning for the loss of {AssumedLoss.Describe(state.Topology, lost)}");
        var keepsPrimary = state.Primary is { } primary && IsLeft(state, primary.Name, lost);
        state.Drift.Require(new(keepsPrimary ? Agreement.Leader : Agreement.Successors));
        var others = state.Servers.Where(server => IsLeft(state, server.Name, lost)).ToList();
        var left = others.FindAll(server => state.Answers(server.Name));
        if (FailoverCandidate.Among(state, left) is not { } candidate)
        {
            var sites = string.Join(", ", state.Topology.Sites.Select(site => site.Name).Where(site => site != lost));
            throw FailoverErrors.SiteHasNoServer(sites, others.Select(one => state.Node(one.Name).Reason ?? one.Name));
        }

        return (left, FailoverPlan.RequirePromotable(candidate.Next.Node.Site, candidate, force: true));
    }

    private static bool IsLeft(DeploymentState state, string node, string lost) =>
        !AssumedLoss.IsLost(state.Node(node).Node, lost);
}
