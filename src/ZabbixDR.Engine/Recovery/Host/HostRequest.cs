using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>The request to bring deleted hosts back.</summary>
/// <param name="Name">The technical name of a host; null if the transaction is known.</param>
/// <param name="Transaction">The transaction that deleted the hosts; null to find it by the name.</param>
/// <param name="Copy">Where and how the copy is made.</param>
public sealed record HostRequest(string? Name, uint? Transaction, DrillRequest Copy);
