using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// A change through a member's Patroni. Until it is disposed, it holds a shared lock on each node concerned, so that no
/// run of a runbook can begin.
/// </summary>
internal sealed class PatroniWork : IAsyncDisposable
{
    private readonly List<SharedHold> _holds = [];

    private PatroniWork(PatroniChanges changes) => Changes = changes;

    /// <summary>The changes that the member's Patroni can make.</summary>
    public PatroniChanges Changes { get; }

    /// <summary>Takes the locks.</summary>
    /// <param name="nodes">The nodes concerned. The change goes through the first one's Patroni.</param>
    /// <param name="limit">The longest time that the change takes.</param>
    /// <exception cref="DrException">
    /// <c>RunHoldsNode</c>, those of <see cref="NodeIdentity"/>, of Patroni and of <see cref="INode"/>.
    /// </exception>
    public static async Task<PatroniWork> BeginAsync(
        DeploymentSession deployment,
        IReadOnlyList<INode> nodes,
        ChangePermit permit,
        TimeSpan limit,
        CancellationToken cancellation)
    {
        var changes = await deployment.Patroni.ChangingAsync(nodes[0], permit, cancellation).ConfigureAwait(false);
        var work = new PatroniWork(changes);
        try
        {
            foreach (var node in nodes)
            {
                var changing = await deployment.Nodes.UntrackedAsync(node, permit, cancellation).ConfigureAwait(false);
                var hold = await SharedHold.TakeAsync(changing, permit, limit, cancellation).ConfigureAwait(false);
                work._holds.Add(hold);
            }

            return work;
        }
        catch
        {
            await work.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var hold in _holds)
        {
            await hold.DisposeAsync().ConfigureAwait(false);
        }
    }
}
