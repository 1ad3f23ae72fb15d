using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Reads the servers' roles before a change. A slow primary must not be taken for none, so each question has the whole
/// time limit of its client. A dead standby must not delay a backup, so the wait ends soon after a primary is proven.
/// </summary>
internal static class ReadServerRoles
{
    public static async Task<ServerReading[]> RunAsync(
        DeploymentSession deployment, StateParts parts, CancellationToken cancellation)
    {
        // A plan that stops or replaces servers needs the answer of each, however slow.
        var needsAll = parts.HasFlag(StateParts.ServerProcesses);
        var outcomes = await FirstAnswer.AskAsync(
            deployment.Topology.Postgres is null ? [] : deployment.Nodes.With(NodeRole.Postgres),
            (node, stop) => ReadAsync(deployment, node, parts, stop),
            server => !needsAll && server.IsProvenPrimary,
            deployment.Limits().Grace,
            cancellation).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return [.. outcomes.Select(one => one.Value ?? Silent(one.Node.Definition, one.Failure!))];
    }

    /// <summary>Gives the servers that the grace period has cut off the whole time limits of their clients.</summary>
    public static async Task<DeploymentState> WithLateServersAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var servers = await Task.WhenAll(state.Servers.Select(server => server.MayWriteUnseen
            ? ReadAsync(deployment, deployment.Nodes.Get(server.Name), StateParts.ServerRoles, cancellation)
            : Task.FromResult(server))).ConfigureAwait(false);
        return new DeploymentState(state.Readings with { Servers = servers });
    }

    private static ServerReading Silent(DrTopologyNode node, DrException failure) =>
        new(node, PatroniView.Failed(node, failure), new(null, failure));

    // PostgreSQL is asked even where Patroni does not answer: a server that accepts writes without it must be found.
    private static async Task<ServerReading> ReadAsync(
        DeploymentSession deployment, INode node, StateParts parts, CancellationToken cancellation)
    {
        var patroni = ReadPatroniAsync(deployment, node, parts, cancellation);
        var instance = ServerInstance.Reader(deployment, node) is { } read
            ? DrException.TryAsync(() => read(cancellation))
            : null;
        var postgres = await ServerState.ReadAsync(deployment.Postgres, node, cancellation).ConfigureAwait(false);
        if (parts.HasFlag(StateParts.ServerProcesses) && postgres is { Unknown: null, IsStopped: true })
        {
            var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
            var data = paths.PostgresDataDirectory!;
            postgres = await ServerState.ReadAsync(deployment.Postgres, node, data, cancellation).ConfigureAwait(false);
        }

        return new ServerReading(node.Definition, await patroni.ConfigureAwait(false), default)
        {
            Postgres = postgres,
            Instance = instance is null ? default : await instance.ConfigureAwait(false),
        };
    }

    private static async Task<PatroniView> ReadPatroniAsync(
        DeploymentSession deployment, INode node, StateParts parts, CancellationToken cancellation)
    {
        // A plan that stops the servers rests on PostgreSQL's word alone, and must not wait for a Patroni that hangs.
        var isUnneeded = parts.HasFlag(StateParts.ServerProcesses) && !parts.HasFlag(StateParts.PatroniCluster);
        if (deployment.Topology.Patroni is null || isUnneeded)
        {
            return PatroniView.Failed(node.Definition, null);
        }

        try
        {
            var reading = parts.HasFlag(StateParts.PatroniCluster)
                ? deployment.Patroni.ReadViewAsync(node, node.Limits.Scale(PatroniRest.AnswerLimit), cancellation)
                : deployment.Patroni.ReadStatusViewAsync(node, cancellation);
            return await reading.ConfigureAwait(false);
        }
        catch (OperationCanceledException cause)
        {
            // A Patroni that hangs must not hide that its PostgreSQL accepts writes.
            return PatroniView.Failed(node.Definition, FirstAnswer.NodeLate(node, deployment.Limits().Grace, cause));
        }
    }
}
