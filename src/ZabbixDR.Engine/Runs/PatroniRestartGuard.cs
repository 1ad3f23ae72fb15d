using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// Decides whether a resumed run may start a dead Patroni. One that finds no leader promotes its server, even beside a
/// primary whose own Patroni is dead or frozen. One that finds another leader rewinds the recovered data.
/// </summary>
internal sealed class PatroniRestartGuard(DeploymentSession deployment, RunNodes nodes, RunHistory history)
{
    /// <summary>The node that the run makes the primary; null if it starts only standbys.</summary>
    public string? Primary => history.Plan.Steps.OfType<NodeStep>().LastOrDefault(step => step.MakesPrimary())?.Node;

    /// <summary>Why it must stay stopped; null if it may start.</summary>
    /// <exception cref="DrException">The state of a server is not known, or a check of the plan fails.</exception>
    public async Task<string?> FindObstacleAsync(string node, string unit, CancellationToken cancellation)
    {
        var steps = history.Plan.Steps.OfType<RunStep>().ToList();
        var leftOut = history.LeftOut.Where(name => !nodes.IsReached(name)).Append(node);
        var others = deployment.Nodes.With(NodeRole.Postgres).ExceptBy(leftOut, other => other.Name).ToList();
        if (node != Primary)
        {
            var patronis = await Task.WhenAll(others.Select(
                other => DrException.TryAsync(() => deployment.Patroni.GetStatusAsync(other, cancellation))))
                .ConfigureAwait(false);
            return patronis.Any(one => one.Value is { IsRunningPrimary: true })
                ? null
                : "no other Patroni runs a primary, so this standby could be promoted";
        }

        if (steps.FindLast(step => step.GuardsPrimary() && history.IsDone(step)) is { } guard
            && await guard.In(deployment, nodes).LookAsync(cancellation).ConfigureAwait(false) is (false, var detail))
        {
            return detail;
        }

        var obstacles = await Task.WhenAll(others.Select(ExamineAsync)).ConfigureAwait(false);
        return Array.Find(obstacles, obstacle => obstacle is not null);

        async Task<string?> ExamineAsync(INode other)
        {
            var state = await ServerState.ReadAsync(deployment.Postgres, other, cancellation).ConfigureAwait(false);
            if (state.Status is not null)
            {
                return state.IsWritable ? $"{other.Name} accepts writes" : null;
            }

            var fence = await ServiceBlock.LookAsync(other, unit, cancellation).ConfigureAwait(false);
            return state.IsStopped && fence.IsThere
                ? null
                : $"{other.Name} {state.Evidence}, and may have been the primary meanwhile";
        }
    }
}
