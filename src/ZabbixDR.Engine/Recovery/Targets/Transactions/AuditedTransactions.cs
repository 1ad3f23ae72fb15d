using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Adds the entries of Zabbix's audit log to transactions, and says where the log cannot help.</summary>
internal static class AuditedTransactions
{
    private const string Instead = "Search by -Table instead of -Name and -User.";
    private static readonly TimeSpan s_beforeCommit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_clockDifference = TimeSpan.FromSeconds(2);

    /// <summary>Reads the log on the primary. A failure is a warning.</summary>
    public static async Task<IReadOnlyList<PgWalTransaction>> ReadAsync(
        DeploymentSession deployment,
        ZabbixSchema schema,
        ZabbixTables tables,
        IReadOnlyList<PgWalTransaction> transactions,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var server = deployment.Topology.Postgres!;
        var asked = transactions.Where(one => one.Housekeeping == PgHousekeeping.None
            && one.Changes.Any(change => tables.NameOf(change) is not null)).ToList();
        if (asked.Count == 0)
        {
            return transactions;
        }

        var (audited, failure) = await DrException.TryAsync(AddAsync).ConfigureAwait(false);
        if (failure is not null)
        {
            Warn($"Zabbix's audit log cannot be read, so users and names are unknown. {Instead} {failure.Message}");
        }

        return audited ?? transactions;

        async Task<IReadOnlyList<PgWalTransaction>> AddAsync()
        {
            var (primary, timeline, _, _) = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
            var log = await new AuditLog(primary, server, schema).OfTransactionsAsync(
                asked.Where(one => MayHaveLogged(one, tables)).Select(one => one.Xid),
                asked.Min(one => one.Time),
                asked.Max(one => one.Time),
                cancellation).ConfigureAwait(false);
            var joined = Join(transactions, log.Entries, tables, timeline);
            if (Warning(joined, log.IsOff, tables) is { } warning)
            {
                Warn(warning);
            }

            return joined;
        }

        void Warn(string text) => messages?.Report(new OperationMessage(IsWarning: true, text));
    }

    /// <summary>Gives each transaction its entries.</summary>
    /// <param name="transactions">The transactions.</param>
    /// <param name="entries">The entries.</param>
    /// <param name="tables">Zabbix's tables.</param>
    /// <param name="timeline">The timeline of the server that has the entries.</param>
    internal static IReadOnlyList<PgWalTransaction> Join(
        IReadOnlyList<PgWalTransaction> transactions, IReadOnlyList<ZabbixAuditEntry> entries, ZabbixTables tables,
        int timeline)
    {
        var numbered = entries.Where(entry => entry.Xid is not null).ToLookup(entry => entry.Xid);
        var compressed = entries.Where(entry => entry.Xid is null).GroupBy(entry => entry.RecordSet)
            .Select(set => set.ToList()).ToLookup(set => (long)set.Count);
        return [.. transactions.Select(one => MayHaveLogged(one, tables) ? one with { Audit = EntriesOf(one) } : one)];

        List<ZabbixAuditEntry> EntriesOf(PgWalTransaction transaction)
        {
            // Another timeline has other transactions with the same numbers.
            var (own, logged) = (numbered[transaction.Xid].ToList(), tables.Logged(transaction));
            if (own.Count > 0)
            {
                var fits = own.Count == logged && IsAtCommit(own, transaction);
                return transaction.TargetTimeline == timeline || fits ? own : [];
            }

            var fitting = compressed[logged].Where(set => IsAtCommit(set, transaction)).ToList();
            return fitting is [var only] ? only : [];
        }
    }

    /// <summary>Why users and names are missing; null if they are not.</summary>
    internal static string? Warning(IEnumerable<PgWalTransaction> transactions, bool isOff, ZabbixTables tables)
    {
        if (isOff)
        {
            return "Zabbix's audit log is switched off, so users and names are unknown for changes since then. "
                + Instead;
        }

        var silent = transactions.Count(one =>
            one.Audit.Count == 0 && (tables.Logged(one) > 0 || tables.Deleted(one, "hosts") > 0));
        return silent == 0
            ? null
            : "Zabbix's audit log has no entry for some changes. It was switched off then, the entries are gone, or "
                + $"the change was made with SQL. Transactions without user and names: {silent}. {Instead}";
    }

    private static bool MayHaveLogged(PgWalTransaction transaction, ZabbixTables tables) =>
        transaction.Housekeeping == PgHousekeeping.None && (transaction.IsPartial || tables.Logged(transaction) > 0);

    private static bool IsAtCommit(List<ZabbixAuditEntry> entries, PgWalTransaction transaction)
    {
        var last = entries.Max(entry => entry.Time);
        return last >= transaction.Time - s_beforeCommit && last <= transaction.Time + s_clockDifference;
    }
}
