using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>The unit of a Patroni that can be frozen.</summary>
internal sealed record PatroniUnit(INode Node, string Unit)
{
    /// <summary>Reads those of all servers; none if the topology has no Patroni.</summary>
    /// <exception cref="DrException">
    /// <c>WatchdogArmed</c>, the failure of a server that may accept writes, and those of the nodes.
    /// </exception>
    public static async Task<PatroniUnit[]> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        CancellationToken cancellation,
        params IEnumerable<string> fenced)
    {
        var nodes = deployment.Topology.Patroni is null ? [] : deployment.Nodes.With(NodeRole.Postgres);
        return await Task.WhenAll(nodes.ExceptBy(fenced, node => node.Name).Select(ReadOneAsync)).ConfigureAwait(false);

        // A frozen Patroni does not feed the watchdog, which would then reset the node.
        async Task<PatroniUnit> ReadOneAsync(INode node)
        {
            var unit = state.Server(node.Name).Postgres.Unknown is { } failure
                ? throw failure
                : (await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false)).PatroniUnit;
            var process = (await UnitReport.ReadAsync(node, unit, cancellation).ConfigureAwait(false)).MainPid;
            var watchdog = process > 0
                ? await PatroniWatchdog.FindAsync(node, process, cancellation).ConfigureAwait(false)
                : null;
            return watchdog is null ? new(node, unit) : throw EtcdRestoreErrors.WatchdogArmed(node, watchdog);
        }
    }

    /// <summary>The parts of the state that tell the servers' roles; none if the topology has no Patroni.</summary>
    public static StateParts PartsFor(DeploymentSession deployment)
    {
        if (deployment.Topology.Patroni is null)
        {
            return StateParts.None;
        }

        _ = deployment.Postgres;
        return StateParts.ServerProcesses;
    }

    /// <exception cref="DrException">The server's state is unknown.</exception>
    public PatroniToReplace In(DeploymentState state) =>
        PatroniToReplace.Of(Node, Unit, state.Server(Node.Name).Postgres);
}
