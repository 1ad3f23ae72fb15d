using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>Reads the primary's archiver, and the queue size from which on pgBackRest drops WAL.</summary>
public static class ReadArchiver
{
    /// <summary>Reads the archiver.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="FindPrimary"/>, of PostgreSQL and of <see cref="INode"/>.
    /// </exception>
    public static async Task<PgArchiver> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var node = (await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        var archiver = await deployment.Postgres.GetArchiverAsync(node, cancellation).ConfigureAwait(false);
        var queue = await PushQueueMaxAsync(deployment.Topology, node, cancellation).ConfigureAwait(false);
        return archiver with { PushQueueMax = queue };
    }

    /// <summary>
    /// pgBackRest's archive-push-queue-max on a node, in bytes; null where it is not set. It is also null where the
    /// login user may not read the file: with the observe profile, reading it as another user is not allowed.
    /// </summary>
    internal static async Task<long?> PushQueueMaxAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var text = await DrException.UnlessAbsentAsync(async () =>
        {
            if (topology.PgBackRest is null)
            {
                return "";
            }

            var settings = new SettingsReader(topology, node, cancellation);
            var user = topology.Postgres!.MonitorUser is null ? topology.Postgres.User : null;
            return (await settings.PgBackRestWithSecretsAsync(user).ConfigureAwait(false)).Whole ?? "";
        }).ConfigureAwait(false);
        return text is null ? null : PgBackRestFile.Parse(text, topology.PgBackRest?.Stanza).ArchivePushQueueMax;
    }
}
