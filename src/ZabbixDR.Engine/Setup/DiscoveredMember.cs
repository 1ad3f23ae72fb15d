using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>Patroni on a host that no topology names yet.</summary>
/// <param name="Node">The host.</param>
/// <param name="Unit">Patroni's unit there.</param>
/// <param name="Configuration">Patroni's configuration there.</param>
internal sealed record DiscoveredMember(INode Node, string Unit, PatroniOnNode Configuration)
{
    /// <summary>Reads Patroni's configuration on a host; null if it has none.</summary>
    /// <exception cref="DrException">Those of <see cref="PatroniOnNode"/>.</exception>
    public static async Task<DiscoveredMember?> ReadAsync(
        DiscoveredDeployment found, INode node, CancellationToken cancellation)
    {
        var service = await RunningService.FindAsync(node, "patroni", cancellation).ConfigureAwait(false);
        var name = service?.Unit ?? found.Layout.PatroniUnit;
        var unit = await PatroniUnit.ReadAsync(node, name, cancellation).ConfigureAwait(false);
        var file = await PatroniOnNode.ReadAsync(node, unit, found.Layout.PatroniConfigFile, cancellation)
            .ConfigureAwait(false);
        return file is null ? null : new(node, name, file);
    }
}
