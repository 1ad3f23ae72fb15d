namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The folder of postgresql.conf: a single server's, or Patroni's config_dir.</summary>
internal static class PostgresConfigDirectory
{
    /// <summary>
    /// Reads it; null if there is none, or Patroni's configuration cannot be read. That must not prevent a restore: the
    /// server then takes its libraries from the backup.
    /// </summary>
    public static async Task<string?> FindAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var settings = new SettingsReader(topology, node, cancellation);
        var patroni = await DrException.UnlessAbsentAsync(settings.PatroniAsync).ConfigureAwait(false);
        var paths = await settings.PathsAsync().ConfigureAwait(false);
        return patroni?.Text("postgresql", "config_dir") ?? paths.PostgresConfigDirectory;
    }
}
