using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>Updates the nodes' record of the kept sets, by which readiness notices their loss.</summary>
public static class RecordKeptSets
{
    /// <summary>Records the sets as they are now. A later command makes up for a failure.</summary>
    /// <param name="marked">The set whose mark the user has just changed; null for none.</param>
    /// <param name="permit">The consent to the change.</param>
    /// <returns>The failures.</returns>
    public static async Task<IReadOnlyList<DrException>> RunAsync(
        DeploymentSession deployment, PgBackRestBackup? marked, ChangePermit permit, CancellationToken cancellation)
    {
        var keeping = deployment.Topology.PgBackRest?.Repositories.Where(one => one.KeepsBackups).ToList();
        if (keeping is not [_, ..])
        {
            return [];
        }

        var (failures, failure) = await DrException.TryAsync(async () =>
        {
            var limit = PgBackRestClient.DefaultTimeLimit;
            var content = await ReadBackups.FromAnyNodeAsync(deployment, null, limit, cancellation)
                .ConfigureAwait(false);
            var archives = deployment.Configuration;
            var files = deployment.Topology.Configuration?.Directory is { } folder ? archives.Files(folder) : [];
            var times = files.Select(file => archives.Names.TimeOf(file.Name)!.Value).ToList();
            var sets = content.Backups.Where(set => keeping.Exists(one => one.Number == set.Repository)).ToList();
            void Note(KeptRecord record) => sets.ForEach(
                set => record.Note(set, times, set.Repository == marked?.Repository && set.Label == marked.Label));
            return await KeptRecord.ChangeAsync(deployment, Note, permit, cancellation).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return failures ?? [failure!];
    }
}
