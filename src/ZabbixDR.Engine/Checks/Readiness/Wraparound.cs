using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Checks.Readiness;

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

    private const string Remedy = "End what holds back VACUUM: an old transaction (pg_stat_activity), a prepared one "
        + "(pg_prepared_xacts), or a slot's xmin (pg_replication_slots). Then run VACUUM in that database.";

    public override string Id => "cluster.wraparound";

    public override string Title => "Transaction ids and multixact ids are far from wraparound";

    public override string Tries =>
        "Reads the transaction id age and the multixact age of each database on the primary.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPatroni(topology);

    public override StateParts Parts => StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<DatabaseAge>? facts, CheckThresholds limits)
    {
        if (facts is null)
        {
            return [Unexamined.Primary(state, Expected)];
        }

        var (database, kind, age) = facts.Select(one => (one.Database, Kind: "transaction id", Age: one.Transactions))
            .Concat(facts.Select(one => (one.Database, Kind: "multixact", Age: one.Multixacts))).MaxBy(one => one.Age);
        var (node, actual) = (state.Primary!.Name, $"{kind} age {age} in database {database}");
        var finding = $"{actual}: PostgreSQL refuses writes after {(int.MaxValue - age) / 1_000_000} million more";
        return age switch
        {
            < WarnAge => [Verdict.Pass(node, Expected, actual)],
            < FailAge => [Verdict.Warn(node, Expected, actual, finding, Remedy)],
            _ => [Verdict.Fail(node, Expected, actual, finding, Remedy)],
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
