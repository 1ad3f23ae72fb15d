using System.Text.Json.Nodes;
using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>What the move of the primary needs to know beyond the state.</summary>
/// <param name="Standbys">The standbys, as the primary has them.</param>
/// <param name="Cluster">Patroni's members and mode.</param>
/// <param name="Configuration">Patroni's dynamic configuration.</param>
/// <param name="Switchover">The switchover to the site's best standby, or why it cannot begin.</param>
internal sealed record SwitchbackFacts(
    IReadOnlyList<PgStandby> Standbys,
    PatroniCluster Cluster,
    JsonObject Configuration,
    Fact<SwitchPatroniOver> Switchover);
