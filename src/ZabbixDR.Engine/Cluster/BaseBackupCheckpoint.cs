namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Patroni's pg_basebackup first waits for a spread checkpoint, which takes up to checkpoint_timeout. A CHECKPOINT
/// makes the primary finish that one at full speed.
/// </summary>
internal static class BaseBackupCheckpoint
{
    private const string Statement = "DO 'BEGIN IF EXISTS (SELECT FROM pg_stat_progress_basebackup "
        + "WHERE phase = ''waiting for checkpoint to finish'') THEN CHECKPOINT; END IF; END'";

    /// <summary>Requests a checkpoint if a base backup waits for one. If that fails, it only waits longer.</summary>
    public static Task HurryAsync(IChangingNode primary, PostgresSettings postgres, CancellationToken cancellation) =>
        DrException.TryAsync(() => Psql.OnCluster(postgres, Statement).RunAsync(primary, cancellation));
}
