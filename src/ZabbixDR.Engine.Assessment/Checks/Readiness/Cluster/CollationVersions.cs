namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>
/// A newer operating system may sort text in another order than the indexes have. Lookups then miss rows, and unique
/// indexes accept duplicates. A standby has the primary's indexes and its own libraries, so each server is asked.
/// </summary>
internal sealed class CollationVersions : Check<IReadOnlyList<NodeAnswer<IReadOnlyList<CollationVersion>>>>
{
    private const string Expected = "the recorded versions";

    public override string Id => "cluster.collation";

    public override string Title => "Each server has the collation versions that its indexes were built with";

    public override string Tries => "Compares the recorded version with that of glibc or ICU on each server: for the "
        + "default collation of each database, and for the collations that Zabbix's database uses. It reads no index.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public override StateParts Parts => StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state,
        IReadOnlyList<NodeAnswer<IReadOnlyList<CollationVersion>>> facts,
        CheckThresholds limits)
    {
        var ofPrimary = facts.FirstOrDefault(one => one.Node == state.Primary?.Name)?.Value;
        var fitsPrimary = ofPrimary?.Any(one => one.Differs) is false;
        return facts
            .Select(one => one.Value is { } all ? OfServer(state, one.Node, all, fitsPrimary) : one.Unknown(Expected))
            .Concat(Unexamined.Servers(state.Servers, Expected));
    }

    protected override Task<IReadOnlyList<NodeAnswer<IReadOnlyList<CollationVersion>>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => context.ReadEachAsync(
        state.Servers.Where(one => one.Facts.Unknown is null).Select(one => context.Deployment.Nodes.Get(one.Name)),
        (node, stop) => context.Deployment.Postgres.ReadInAsync(node, null, CollationVersion.ReadAsync, stop),
        cancellation);

    private static DrCheck OfServer(
        DeploymentState state, string node, IReadOnlyList<CollationVersion> all, bool fitsPrimary)
    {
        var changed = all.Where(one => one.Differs).ToList();
        if (changed.Count == 0)
        {
            return all.Any(one => one.Collation is null)
                ? Verdict.Pass(node, Expected, Expected)
                : Verdict.Skipped(node, "before version 15, PostgreSQL records no version of a database's collation");
        }

        var actual = string.Join("; ", changed
            .GroupBy(one => $"built with {one.Recorded}, the host has {one.Actual ?? "none"}")
            .Select(same => $"{string.Join(", ", same.Select(Name))}: {same.Key}"));
        var finding = $"glibc or ICU on {node} has a different collation version, so indexes on text may "
            + $"miss rows there ({actual})";

        // A REINDEX on a primary with the recorded version would build the same indexes again.
        var remedy = fitsPrimary
            ? $"Install the same operating system release on {node} as on {state.Primary}. Or upgrade all servers, and "
                + "then REINDEX."
            : "Install the same operating system release on all servers. Then run on the primary, "
                + $"{string.Join(" ", changed.GroupBy(one => one.Database).Select(Repair))} Then take a full backup.";
        return changed.Exists(one => one.Database == state.Topology.Postgres!.Database)
            ? Verdict.Fail(node, Expected, actual, finding, remedy)
            : Verdict.Warn(node, Expected, actual, finding, remedy);
    }

    private static string Name(CollationVersion one) =>
        one.Collation is { } name ? $"collation {name}" : $"database {one.Database}";

    private static string Repair(IGrouping<string, CollationVersion> database)
    {
        var name = SqlText.Identifier(database.Key);
        var refresh = database.Select(one => one.Collation is { } collation
            ? $"ALTER COLLATION {collation} REFRESH VERSION;"
            : $"ALTER DATABASE {name} REFRESH COLLATION VERSION;");
        return $"in {database.Key}: REINDEX DATABASE {name}; {string.Join(' ', refresh)}";
    }
}
