using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Adds the entries of Zabbix's audit log to transactions, and says where the log cannot help.</summary>
internal static class AuditedTransactions
{
    public const string Instead = "Search by -Table instead of -Name and -User.";
    private static readonly TimeSpan s_beforeCommit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_clockDifference = TimeSpan.FromSeconds(2);

    /// <summary>Gives each transaction its entries.</summary>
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
            return "Zabbix's audit log is disabled, so users and names are unknown for changes since then.";
        }

        var silent = transactions.Count(one =>
            one.Audit.Count == 0 && (tables.Logged(one) > 0 || tables.Deleted(one, "hosts") > 0));
        return silent == 0
            ? null
            : "Zabbix's audit log has no entry for some changes. It was disabled at the time, the entries are gone, or "
                + $"the change was made with SQL. Transactions without user and names: {silent}.";
    }

    /// <summary>What a search by name or user may have missed; null if the WAL shows nothing of that kind.</summary>
    /// <param name="transactions">The transactions, with their entries.</param>
    /// <param name="isWhole">Whether all WAL of the period was read.</param>
    /// <param name="tables">Zabbix's tables.</param>
    internal static string? LeftOut(IEnumerable<PgWalTransaction> transactions, bool isWhole, ZabbixTables tables)
    {
        var unlogged = transactions.Where(one => one is { Audit: [], Housekeeping: PgHousekeeping.None })
            .Select(one => (one.Xid, Table: one.Changes.Select(ConfigurationOf).OfType<string>().FirstOrDefault()))
            .Where(one => one.Table is not null).Select(one => $"{one.Xid} in {one.Table}").Reverse().ToList();
        var seen = unlogged.Count == 0
            ? ""
            : $" At least these transactions have no entry: {NameList.Of(unlogged, most: 5)}.";
        return isWhole && unlogged.Count == 0
            ? null
            : "Changes without an entry in Zabbix's audit log need a search without -Name and -User, such as "
                + $"-Table hostmacro -All.{seen}";

        string? ConfigurationOf(PgRelationChange change) =>
            tables.NameOf(change) is { } table && TableKinds.IsConfiguration(table)
                && (change.Inserted + change.Deleted > 0 || !TableKinds.HasState(table))
                ? table
                : null;
    }

    internal static bool MayHaveLogged(PgWalTransaction transaction, ZabbixTables tables) =>
        transaction.Housekeeping == PgHousekeeping.None && (transaction.IsPartial || tables.Logged(transaction) > 0);

    private static bool IsAtCommit(List<ZabbixAuditEntry> entries, PgWalTransaction transaction)
    {
        var last = entries.Max(entry => entry.Time);
        return last >= transaction.Time - s_beforeCommit && last <= transaction.Time + s_clockDifference;
    }
}
