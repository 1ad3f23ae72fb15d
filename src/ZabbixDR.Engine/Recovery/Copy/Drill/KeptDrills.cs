namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>
/// The last passed and the last failed drill of each kept set on one node. They have a file of their own, so that they
/// neither stand for a drill of the recent backups, nor are replaced by one.
/// </summary>
/// <param name="Version">The version of the format.</param>
/// <param name="Drills">The drills, each with its repository.</param>
internal sealed record KeptDrills(int Version, IReadOnlyList<TestedRestore> Drills)
{
    /// <summary>Reads each node that can run a drill.</summary>
    public static Task<DrillRecords> ReadAsync(DeploymentSession deployment, CancellationToken cancellation) =>
        DrillRecords.JoinAsync(DrillRecords.NodesOf(deployment).Select(async Task<Fact<DrillRecords>> (node) =>
            await DrException.TryAsync(async () =>
            {
                var own = await OfNodeAsync(deployment, node, cancellation).ConfigureAwait(false);
                return new DrillRecords([.. own.Drills.Select(drill => (node.Name, drill))], []);
            }).ConfigureAwait(false)));

    /// <summary>
    /// The kept sets, first the one that has waited longest. A new set waits from its end on: if it came first, each
    /// week's backup would take the turn of the old ones.
    /// </summary>
    public static IEnumerable<PgBackRestBackup> InTurn(IEnumerable<PgBackRestBackup> sets, DrillRecords records) =>
        sets.Where(set => set.IsKept)
            .OrderBy(set => records.Of(set).Newest(null, Clock.Now).Drill?.StartedAt ?? set.StoppedAt);

    /// <summary>Adds a drill to the file on its node.</summary>
    /// <exception cref="DrException"><c>ProvenRestoreUnreadable</c>, and those of <see cref="NodeFiles"/>.</exception>
    public static async Task AddAsync(
        DeploymentSession deployment, IChangingNode node, TestedRestore drill, IReadOnlyList<PgBackRestBackup> sets,
        CancellationToken cancellation)
    {
        var before = await OfNodeAsync(deployment, node, cancellation).ConfigureAwait(false);
        var content = JsonSerializer.SerializeToUtf8Bytes(before.With(drill, sets));
        await NodeFiles.WriteAsync(node, PathOf(deployment), content, TestedRestore.Attributes, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Adds a drill, and drops those of the sets that its repository no longer has.</summary>
    public KeptDrills With(TestedRestore drill, IReadOnlyList<PgBackRestBackup> sets) => new(1,
    [
        .. Drills.Prepend(drill).DistinctBy(one => (one.Repository, one.Set, one.FailedChecks is null))
            .Where(one => one.Repository != drill.Repository || sets.Any(one.Restored)),
    ]);

    private static async Task<KeptDrills> OfNodeAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation) =>
        await TestedRestore.ReadFileAsync<KeptDrills>(node, PathOf(deployment), cancellation).ConfigureAwait(false)
            is { Drills: not null } found ? found : new(1, []);

    private static string PathOf(DeploymentSession deployment) =>
        $"/var/lib/zabbixdr/kept-drill-{deployment.PgBackRest.Stanza}.json";
}
