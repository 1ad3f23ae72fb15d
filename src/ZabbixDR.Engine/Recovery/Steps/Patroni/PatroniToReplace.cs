using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// A Patroni that the run freezes and then replaces by a new process, and the state of its PostgreSQL.
/// </summary>
/// <param name="Node">The node.</param>
/// <param name="Unit">Patroni's unit.</param>
/// <param name="IsWritable">Whether PostgreSQL takes writes now.</param>
/// <param name="Timeline">PostgreSQL's timeline; 0 if PostgreSQL did not answer.</param>
/// <param name="Position">PostgreSQL's WAL position; 0 if PostgreSQL did not answer.</param>
/// <param name="SystemIdentifier">The database's system identifier; null if PostgreSQL did not answer.</param>
internal sealed record PatroniToReplace(
    INode Node, string Unit, bool IsWritable, int Timeline, long Position, string? SystemIdentifier)
{
    /// <summary>What was found of the server, as a clause.</summary>
    public string Evidence { get; init; } = "is stopped";

    /// <summary>Whether the server is starting or recovering. It may take writes soon.</summary>
    public bool IsStarting { get; init; }

    /// <summary>
    /// The server's state, as the plan shows it. A standby's timeline is left out: it is that of the last restart
    /// point, and changes some time after a promotion.
    /// </summary>
    public string Found => (SystemIdentifier, IsWritable) switch
    {
        (null, _) => Evidence,
        (_, true) => $"database {SystemIdentifier}, takes writes, timeline {Timeline}",
        _ => $"database {SystemIdentifier}, takes no writes",
    };

    /// <summary>Reads the state of every Patroni; none if the topology has no Patroni.</summary>
    /// <exception cref="DrException"><c>WatchdogArmed</c>, and those of the nodes.</exception>
    public static async Task<PatroniToReplace[]> LookAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var nodes = deployment.Topology.Patroni is null ? [] : deployment.Nodes.With(NodeRole.Postgres);
        var states = nodes.Select(node => LookAsync(deployment, node, cancellation));
        return await Task.WhenAll(states).ConfigureAwait(false);
    }

    /// <summary>Reads the state of the Patroni on a node.</summary>
    /// <exception cref="DrException"><c>WatchdogArmed</c>, and those of the node.</exception>
    public static async Task<PatroniToReplace> LookAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = new Topology.NodePaths(deployment.Topology, platform);
        await RequireNoWatchdogAsync(node, paths.PatroniUnit, cancellation).ConfigureAwait(false);
        var data = paths.PostgresDataDirectory!;
        var state = await ServerState.ReadAsync(deployment.Postgres, node, data, cancellation).ConfigureAwait(false);
        var (timeline, position) = (state.Status?.Timeline ?? 0, state.Status?.Lsn?.Position ?? 0);
        return new(node, paths.PatroniUnit, state.IsWritable, timeline, position, state.Status?.SystemIdentifier)
        {
            Evidence = state.Evidence,
            IsStarting = state.IsStarting,
        };
    }

    // A frozen Patroni does not feed the watchdog, which would then reset the node.
    private static async Task RequireNoWatchdogAsync(INode node, string unit, CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(node, unit, cancellation).ConfigureAwait(false);
        if (report.MainPid > 0
            && await PatroniWatchdog.FindAsync(node, report.MainPid, cancellation).ConfigureAwait(false) is { } device)
        {
            throw EtcdRestoreErrors.WatchdogArmed(node, device);
        }
    }
}
