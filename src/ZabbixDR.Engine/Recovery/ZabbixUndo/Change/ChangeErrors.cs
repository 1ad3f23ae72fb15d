using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Recovery.Targets.Transactions;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

/// <summary>Why a change of Zabbix's configuration is not undone.</summary>
internal static class ChangeErrors
{
    private const int MostNames = 20;

    /// <summary>The warning for one of several transactions: those of a user include the logins.</summary>
    public static string LeftOut(ZabbixChange change) => $"Transaction {change.Xid} is left out: {WhyLeftOut(change)}.";

    /// <error>A field that was set by the change has been changed again since.</error>
    public static DrException ChangeConflicts(uint transaction, IEnumerable<string> conflicts) => Of(
        transaction,
        $"these have been changed again since: {NameList.Of(conflicts, MostNames)}",
        "Undo the later change first, or overwrite it with -Force.");

    /// <error>A later change uses what the change added, or has taken a name that would come back.</error>
    public static DrException ChangeBlocked(uint transaction, IEnumerable<string> obstacles) => Of(
        transaction,
        NameList.Of(obstacles, MostNames),
        "Rename or delete the newer object in the frontend, or undo its change first.");

    /// <error>The change is from before an upgrade of Zabbix, and its rows do not fit the tables.</error>
    public static DrException ChangeOfOtherVersion(uint transaction, Version old, Version current) => Of(
        transaction,
        $"it is from Zabbix {old}, and its rows do not fit the tables of Zabbix {current}",
        "Create the objects again in the frontend. Restore-PgTable with -NewName shows the old rows.");

    /// <error>The change only created objects.</error>
    public static DrException ChangeOnlyCreates(uint transaction, string what) =>
        Of(transaction, what, "Leave it out. If the new objects are the mistake, delete them in Zabbix's frontend.");

    /// <error>The transaction changed nothing in Zabbix's configuration.</error>
    public static DrException ChangeWithoutConfiguration(ZabbixChange change) => Of(
        change.Xid,
        WhyLeftOut(change),
        "Choose another: Find-PgRecoveryTarget -After 2h -All -User *. For a dropped or truncated table, or for the "
            + "rows of another table, use Restore-PgTable.");

    /// <error>One of several transactions has a part of the mistake that the undo would have to leave out.</error>
    public static DrException ChangeIncomplete(uint transaction, IReadOnlyList<ZabbixAuditEntry> entries) => Of(
        transaction,
        $"it has only the audit entries of {NameList.Of(entries.Select(one => one.Name).Distinct(), most: 5)}. An "
            + "earlier transaction changed their rows, and the undo would be incomplete without it",
        "Pipe in that transaction instead of this one. To find it: Find-PgRecoveryTarget "
            + $"-After '{entries[0].Time - DiscoveryDeletions.LongestDelay:u}' "
            + $"-Before '{entries[^1].Time.AddSeconds(2):u}' -Table {TablesOf(entries)}");

    public static DrException OfLostTables(uint transaction, IEnumerable<string> tables) => Of(
        transaction,
        $"it dropped or truncated {NameList.Of(tables, most: 5)}, and an undo does not bring back whole tables",
        "Restore them with Restore-PgTable first. Then undo the other transactions without this one.",
        id: nameof(ChangeIncomplete));

    /// <error>A transaction has deleted rows that the undo did not find in the copy.</error>
    public static DrException DeletedRowsNotRestored(IEnumerable<(uint Xid, long Deleted, long Found)> transactions) =>
        DrException.Of(
            DrErrorKind.NotFound,
            null,
            "Restoring the deleted rows",
            NameList.Of(
                transactions.Select(one => $"transaction {one.Xid} deleted {one.Deleted} rows, but only "
                    + $"{one.Found} were found in the tables of history and trends"),
                most: 5),
            "For history and trends, repeat the command with -ValuesOnly, and name the items with -ItemId. For the "
                + "rows of another table, pipe the transaction into Restore-PgTable with -Exclusive and -NewName.");

    private static string TablesOf(IEnumerable<ZabbixAuditEntry> entries) => entries.Any(DiscoveredFilters.IsOfServer)
        ? "items, item_condition, lld_override* -All"
        : "hosts, items, triggers, graphs, hstgrp";

    private static string WhyLeftOut(ZabbixChange change) => change.DeletedRows > 0
        ? $"it changed no configuration, and this undo does not restore the {change.DeletedRows} rows that it deleted"
        : "it changed nothing in Zabbix's configuration";

    private static DrException Of(uint transaction, string finding, string remedy, [CallerMemberName] string id = "") =>
        DrException.Refusal(
            DrErrorKind.Precondition, null, $"Undoing transaction {transaction}", finding,
            remedy, id: id);
}
