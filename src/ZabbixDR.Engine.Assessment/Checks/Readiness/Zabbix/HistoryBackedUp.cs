using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>Values that Zabbix writes to ClickHouse or Elasticsearch are in no backup of PostgreSQL.</summary>
internal sealed class HistoryBackedUp : StateCheck
{
    private const string Expected = "all history in PostgreSQL";

    public override string Id => "zabbix.history";

    public override string Title => "Zabbix's history is in the database that is backed up";

    public override string Tries => "Reads HistoryProvider and HistoryStorageURL of each Zabbix server.";

    public override StateParts Parts => StateParts.Zabbix;

    public override string? NotApplicable(DrTopology topology) =>
        new ZabbixServers().NotApplicable(topology) ?? Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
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
