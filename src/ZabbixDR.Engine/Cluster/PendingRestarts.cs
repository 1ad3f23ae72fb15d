namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Patroni starts restored data with its old max_connections and the like, if they are higher than today's
/// (postgresql/config.py, effective_configuration). The configured values then wait for a restart.
/// </summary>
public static class PendingRestarts
{
    /// <summary>A warning with the members and their settings; null if no restart is pending.</summary>
    public static async Task<string?> DescribeAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        if (deployment.Topology.Patroni is null)
        {
            return null;
        }

        var (view, failure) = await DrException.TryAsync(() => deployment.Patroni.GetConfigurationAsync(cancellation))
            .ConfigureAwait(false);
        return view?.Configuration.Pending switch
        {
            null => $"It is not known whether a restart of PostgreSQL is pending: {failure!.Finding}.",
            [] => null,
            var members => $"A restart of PostgreSQL is pending on {string.Join(", ", members)}. When a short outage "
                + "is acceptable, run Restart-PatroniMember -Pending -IncludeLeader. A standby applies a lower limit "
                + "only after the primary, so it may need a second restart.",
        };
    }
}
