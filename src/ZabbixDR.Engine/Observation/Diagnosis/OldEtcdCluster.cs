using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>
/// The members that a repair has left out have formed their old cluster, and the repair's survivor does not answer.
/// They still list it, so to etcd this is a cluster that has lost one member. Only the repair's journal shows more.
/// </summary>
/// <param name="Run">The run that has repaired the quorum.</param>
/// <param name="Survivor">The node of the member that it has kept.</param>
internal sealed record OldEtcdCluster(string Run, string Survivor)
{
    /// <summary>Reads the journals if etcd has a quorum without some hosts. Null if it is not the old one.</summary>
    public static async Task<OldEtcdCluster?> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Etcd.HasQuorum is not true || state.Readings.Etcd.All(member => state.Answers(member.Name)))
        {
            return null;
        }

        // The old members were off during the repair, and have no journal of it. They have that of their return,
        // which another management host may have run.
        var (here, _) = await KnownRuns.ReadAsync(deployment, cancellation, []).ConfigureAwait(false);
        if (Find(state, here) is null)
        {
            return null;
        }

        var nodes = state.Etcd.Healthy.Where(node => state.Node(node).State == NodeState.Reachable);
        var (runs, _) = await KnownRuns.ReadAsync(deployment, cancellation, nodes.Select(deployment.Nodes.Get))
            .ConfigureAwait(false);
        return Find(state, runs);
    }

    /// <summary>Finds it if the last change of etcd's members has left out all that have the quorum now.</summary>
    public static OldEtcdCluster? Find(DeploymentState state, IEnumerable<RunHistory> runs)
    {
        var changes = runs.Where(run => Changes(run).Any()).ToList();
        var last = changes.Find(run => !changes.Exists(other => other != run && RunSuccession.IsAfter(other, run)));
        var survivor = last is null
            ? null
            : Changes(last).FirstOrDefault(step => ((IChangesEtcdMembers)step).DropsOthers())?.Node;
        return survivor is not null && state.Etcd.Healthy is [_, ..] healthy && !healthy.Except(last!.LeftOut).Any()
            ? new(last.Plan.Id, survivor)
            : null;
    }

    private static IEnumerable<DrPlanStep> Changes(RunHistory run) =>
        run.Plan.Steps.Where(step => step is IChangesEtcdMembers && run.HasBegun(step));
}
