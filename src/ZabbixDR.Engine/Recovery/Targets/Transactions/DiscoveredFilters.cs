namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Gives the server's changes of the filters of discovered rules their entries of the audit log.</summary>
/// <remarks>
/// A discovered rule has its own copy of its prototype's filter and overrides. The server commits the copy, and logs it
/// in its next transaction (lld_update_items in src/zabbix_server/lld/lld_item.c).
/// </remarks>
internal static class DiscoveredFilters
{
    public static bool IsOfServer(ZabbixAuditEntry entry) =>
        DiscoveryRuleChanges.IsChange(entry) && entry is { User: DiscoveryDeletions.Server, Address: "" };

    /// <summary>Moves each such entry to the last earlier transaction that wrote a filter and logged nothing.</summary>
    public static IReadOnlyList<PgWalTransaction> Join(
        IReadOnlyList<PgWalTransaction> transactions, ZabbixTables tables)
    {
        var open = transactions.Where(one => one.Audit.Count == 0 && tables.Logged(one) == 0)
            .Where(one => WroteFilter(one, tables)).ToList();
        var audits = new Dictionary<uint, IReadOnlyList<ZabbixAuditEntry>>();
        foreach (var logger in transactions.Where(one => tables.Logged(one) > 0 && one.Audit.Any(IsOfServer)))
        {
            var added = logger.Audit.Count(entry =>
                entry.Action == ZabbixAuditAction.Add && DiscoveryDeletions.TableOf(entry) == "items");
            var fitting = open.FindLastIndex(one =>
                DiscoveryDeletions.Precedes(one, logger.Audit[0]) && AddedItems(one, tables) == added);
            if (fitting >= 0)
            {
                var writer = open[fitting];
                open.RemoveAt(fitting);
                audits[logger.Xid] = [.. logger.Audit.Where(entry => !IsOfServer(entry))];
                audits[writer.Xid] = [.. logger.Audit.Where(IsOfServer).Select(one => one with { Xid = writer.Xid })];
            }
        }

        return [.. transactions.Select(one => one with { Audit = audits.GetValueOrDefault(one.Xid, one.Audit) })];
    }

    // The deletion of a lost rule takes its filter along.
    private static bool WroteFilter(PgWalTransaction transaction, ZabbixTables tables) =>
        tables.Deleted(transaction, "items") == 0 && transaction.Changes.Select(tables.NameOf).Any(table =>
            table == "item_condition" || table?.StartsWith("lld_override", StringComparison.Ordinal) is true);

    private static long AddedItems(PgWalTransaction transaction, ZabbixTables tables) =>
        transaction.Changes.Where(change => tables.NameOf(change) == "items").Sum(change => change.Inserted);
}
