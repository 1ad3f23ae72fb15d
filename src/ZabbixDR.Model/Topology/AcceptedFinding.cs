namespace ZabbixDR;

/// <summary>A finding that does not count for the verdict, for a limited time.</summary>
/// <param name="Id">The id of the readiness check.</param>
/// <param name="Status">The status that is accepted: Warn, Fail or Error. Fail includes Warn.</param>
/// <param name="Reason">Why it is accepted.</param>
/// <param name="Until">The last second of the acceptance, in UTC.</param>
public sealed record AcceptedFinding(string Id, CheckStatus Status, string Reason, DateTimeOffset Until)
{
    /// <summary>The nodes on which it is accepted; empty for every result of the check.</summary>
    public IReadOnlyList<string> Nodes { get => field.Listed(); init; } = [];
}
