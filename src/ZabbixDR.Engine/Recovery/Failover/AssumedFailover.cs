using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Plans the failover for the loss of a site that is still there. The plan has the steps of the real one, with the
/// settings that the other sites have now. It cannot run: Invoke-DrPlan finds that the site is not lost.
/// </summary>
public static class AssumedFailover
{
    /// <summary>Makes the plan, and tries its prerequisites. Changes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="state">Its state.</param>
    /// <param name="lost">The site or node that is assumed to be lost.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>SiteHasNoServer</c>, <c>SurvivorUnfit</c>, and those of <see cref="QuorumToRepair"/>: the failover would not
    /// be possible, not even with -Force.
    /// </exception>
    public static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, DeploymentState state, string lost, CancellationToken cancellation)
    {
        var run = RunIdentity.NewId(Clock.Now);
        var left = state.Servers.Where(server => IsLeft(server.Name) && state.Answers(server.Name)).ToList();
        if (FailoverCandidate.Among(state, left) is not { } candidate)
        {
            var sites = string.Join(", ", state.Topology.Sites.Select(site => site.Name).Where(site => site != lost));
            var others = state.Servers.Where(server => IsLeft(server.Name)).Select(server => state.Node(server.Name));
            throw FailoverErrors.SiteHasNoServer(sites, others.Select(node => node.Reason ?? node.Name));
        }

        var to = candidate.Next.Node.Site;
        FailoverPlan.RequirePromotable(to, candidate, force: true);
        var repair = state.Etcd.KeepsQuorum(IsLeft) is true
            ? null
            : await QuorumToRepair.AssumeAsync(deployment, lost, run, cancellation).ConfigureAwait(false);
        var voter = repair?.Name ?? state.Etcd.Healthy.First(IsLeft);
        var off = deployment.Nodes.All.Where(node => !IsLeft(node.Name)).ToList();
        var servers = SurvivingServer.Of(deployment, state, left, candidate.Next);
        var found = new FailoverFound(to, servers, voter, repair is null ? [] : [lost], off, AreOthersOff: true, repair)
            .With(state, candidate, left);
        var steps = FailoverPlan.Steps(deployment, run, found with { IsForced = candidate.NeedsForce });
        var request = new FailoverRequest(to, [lost], candidate.NeedsForce);
        var assumed = $"{AssumedLoss.Describe(state.Topology, lost)} is lost, and you keep its hosts off";
        var plan = NewPlan.Of(deployment, run, request, $"Fail over to site {to}", [.. steps]) with
        {
            Loses = candidate.Loss.Text,
            Observed = [new("assumed", assumed)],
        };
        await PlanPrerequisites.TryAsync(deployment, plan, null, cancellation).ConfigureAwait(false);
        return plan;

        bool IsLeft(string node) => !AssumedLoss.IsLost(state.Node(node).Node, lost);
    }
}
