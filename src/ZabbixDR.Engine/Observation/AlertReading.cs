using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>The newest alerts of a media type. Times are Unix times. Failures count from the last success.</summary>
internal sealed record MediaAlerts(
    string MediaType, long? SentAt, long LastAt, int Failed, int Events, long? FirstFailedAt, string? Error);

/// <summary>Whether Zabbix's alerts were delivered.</summary>
/// <param name="Media">The enabled media types that have alerts.</param>
/// <param name="Node">The node of the active Zabbix server; null if it is not known.</param>
/// <param name="RebuiltAt">When that node was rebuilt; null if that was not recently.</param>
internal sealed record AlertReading(MediaAlerts[] Media, string? Node, DateTimeOffset? RebuiltAt)
{
    public static string Query { get; } = EmbeddedText.Read("recent-alerts.sql");

    /// <exception cref="DrException">Those of <see cref="OwnerQuery"/>.</exception>
    public static async Task<AlertReading> ReadAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var active = state.Zabbix.Active is { } report ? state.Zabbix.NodeOf(report) : null;
        var rebuiltAt = active is not null && state.Node(active).State == NodeState.Reachable
            ? await ItemBaseline.FindAsync(deployment.Nodes.Get(active), cancellation).ConfigureAwait(false)
            : null;
        var media = await OwnerQuery.ReadAsync<MediaAlerts>(
            deployment.Nodes.Get(state.Primary!.Name), state.Topology.Postgres!, Query, cancellation)
            .ConfigureAwait(false);
        return new(media, active, rebuiltAt);
    }
}
