namespace ZabbixDR.Engine.Recovery.Steps.Zabbix;

/// <summary>A Zabbix server that a run starts.</summary>
/// <param name="Node">The name of its node.</param>
/// <param name="HaName">Its HANodeName; empty if it runs alone.</param>
/// <param name="LastReport">
/// The last report under this name before the run, by the clock of the database. A server that was lost seconds ago
/// still looks alive there.
/// </param>
internal sealed record StartedZabbix(string Node, string HaName, DateTimeOffset LastReport);
