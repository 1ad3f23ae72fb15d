using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Closes the primary's WAL segment, as archive_timeout does, so that a search sees all commits.</summary>
internal static class SwitchWalSegment
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    /// <summary>Closes it, and waits for the archiver. A failure is a warning: the archive can still be read.</summary>
    /// <returns>Whether the segment is archived.</returns>
    public static async Task<bool> RunAsync(
        DeploymentSession deployment, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var (why, failure) = await DrException.TryAsync(() => SwitchAsync(deployment, cancellation))
            .ConfigureAwait(false);
        if ((failure?.Message ?? why) is not { } reason)
        {
            return true;
        }

        messages?.Report(new OperationMessage(IsWarning: true, $"The current WAL segment was not archived. {reason}"));
        return false;
    }

    // Returns why the segment is not archived.
    private static async Task<string?> SwitchAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var primary = (await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        var archiver = await deployment.Postgres.GetArchiverAsync(primary, cancellation).ConfigureAwait(false);
        if (archiver.ArchiveMode == PgArchiveMode.Off)
        {
            return $"archive_mode is off on {primary.Name}: see Enable-PgWalArchiving.";
        }

        // A search has no permit for changes. A read-only session may switch the segment, and a repetition is harmless.
        // A change needs its own line in sudo's log. A command that is read line by line shares no shell.
        var change = Psql.OnCluster(deployment.Topology.Postgres!, "SELECT pg_walfile_name(pg_switch_wal())");
        var segment = "";
        await primary.RunAsync(change.ToObserving(), line => segment += line, cancellation).ConfigureAwait(false);
        var isArchived = await WalArchiver.WaitAsync(deployment.Postgres, primary, segment, s_limit, cancellation)
            .ConfigureAwait(false);
        return isArchived
            ? null
            : $"{segment} is still waiting to be archived on {primary.Name}: Debug-DrDeployment finds the cause.";
    }
}
