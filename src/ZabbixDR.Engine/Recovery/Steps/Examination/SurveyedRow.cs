namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>
/// A row with the transactions that have written it. A recovery that stops before a commit has replayed the changes of
/// that transaction, so the rows and tables that it deletes still have its number in xmax.
/// </summary>
internal abstract record SurveyedRow
{
    /// <summary>The transaction that wrote this version of the row.</summary>
    public uint Xmin { get; init; }

    /// <summary>The uncommitted transactions that have changed, deleted or locked the row or its table.</summary>
    public IReadOnlyList<uint?> Xmax { get; init; } = [];

    public bool IsTouchedBy(uint? transaction) => transaction is not null && Xmax.Contains(transaction);
}
