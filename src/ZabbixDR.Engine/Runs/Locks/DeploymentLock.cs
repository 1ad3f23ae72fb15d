using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>The deployment's lock, from outside the run that holds it.</summary>
public static class DeploymentLock
{
    /// <summary>Reads the lock of a node.</summary>
    /// <exception cref="DrException"><c>LockUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public static Task<DrLock> ReadAsync(INode node, CancellationToken cancellation) =>
        NodeLock.ReadAsync(node, cancellation);

    /// <summary>
    /// Whether a run holds the lock on any node that answers. A run that died while it released the lock still holds it
    /// on some nodes.
    /// </summary>
    internal static async Task<bool> IsHeldByAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var nodes = deployment.Nodes.All;
        var locks = nodes.ForEachAsync(NodeLock.ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in locks.ConfigureAwait(false))
        {
            if (outcome.Value?.Run == run)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Removes the lock from a node, whoever holds it. The run that held it is given up.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="node">The node.</param>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="reason">The reason, which is written to the node's system journal.</param>
    /// <param name="cancellation">Cancels the operation.</param>
    /// <returns>The lock that was removed; null if there was none.</returns>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<DrLock?> BreakAsync(
        DeploymentSession deployment, INode node, ChangePermit permit, string reason, CancellationToken cancellation)
    {
        var held = await NodeLock.ReadAsync(node, cancellation).ConfigureAwait(false);
        if (held.Run is null)
        {
            return null;
        }

        var changing = await deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
        var note = $"the lock of run {held.Run} ({held.Owner}) was removed by {RunIdentity.Operator}: {reason}";
        var log = new ChangingCommand("logger", "-t", "zabbixdr", "--", note) { User = "root" };
        await changing.RunAsync(log, cancellation).ConfigureAwait(false);
        await NodeLock.ReleaseAsync(changing, held.Run, cancellation).ConfigureAwait(false);
        return held;
    }
}
