using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The folder in which Patroni keeps postgresql.conf, if that is not the data directory.</summary>
internal static class PostgresConfigDirectory
{
    /// <summary>
    /// Reads it; null if there is none, or Patroni's configuration cannot be read. That must not prevent a restore: the
    /// server then takes its libraries from the backup.
    /// </summary>
    public static async Task<string?> FindAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var patroni = await DrException.UnlessAbsentAsync(() => PatroniOnNode.ReadAsync(topology, node, cancellation))
            .ConfigureAwait(false);
        return patroni?.Text("postgresql", "config_dir");
    }
}
