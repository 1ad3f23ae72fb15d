using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

/// <summary>
/// Tells a transaction that an undo may leave out, such as a login, from a part of the mistake. If only a wrong filter
/// is reverted, for example, discovery re-creates the deleted items without their history.
/// </summary>
internal static class LeftOutChanges
{
    /// <param name="leftOut">Those without anything to undo, each with what is known of its WAL.</param>
    /// <param name="undone">The others, as far as their WAL is known.</param>
    /// <param name="tables">Zabbix's tables.</param>
    /// <exception cref="DrException"><c>ChangeIncomplete</c>.</exception>
    public static void RequireHarmless(
        IReadOnlyList<(ZabbixChange Change, PgWalTransaction? Found)> leftOut, IEnumerable<PgWalTransaction> undone,
        ZabbixTables tables)
    {
        // Discovery logs in a transaction of its own, which may be left out if the one with the rows is undone.
        List<PgWalTransaction> all =
            [.. undone.Concat(leftOut.Select(one => one.Found).OfType<PgWalTransaction>()).OrderBy(one => one.Lsn)];
        var joined = new DiscoveryDeletions(tables)
            .Join(DiscoveredFilters.Join(all, tables), all.SelectMany(one => one.Audit));
        foreach (var (change, found) in leftOut)
        {
            var own = joined.FirstOrDefault(one => one.Lsn == found?.Lsn)?.Audit.ToHashSet();
            RequireNoLoss(change.Xid, change.Entries.Where(one => own?.Contains(one.Entry) is not false));
            var lost = (found?.Changes ?? [])
                .Where(one => one.Fate is PgRelationFate.Truncated or PgRelationFate.Dropped)
                .Select(tables.NameOf).OfType<string>().Where(TableKinds.IsConfiguration).ToList();
            if (lost.Count > 0)
            {
                throw ChangeErrors.OfLostTables(change.Xid, lost);
            }
        }
    }

    /// <summary>Refuses a transaction without rows whose entries name a deleted object or a changed filter.</summary>
    /// <exception cref="DrException"><c>ChangeIncomplete</c>.</exception>
    public static void RequireNoLoss(uint transaction, IEnumerable<DetailedAuditEntry> entries)
    {
        if (entries.Where(IsLoss).Select(one => one.Entry).ToList() is [_, ..] lost)
        {
            throw ChangeErrors.ChangeIncomplete(transaction, lost);
        }
    }

    // An HA node is no configuration.
    private static bool IsLoss(DetailedAuditEntry one) =>
        one.Entry is { Action: ZabbixAuditAction.Delete, Resource: not ZabbixAuditResource.HaNode }
        || (DiscoveredFilters.IsOfServer(one.Entry)
            && ZabbixChange.DetailsOf(one).Keys.Any(path => path.Split('.', '[') is [_, "filter" or "overrides", ..]));
}
