using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Finds the primary: the node whose Patroni reports a running primary and whose PostgreSQL is not in recovery. Both
/// are asked on that node itself. Neither the leader lock nor the answer 200 to /primary is proof enough.
/// </summary>
public static class FindPrimary
{
    /// <summary>The id of the error where no node is known to be a primary.</summary>
    public const string NoneId = PrimaryRules.NoneId;

    /// <summary>Reads the servers' roles, all at once.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PrimaryRules.RequireProvenPrimary"/>. <c>SectionMissing</c>, where the topology has no
    /// section postgres.
    /// </exception>
    public static async Task<PrimaryNode> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        _ = deployment.Postgres;
        var state = await ReadDeployment.ForChangeAsync(deployment, StateParts.ServerRoles, cancellation)
            .ConfigureAwait(false);
        return In(deployment, state);
    }

    /// <summary>Finds the primary for a write to Zabbix's data. It waits for each server that is on.</summary>
    /// <exception cref="DrException">Also those of <see cref="PrimaryRules.RequireNoLateWriter"/>.</exception>
    public static async Task<PrimaryNode> ForWriteAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        _ = deployment.Postgres;
        var state = await ReadDeployment.ForChangeAsync(deployment, StateParts.ServerRoles, cancellation)
            .ConfigureAwait(false);
        state.RequireProvenPrimary();
        state = await ReadServerRoles.WithLateServersAsync(deployment, state, cancellation).ConfigureAwait(false);
        state.RequireNoLateWriter();
        return In(deployment, state);
    }

    /// <summary>The primary of a state that was read already.</summary>
    /// <exception cref="DrException">Those of <see cref="PrimaryRules.RequireProvenPrimary"/>.</exception>
    internal static PrimaryNode In(DeploymentSession deployment, DeploymentState state)
    {
        var primary = state.RequireProvenPrimary();
        var (node, status) = (deployment.Nodes.Get(primary.Name), primary.Postgres.Status!);
        return new PrimaryNode(node, status.Timeline, status.Lsn!.Value, status.SystemIdentifier)
        {
            Unknown = [.. state.Servers.Select(server => server.Postgres.Unknown).OfType<DrException>()],
        };
    }
}
