namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>
/// PostgreSQL refuses writes shortly before a database is 2^31 transaction ids or multixact ids old. Standbys and
/// backups have the same age, so neither a failover nor a recovery helps then.
/// </summary>
internal sealed class Wraparound : Check<IReadOnlyList<DatabaseAge>?>
{
    private const long WarnAge = 1_000_000_000;

    // The default of vacuum_failsafe_age, at which PostgreSQL itself takes emergency measures.
    private const long FailAge = 1_600_000_000;

    private const string Expected = "an age below 1000 million";

    public override string Id => "cluster.wraparound";

    public override string Title => "Transaction ids and multixact ids are far from wraparound";

    public override string Tries =>
        "Reads the transaction id age and the multixact age of each database on the primary.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public override StateParts Parts => StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<DatabaseAge>? facts, CheckThresholds limits)
    {
        if (facts is null)
        {
            return [Unexamined.Primary(state, Expected)];
        }

        var oldest = facts.MaxBy(one => one.Age)!;
        var (node, actual) = (state.Primary!.Name, $"{oldest}");
        var finding = oldest.Left(state.Topology.Postgres!.Version) switch
        {
            <= 0 => $"{actual}: PostgreSQL refuses writes",
            < 1_000_000 and var left => $"{actual}: PostgreSQL refuses writes after {left} more",
            var left => $"{actual}: PostgreSQL refuses writes after {left / 1_000_000} million more",
        };
        return oldest.Age switch
        {
            < WarnAge => [Verdict.Pass(node, Expected, actual)],
            < FailAge => [Verdict.Warn(node, Expected, actual, finding, DatabaseAge.Remedy)],
            _ => [Verdict.Fail(node, Expected, actual, finding, DatabaseAge.Remedy)],
        };
    }

    protected override async Task<IReadOnlyList<DatabaseAge>?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Primary is not { Postgres.Status: not null } primary)
        {
            return null;
        }

        var node = context.Deployment.Nodes.Get(primary.Name);
        return await context.Deployment.Postgres.GetDatabaseAgesAsync(node, cancellation).ConfigureAwait(false);
    }
}
