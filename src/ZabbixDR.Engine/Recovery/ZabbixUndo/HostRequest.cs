namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>The request to bring deleted hosts or templates back, or to link a template again.</summary>
/// <param name="Names">The hosts and templates; none for all of the transactions.</param>
/// <param name="Transactions">The transactions that deleted or unlinked them; none to find them by the names.</param>
/// <param name="TakesAllMatches">Whether a wildcard stands for its matches in all deletions, not only the last.</param>
public sealed record HostRequest(
    IReadOnlyList<HostName> Names, IReadOnlyList<ChangeTarget> Transactions, bool TakesAllMatches);
