using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>
/// What Zabbix writes to unlogged tables, to ClickHouse or to Elasticsearch is in no backup of PostgreSQL.
/// </summary>
internal sealed class HistoryBackedUp : Check<Fact<UnloggedTables>>
{
    private const string Expected = "all history in PostgreSQL";
    private const string Logged = "no unlogged table";

    public override string Id => "zabbix.history";

    public override string Title => "Zabbix's history is in the database that is backed up";

    public override string Tries => "Reads HistoryProvider and HistoryStorageURL of each Zabbix server. Looks in the "
        + "primary's catalog for unlogged tables, partitions and chunks of Zabbix.";

    public override StateParts Parts => StateParts.Zabbix | StateParts.ServerRoles;

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPostgres(topology) ?? Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, Fact<UnloggedTables> facts, CheckThresholds limits)
    {
        var (primary, database) = (state.Primary?.Name, state.Topology.Postgres!.Database);
        return facts switch
        {
            { Unknown: { } failure } => OfServers(state).Prepend(Verdict.Unknown(failure, Logged)),
            { Value: null } =>
                OfServers(state).Append(Verdict.Skipped(null, "there is no primary to ask for unlogged tables")),
            { Value.Names: [] } => OfServers(state).DefaultIfEmpty(Verdict.Pass(primary, Logged, Logged)),
            { Value: var tables } => OfServers(state).Where(row => row.Status != CheckStatus.Pass).Prepend(
                Verdict.Fail(primary, Logged, tables.Listed, tables.Finding, tables.RemedyIn(database))),
        };
    }

    protected override async Task<Fact<UnloggedTables>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => state.Primary is { } primary
        ? await DrException.TryAsync(() => context.Deployment.Postgres.ReadInAsync(
            context.Deployment.Nodes.Get(primary.Name), null, UnloggedTables.ReadAsync, cancellation))
            .ConfigureAwait(false)
        : default(Fact<UnloggedTables>);

    private static IEnumerable<DrCheck> OfServers(DeploymentState state) =>
        state.Readings.Zabbix.Select(server => server.Settings switch
        {
            { Unknown: { } failure } => Verdict.Unknown(failure, Expected) with { Node = server.Name },
            { Value.HistoryStores: [_, ..] stores } => Outside(server.Name, string.Join(" and ", stores)),
            { Value.HaName: not null } => Verdict.Pass(server.Name, Expected, Expected),
            _ => Verdict.Unknown(server.Name, "the Zabbix server has no configuration file", "See Get-DrScenario."),
        });

    private static DrCheck Outside(string node, string stores) => Verdict.Warn(
        node,
        Expected,
        stores,
        $"Zabbix writes history to {stores}: no backup has these values, and no recovery brings them back",
        "Back that store up with its own tools. Then accept this finding in readiness.accepted.");
}
