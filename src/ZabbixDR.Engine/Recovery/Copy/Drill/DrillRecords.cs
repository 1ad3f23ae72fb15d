using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The drills that the nodes have recorded, and which of them counts.</summary>
/// <param name="Found">The records, each with its node.</param>
/// <param name="Failures">One for each node that could not be read.</param>
internal sealed record DrillRecords(
    IReadOnlyList<(string Node, TestedRestore Drill)> Found, IReadOnlyList<DrException> Failures)
{
    /// <summary>The system identifier of the running database; null if no server tells it.</summary>
    public static string? DatabaseOf(DeploymentState state) => state.Servers.OrderBy(one => one != state.Primary)
        .FirstOrDefault(one => one.Postgres.Failure is null)?.Postgres.Status!.SystemIdentifier;

    /// <summary>
    /// The drill that counts for a database: its newest one, passed or failed. A pass that is dated in the future would
    /// hide each later failure, so it comes last.
    /// </summary>
    public (string? Node, TestedRestore? Drill) Newest(string? database, DateTimeOffset now) =>
        Found.OrderBy(one => one.Drill.FailedChecks is null && ClockSkew.IsInFuture(one.Drill.StartedAt, now))
            .ThenByDescending(one => one.Drill.StartedAt).FirstOrDefault(one => one.Drill.IsOf(database));

    /// <summary>The drills of one kept set.</summary>
    public DrillRecords Of(PgBackRestBackup set) => new([.. Found.Where(one => one.Drill.Restored(set))], Failures);

    /// <summary>The start of a database's last drill that passed.</summary>
    public DateTimeOffset? PassedAt(string? database) => Found.Select(one => one.Drill)
        .Where(drill => drill.FailedChecks is null && drill.IsOf(database))
        .Where(drill => !ClockSkew.IsInFuture(drill.StartedAt, Clock.Now))
        .Max(drill => (DateTimeOffset?)drill.StartedAt);

    /// <summary>
    /// The checks for damage that a drill has skipped, and that another could run. None can run pg_amcheck before
    /// PostgreSQL 14, or verify the checksums of a cluster that has none.
    /// </summary>
    public static IReadOnlyList<string> Omitted(IReadOnlyList<DrCheck> checks, bool skipsChecksums, int version)
    {
        var mayHaveChecksums = skipsChecksums || checks.Any(check => check.Status == CheckStatus.Fail);
        return
        [
            .. checks.Where(check => check.Status is CheckStatus.Skipped or CheckStatus.Error).Select(check => check.Id)
                .Where(id => (id == "drill.amcheck" && version >= 14) || (id == "drill.checksums" && mayHaveChecksums)),
        ];
    }

    /// <summary>Those of some checks that the newest record has as failed.</summary>
    public IReadOnlyList<string> FailedAmong(IEnumerable<string> checks, string database) =>
        [.. checks.Intersect(Newest(database, Clock.Now).Drill?.FailedChecks ?? [])];

    /// <summary>The nodes that can run a drill.</summary>
    public static IEnumerable<INode> NodesOf(DeploymentSession deployment) => deployment.Topology.PgBackRest is null
        ? []
        : deployment.Nodes.With(NodeRole.Postgres).Union(deployment.Nodes.With(NodeRole.Scratch));

    /// <summary>Reads each node that can run a drill.</summary>
    public static Task<DrillRecords> ReadAsync(DeploymentSession deployment, CancellationToken cancellation) =>
        JoinAsync(NodesOf(deployment).Select(async Task<Fact<DrillRecords>> (node) =>
            await DrException.TryAsync(() => OfNodeAsync(deployment, node, cancellation)).ConfigureAwait(false)));

    /// <summary>Reads some of these nodes. A late node hides no other.</summary>
    public static Task<DrillRecords> ReadAsync(
        DeploymentSession deployment, Func<INode, bool> isAsked, Deadline deadline) =>
        JoinAsync(NodesOf(deployment).Where(isAsked).Select(node => deadline.AskAsync(
            node.Name, "Reading the last restore drill", stop => OfNodeAsync(deployment, node, stop))));

    public static async Task<DrillRecords> JoinAsync(IEnumerable<Task<Fact<DrillRecords>>> readings)
    {
        var nodes = await Task.WhenAll(readings).ConfigureAwait(false);
        return new(
            [.. nodes.SelectMany(node => node.Value?.Found ?? [])],
            [.. nodes.Select(node => node.Unknown).OfType<DrException>()]);
    }

    private static async Task<DrillRecords> OfNodeAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var both = await Task.WhenAll(
            TestedRestore.ReadAsync(deployment, node, cancellation),
            TestedRestore.ReadAsync(deployment, node, cancellation, passed: false)).ConfigureAwait(false);
        return new([.. both.OfType<TestedRestore>().Select(drill => (node.Name, drill))], []);
    }
}
