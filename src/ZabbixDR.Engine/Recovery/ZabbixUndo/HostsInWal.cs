using ZabbixDR.Engine.Recovery.Targets.Transactions;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>Finds in the archived WAL the transactions that Zabbix's audit log does not name.</summary>
/// <param name="schema">The name of Zabbix's schema.</param>
/// <param name="messages">Receives a warning if the newest WAL is not archived.</param>
internal sealed class HostsInWal(
    DeploymentSession deployment, string schema, IProgress<OperationProgress>? progress,
    IProgress<OperationMessage>? messages)
{
    // Most mistakes are recent, and reading takes time.
    private static readonly TimeSpan[] s_ages =
        [TimeSpan.FromMinutes(10), TimeSpan.FromHours(2), TimeSpan.FromHours(24)];

    /// <summary>
    /// Finds a transaction that unlinked a template; null if there is none. Zabbix 6.0 and 7.0 do not log which
    /// templates a host loses, and the WAL does not have the deleted rows.
    /// </summary>
    /// <param name="since">The earliest time; null for a day ago.</param>
    /// <param name="choose">Chooses among the unlinkings of a period; null to go on with the period before it.</param>
    public async Task<PgWalTransaction?> FindUnlinkingAsync(
        DateTimeOffset? since, Func<List<PgWalTransaction>, Task<PgWalTransaction?>> choose,
        CancellationToken cancellation)
    {
        var now = Clock.Now;
        var before = now;
        foreach (var start in s_ages.Select(age => now - age).TakeWhile(_ => since is null || since < before))
        {
            var search = new TransactionSearch(since > start ? since.Value : start, before);
            var found = await ReadAsync(search, before == now ? messages : null, cancellation).ConfigureAwait(false);
            var unlinkings = found.FindAll(IsUnlinking);
            if (unlinkings.Count > 0 && await choose(unlinkings).ConfigureAwait(false) is { } chosen)
            {
                return chosen;
            }

            before = search.After;
        }

        return null;
    }

    /// <summary>Finds the transactions that deleted hosts at about a time.</summary>
    public async Task<uint[]> FindDeletionsAsync(DateTimeOffset time, CancellationToken cancellation)
    {
        var search = new TransactionSearch(time.AddSeconds(-5), time.AddMinutes(10));
        var found = await ReadAsync(search, null, cancellation).ConfigureAwait(false);
        return [.. found.Where(one => Deleted(one, "hosts") > 0).Select(one => one.Xid)];
    }

    /// <summary>
    /// Whether the WAL proves that a transaction deleted no host and unlinked no template. False if it cannot tell.
    /// </summary>
    public bool LostNothing(PgWalTransaction? found)
    {
        // A file without a name may have been one of the two tables.
        return found is { IsPartial: false } own
            && Deleted(own, "hosts") + Deleted(own, "hosts_templates") == 0
            && !own.Changes.Any(change => change.Deleted > 0 && change.Relation == change.File);
    }

    /// <summary>Finds a transaction that was committed at about a time; null if the WAL does not tell.</summary>
    public async Task<PgWalTransaction?> FindAsync(
        uint transaction, DateTimeOffset time, int? timeline, CancellationToken cancellation)
    {
        var search = new TransactionSearch(time.AddSeconds(-5), time.AddSeconds(5)) { All = true, Timeline = timeline };
        var (found, _) = await DrException.TryAsync(() => ReadAsync(search, null, cancellation)).ConfigureAwait(false);
        return found?.Find(one => one.Xid == transaction);
    }

    /// <summary>The transaction that deleted the host of an entry. Low-level discovery logs in a later one.</summary>
    public async Task<uint?> TransactionOfAsync(ZabbixAuditEntry deletion, CancellationToken cancellation)
    {
        if (!DiscoveryDeletions.IsOfServer(deletion))
        {
            return deletion.Xid;
        }

        var search = new TransactionSearch(
            deletion.Time - DiscoveryDeletions.LongestDelay, deletion.Time + DiscoveryDeletions.LongestDelay);
        var (found, _) = await DrException
            .TryAsync(() => FindTransactions.RunAsync(deployment, search, progress, null, cancellation))
            .ConfigureAwait(false);
        return found?.FirstOrDefault(one => one.Audit.Contains(deletion with { Xid = one.Xid }))?.Xid ?? deletion.Xid;
    }

    // "Unlink and clear" also deletes hosts, but only host prototypes and what they have discovered.
    private bool IsUnlinking(PgWalTransaction one) => Deleted(one, "hosts_templates") > 0
        && (Deleted(one, "hosts") == 0
            || Deleted(one, "host_discovery") >= Deleted(one, "hosts") && Deleted(one, "group_prototype") > 0);

    private long Deleted(PgWalTransaction transaction, string table) =>
        transaction.Changes.Where(change => change.Relation == $"{schema}.{table}").Sum(change => change.Deleted);

    private async Task<List<PgWalTransaction>> ReadAsync(
        TransactionSearch search, IProgress<OperationMessage>? warnings, CancellationToken cancellation)
    {
        var found = await FindTransactions
            .RunAsync(deployment, search with { IsWalOnly = true }, progress, warnings, cancellation)
            .ConfigureAwait(false);
        return [.. found];
    }
}
