using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>
/// Plans the undo of a repair of etcd's quorum. Until the survivor starts as a new cluster, the run changes no data. So
/// the undo only starts etcd again on all nodes.
/// </summary>
internal static class EtcdRepairUndoPlan
{
    private const string Unchanged = "Its data is unchanged: the run has not reached the point of no return.";

    public static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment, RunHistory undone, string run, CancellationToken cancellation)
    {
        var facts = await Task.WhenAll(Fences(undone).Select(ObserveAsync)).ConfigureAwait(false);
        return Draft(deployment, facts, undone).ToUndoPlan(deployment, run, undone.Plan);

        async Task<DrObservation> ObserveAsync(FenceUnit step)
        {
            var node = deployment.Nodes.Get(step.Node!);
            var fence = await ServiceBlock.LookAsync(node, step.Unit, cancellation).ConfigureAwait(false);
            var report = await UnitReport.ReadAsync(node, step.Unit, cancellation).ConfigureAwait(false);
            return new($"{node.Name} etcd", report.ActiveState + (fence.IsThere ? ", fenced" : ""));
        }
    }

    /// <summary>Lists the steps. The facts, the states of the units, are only shown.</summary>
    internal static PlanDraft Draft(DeploymentSession deployment, IReadOnlyList<DrObservation> facts, RunHistory undone)
    {
        var steps = Fences(undone)
            .Select(fence => UnfenceUnit.Plan(deployment.Nodes.Get(fence.Node!), fence.Unit, Unchanged));
        return PlanDraft.Undoing(undone.Plan, [.. steps]) with { Observed = facts };
    }

    // The run's last command may arrive after the units were read. So each fence that was started counts.
    private static IEnumerable<FenceUnit> Fences(RunHistory undone) =>
        undone.Plan.Steps.OfType<FenceUnit>().Where(step => undone.Last(step) is not null);
}
