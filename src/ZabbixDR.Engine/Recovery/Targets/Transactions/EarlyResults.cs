namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Hands over the results of a running search, in their order, once later WAL cannot change them.</summary>
/// <param name="search">The criteria.</param>
/// <param name="tables">Zabbix's tables; null if they are unknown.</param>
/// <param name="select">Selects and describes the results among some transactions, without a message.</param>
/// <param name="receiver">Receives each result.</param>
internal sealed class EarlyResults(
    TransactionSearch search,
    ZabbixTables? tables,
    Func<IReadOnlyList<PgWalTransaction>, Task<IReadOnlyList<PgWalTransaction>>> select,
    IProgress<PgWalTransaction> receiver)
{
    // Later WAL may show that a dropped relation was a partition of the table that is searched. That result is then
    // out of order, but must not be lost.
    private readonly HashSet<PgLsn> _reported = [];

    /// <param name="all">The transactions so far.</param>
    /// <param name="newest">The time of the newest commit so far.</param>
    public async Task OfferAsync(IReadOnlyList<PgWalTransaction> all, DateTimeOffset newest)
    {
        var filter = new TransactionFilter(search);
        var undecided = tables is null ? [] : ZabbixHousekeeper.Undecided(all, tables, newest);
        var settled = all.TakeWhile(one => !MayChange(one)).ToList();
        if (!Unreported(settled).Any(filter.IsOfTable))
        {
            return;
        }

        foreach (var result in Unreported(await select(all).ConfigureAwait(false)))
        {
            if (result.Lsn <= settled[^1].Lsn)
            {
                receiver.Report(result);
                _reported.Add(result.Lsn);
            }
        }

        // Later WAL may name a file, continue a series of the housekeeper, or have the audit entries of a discovery.
        bool MayChange(PgWalTransaction one) =>
            one.Changes.Any(change => change.Table == change.File && change.Fate != PgRelationFate.Dropped)
            || (filter.IsOfTable(one)
                && (undecided.Contains(one.Xid) || newest - one.Time <= DiscoveryDeletions.LongestDelay));
    }

    /// <summary>The results that were not handed over yet.</summary>
    public List<PgWalTransaction> Unreported(IEnumerable<PgWalTransaction> results) =>
        [.. results.Where(one => !_reported.Contains(one.Lsn))];
}
