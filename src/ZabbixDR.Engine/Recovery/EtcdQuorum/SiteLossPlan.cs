using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>
/// Plans for the loss of a site that is still there, to be read beforehand. They have the steps of the repair, with the
/// settings that the members have now.
/// </summary>
internal static class SiteLossPlan
{
    /// <summary>Whether etcd loses its quorum together with a site.</summary>
    public static bool TakesQuorum(DrTopology topology, string site)
    {
        var members = topology.NodesWith(NodeRole.Etcd).ToList();
        return members.Count(member => member.Site != site) <= members.Count / 2;
    }

    /// <summary>Plans the repair of the quorum by the members of the other sites.</summary>
    /// <exception cref="DrException">No member of another site can be the survivor now.</exception>
    public static async Task<DrPlan> RepairAsync(
        DeploymentSession deployment, string site, CancellationToken cancellation)
    {
        var run = RunIdentity.NewId(Clock.Now);
        var repair = await QuorumToRepair.AssumeAsync(deployment, site, run, cancellation).ConfigureAwait(false);
        var request = new EtcdRepairRequest(repair.Name, [site], SurvivorOnly: false);
        return Draft(deployment, repair, site, run).ToPlan(deployment, run, request);
    }

    internal static PlanDraft Draft(DeploymentSession deployment, QuorumToRepair repair, string site, string run)
    {
        var steps = EtcdRepairPlan.Steps(deployment, run, repair, repair.Returning);
        var lost = AssumedLoss.Describe(deployment.Topology, site);
        return new PlanDraft($"Make {repair.Name} etcd's only member", steps)
        {
            Observed =
            [
                new("assumed", $"{lost} is lost, and you keep its hosts off"),
                new("survivor", $"{repair.Name}, {repair.Survivor.Config.DataDirectory}"),
            ],
        };
    }
}
