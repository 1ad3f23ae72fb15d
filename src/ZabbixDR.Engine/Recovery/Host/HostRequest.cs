using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>The request to bring deleted hosts or templates back, or to link a template again.</summary>
/// <param name="Names">The hosts and templates; none for all of the transaction.</param>
/// <param name="Transaction">The transaction that deleted or unlinked them; null to find it by the names.</param>
/// <param name="Copy">Where and how the copy is made.</param>
public sealed record HostRequest(IReadOnlyList<HostName> Names, uint? Transaction, DrillRequest Copy);
