using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Plans the failover for the loss of a site that is still there. The plan has the steps of the real one, with the
/// settings that the other sites have now. It cannot run: Invoke-DrPlan finds that the site is not lost.
/// </summary>
public static class AssumedFailover
{
    /// <summary>Reads the state of the other sites, and makes the plan. Changes nothing.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="lost">The site that is assumed to be lost.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <exception cref="DrException">
    /// <c>SiteHasNoServer</c>, and those of <see cref="SiteLossPlan"/>: the failover would not be possible.
    /// </exception>
    public static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, string lost, CancellationToken cancellation)
    {
        var run = RunIdentity.NewId(DateTimeOffset.UtcNow);
        var (topology, nodes) = (deployment.Topology, deployment.Nodes.All);
        var servers = await SurvivingServer.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var others = servers.Where(server => server.Node.Definition.Site != lost).ToList();
        var left = others.Where(server => server.Answers).OrderByDescending(server => server.Position).ToList();
        if (left.Count == 0)
        {
            var sites = string.Join(", ", topology.Sites.Select(site => site.Name).Where(site => site != lost));
            throw FailoverErrors.SiteHasNoServer(
                sites, others.Select(server => $"{server.Node.Name} {server.State.Evidence}"));
        }

        var repair = SiteLossPlan.TakesQuorum(topology, lost)
            ? await SiteLossPlan.RepairAsync(deployment, lost, run, survivorOnly: true, cancellation)
                .ConfigureAwait(false)
            : null;
        var voter = repair?.Step<ForceNewCluster>().Node
            ?? topology.NodesWith(NodeRole.Etcd).First(node => node.Site != lost).Name;
        var off = nodes.Where(node => node.Definition.Site == lost).ToList();
        var to = left[0].Node.Definition.Site;
        var found = new FailoverFound(to, left, voter, repair is null ? [] : [lost], off, AreOthersOff: true, repair);
        var steps = FailoverPlan.Steps(deployment, run, found);
        var request = new FailoverRequest(to, [lost], Force: false);
        var plan = NewPlan.Of(deployment, run, request, $"Fail over to site {to}", [.. steps]) with
        {
            Observed = [new("assumed", $"site {lost} is lost, and you keep its hosts off")],
        };
        await PlanPrerequisites.TryAsync(deployment, plan, null, cancellation).ConfigureAwait(false);
        return plan;
    }
}
