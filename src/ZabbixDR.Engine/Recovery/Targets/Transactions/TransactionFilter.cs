using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Selects the transactions that a search asks for, and puts what it asks for first.</summary>
/// <param name="search">The criteria.</param>
internal sealed class TransactionFilter(TransactionSearch search)
{
    /// <summary>Selects by what the WAL says.</summary>
    /// <param name="all">The transactions.</param>
    /// <param name="messages">Is told if a table has no name to compare, or if only other tables were changed.</param>
    public IReadOnlyList<PgWalTransaction> ByChanges(
        IEnumerable<PgWalTransaction> all, IProgress<OperationMessage>? messages)
    {
        var byTable = all.Where(IsLargeEnough)
            .Where(one => !search.ExcludeHousekeeping || one.Housekeeping == PgHousekeeping.None)
            .ToLookup(IsOfTable);
        if (byTable[false].Where(HasNameless).ToList() is [_, ..] nameless)
        {
            var (numbers, again) =
                (nameless.Select(one => $"{one.Xid}"), $"Find-PgRecoveryTarget -After '{search.After:u}'");
            var areDrops =
                nameless.TrueForAll(one => one is { IsDestructive: true, Housekeeping: PgHousekeeping.None });
            var (which, advice) = areDrops
                ? ("dropped", $"To list the drops: {again} -ExcludeHousekeeping | Where-Object IsDestructive")
                : ("dropped or rewritten", $"To see them: {again}{(search.All ? " -All" : "")}");
            var warning = $"Some {which} relations can no longer be mapped to a table, so -Table does not find them. "
                + $"Transactions left out for this reason: {NameList.Of(numbers, most: 5)}. {advice}";
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }
        else if (!byTable[true].Any() && TablesOf(byTable[false]) is [_, ..] others)
        {
            var notice = $"No transaction matches -Table. The others changed {NameList.Of(others, most: 5)}.";
            messages?.Report(new OperationMessage(IsWarning: false, notice) { IsNotice = true });
        }

        if (!byTable[true].Any() && search is { Table: not null, All: false })
        {
            const string Hint = "Only drops, truncations and deletions were searched. -All finds other changes too.";
            messages?.Report(new OperationMessage(IsWarning: false, Hint) { IsNotice = true });
        }

        return [.. byTable[true]];
    }

    public bool IsOfTable(PgWalTransaction transaction) => search.Table is null
        || transaction.Changes.Any(change => IsAsked(change) && (change.Deleted > 0 || !IsOnlyHoldback(transaction)));

    /// <summary>Selects by what the audit log says, and describes each transaction.</summary>
    /// <param name="audited">The transactions, with their entries.</param>
    /// <param name="tables">Zabbix's tables; null if they are unknown.</param>
    /// <param name="isSought">Selects transactions; null for those with an entry that the search matches.</param>
    public IReadOnlyList<PgWalTransaction> ByAudit(
        IEnumerable<PgWalTransaction> audited, ZabbixTables? tables, Func<PgWalTransaction, bool>? isSought = null) =>
    [
        .. audited.Where(one => !search.IsByAudit || (isSought?.Invoke(one) ?? one.Audit.Any(search.Matches)))
            .Where(one => !search.ExcludeCreations || !IsCreation(one))
            .Where(one => search.All || search.Table is not null || !IsRoutine(one, tables))
            .Select(one => one with
            {
                Changes =
                    [.. one.Changes.OrderByDescending(IsAsked).ThenByDescending(change => IsHosts(change, tables))],
                Activity = tables is null ? null : ZabbixWords.Of(one, tables, search.Name ?? (_ => false)),
            }),
    ];

    // The table that lost the most rows is the likeliest one behind a mistyped name.
    private static List<string> TablesOf(IEnumerable<PgWalTransaction> transactions) =>
    [
        .. transactions.SelectMany(one => one.Changes)
            .OrderBy(change => change.Fate == PgRelationFate.Kept).ThenByDescending(change => change.Deleted)
            .Select(change => change.Table).Distinct(),
    ];

    private static bool IsCreation(PgWalTransaction transaction) =>
        transaction.Audit.Count > 0 && transaction.Audit.All(entry => entry.Action == ZabbixAuditAction.Add);

    // A logout deletes the user's previous session, and each run of discovery replaces what it has calculated.
    private static bool IsRoutine(PgWalTransaction transaction, ZabbixTables? tables) => !transaction.IsDestructive
        && (transaction.Audit is [{ Action: ZabbixAuditAction.Logout }]
            || transaction.Changes.All(change => change.Deleted == 0
                || TableKinds.IsRenewedByDiscovery(tables?.NameOf(change) ?? "")));

    // An undo writes its audit entries through a view of one row, which it drops in the same transaction.
    private static bool IsUndo(PgWalTransaction transaction) =>
        transaction.Changes.Any(change => change.Table.EndsWith(".auditlog", StringComparison.Ordinal))
        && transaction.Changes.Where(change => change.Table == change.File)
            .All(change => change is { Fate: PgRelationFate.Kept, Deleted: 0, Updated: 0 });

    // A recovery's preparation ends sessions and escalations, and updates users and tokens in the same transaction.
    // That is no loss in those tables, and would stand beside the mistake that a later search looks for.
    private bool IsOnlyHoldback(PgWalTransaction transaction) => !search.All && !search.IsByAudit
        && !transaction.IsDestructive
        && transaction.Changes.Where(change => change.Deleted > 0)
            .All(change => change.Table.Split('.', 2)[^1] is "sessions" or "escalations" or "mfa_totp_secret");

    // Dropped or emptied relations always match. Otherwise the number of changed rows decides.
    private bool IsLargeEnough(PgWalTransaction transaction)
    {
        var changed = transaction.Inserted + transaction.Updated + transaction.Deleted;
        return transaction.IsDestructive
            || transaction.Deleted >= Math.Max(1, search.MinimumRows)
            || (search.All && changed >= search.MinimumRows);
    }

    private bool IsAsked(PgRelationChange change)
    {
        string[] names = [change.Relation, change.Table];
        return search.Table is { } isAsked
            && (isAsked(change.File) || names.Any(name => isAsked(name) || isAsked(name.Split('.', 2)[^1])));
    }

    // A few hosts mean more than the thousands of rows that went with them.
    private static bool IsHosts(PgRelationChange change, ZabbixTables? tables) =>
        change is { Deleted: > 0 } && tables?.NameOf(change) == "hosts";

    // The indexes of a dropped partition have no name either, and say nothing more. A compression has lost no row.
    private static bool HasNameless(PgWalTransaction transaction) =>
        transaction.Changes.Any(change => change.Table == change.File) && !IsUndo(transaction)
        && transaction.Housekeeping != PgHousekeeping.Compression
        && (transaction.Housekeeping == PgHousekeeping.None || transaction.Changes.All(one => one.Parent is null));
}
