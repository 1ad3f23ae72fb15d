using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>Updates the nodes' record of the kept sets, by which readiness notices their loss.</summary>
public static class RecordKeptSets
{
    /// <summary>Records the sets as they are now. A later command makes up for a failure.</summary>
    /// <returns>The failures.</returns>
    public static async Task<IReadOnlyList<DrException>> RunAsync(
        DeploymentSession deployment, ChangePermit permit, CancellationToken cancellation)
    {
        if (deployment.Topology.PgBackRest?.Repositories.Any(one => one.KeepsBackups) is not true)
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
            void Note(KeptRecord record) => content.Backups.ToList().ForEach(set => record.Note(set, times));
            return await KeptRecord.ChangeAsync(deployment, Note, permit, cancellation).ConfigureAwait(false);
        }).ConfigureAwait(false);
        return failures ?? [failure!];
    }
}
