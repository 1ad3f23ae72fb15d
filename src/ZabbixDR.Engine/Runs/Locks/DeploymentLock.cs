using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>The deployment's lock, from outside the run that holds it.</summary>
public static class DeploymentLock
{
    /// <summary>Reads the lock of a node.</summary>
    /// <exception cref="DrException"><c>LockUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public static Task<DrLock> ReadAsync(INode node, CancellationToken cancellation) =>
        NodeLock.ReadAsync(node, cancellation);

    /// <summary>Removes the lock from a node, whoever holds it. The run that held it is given up.</summary>
    /// <param name="reason">The reason, which is written to the run's journal and to the node's.</param>
    /// <param name="messages">Receives a warning if the run's journal cannot be written.</param>
    /// <returns>The lock that was removed; null if there was none.</returns>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<DrLock?> BreakAsync(
        DeploymentSession deployment,
        INode node,
        ChangePermit permit,
        string reason,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var held = await NodeLock.ReadAsync(node, cancellation).ConfigureAwait(false);
        if (held.Run is null)
        {
            return null;
        }

        var (runs, _) = await KnownRuns.ReadAsync(deployment, cancellation, [node], KnownRuns.Named(held.Run))
            .ConfigureAwait(false);
        var abandoned = new AbandonRun(deployment, held.Run, new RunLeftovers { Runs = runs, Locks = [held] });
        await abandoned.RunAsync(permit, reason, stopsWork: false, messages, cancellation).ConfigureAwait(false);
        return held;
    }
}
