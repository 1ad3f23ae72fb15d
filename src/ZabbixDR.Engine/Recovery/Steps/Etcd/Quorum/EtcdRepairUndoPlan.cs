using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Fences;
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
        // All fences that were started: the run's last command may still arrive after this look.
        var fences = undone.Plan.Steps.OfType<FenceUnit>().Where(step => undone.Last(step) is not null);
        var nodes = fences.Select(step => (Node: deployment.Nodes.Get(step.Node!), step.Unit)).ToList();
        var observed = await Task.WhenAll(nodes.Select(one => ObserveAsync(one.Node, one.Unit))).ConfigureAwait(false);
        DrPlanStep[] steps = [.. nodes.Select(one => UnfenceUnit.Plan(one.Node, one.Unit, Unchanged))];
        var id = undone.Plan.Id;
        return NewPlan.Of(deployment, run, new UndoRequest(id), $"Undo run {id} ({undone.Plan.Title})", steps) with
        {
            Undoes = id,
            Observed = observed,
        };

        async Task<DrObservation> ObserveAsync(INode node, string unit)
        {
            var fence = await UnitFence.LookAsync(node, unit, cancellation).ConfigureAwait(false);
            var report = await UnitReport.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
            return new($"{node.Name} etcd", report.ActiveState + (fence.IsThere ? ", fenced" : ""));
        }
    }
}
