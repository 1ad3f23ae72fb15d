using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>Makes the topology's retention the one that a repository records. Only an installation does this.</summary>
public static class RecordRetention
{
    /// <summary>Writes the record, or removes it if the repository keeps no backups any more.</summary>
    /// <exception cref="DrException"><c>LockHeld</c>, <c>RunHoldsNode</c>, and those of a node.</exception>
    public static async Task RunAsync(
        DeploymentSession deployment, RetentionChange change, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(change);
        (await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false))
            .RequireNone(change.Title);
        var repository = change.Repository;
        var host = RepositoryHost.Of(deployment, repository) ?? deployment.Nodes.Get(change.Sets![0].Source);
        var changing = await deployment.Nodes.ChangingAsync(host, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var (client, record) = (deployment.PgBackRest, RetentionRecord.Of(repository) ?? new(""));
        var content = await client.ReadAsync(node, repository.Number, cancellation).ConfigureAwait(false);
        foreach (var set in ToChange(repository, content.Failures is [var one, ..] ? throw one : content.Backups))
        {
            await client.WorkOn(node).AnnotateAsync(set, record.Annotations, cancellation).ConfigureAwait(false);
        }

        if (!repository.KeepsBackups)
        {
            await KeptRecord.ChangeAsync(deployment, kept => kept.Forget(repository.Number), permit, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The sets to annotate, newest first. Each full set gets the record, so that it outlives the loss of some, and the
    /// expiry of ZabbixDR 1.2.0, which does not copy it.
    /// </summary>
    internal static IEnumerable<PgBackRestBackup> ToChange(
        RepositorySettings repository, IReadOnlyList<PgBackRestBackup> sets)
    {
        var wanted = RetentionRecord.Of(repository);
        var isRecorded = RetentionRecord.In(sets, repository.Number) is [var only] && only == wanted;
        return sets.Reverse().Where(set => !isRecorded && RetentionRecord.Of(set) != wanted
            && (set.Type == PgBackRestBackupType.Full || RetentionRecord.Of(set) is not null));
    }
}
