using System.Runtime.CompilerServices;

namespace ZabbixDR.Engine.Recovery.Host.Change;

/// <summary>Why a change of Zabbix's configuration is not undone.</summary>
internal static class ChangeErrors
{
    private const int MostNames = 20;

    /// <summary>The warning for one of several transactions: those of a user include the logins.</summary>
    public static string LeftOut(uint transaction) =>
        $"Transaction {transaction} is left out: it changed nothing in Zabbix's configuration.";

    /// <error>A field that the change set was changed again since.</error>
    public static DrException ChangeConflicts(uint transaction, IEnumerable<string> conflicts) => Of(
        transaction,
        $"these were changed again since: {NameList.Of(conflicts, MostNames)}",
        "Undo the later change first, or overwrite it with -Force.");

    /// <error>A later change uses what the change added, or has taken a name that would come back.</error>
    public static DrException ChangeBlocked(uint transaction, IEnumerable<string> obstacles) => Of(
        transaction,
        NameList.Of(obstacles, MostNames),
        "Rename or delete the newer object in the frontend, or undo its change first.");

    /// <error>The change only created objects.</error>
    public static DrException ChangeOnlyCreates(uint transaction, string what) =>
        Of(transaction, what, "Leave it out. If the new objects are the mistake, delete them in Zabbix's frontend.");

    /// <error>The transaction changed nothing in Zabbix's configuration.</error>
    public static DrException ChangeWithoutConfiguration(uint transaction) => Of(
        transaction,
        "it changed nothing in Zabbix's configuration",
        "Choose another: Find-PgRecoveryTarget -After 2h -All -User *. For a dropped or truncated table, use "
            + "Restore-PgTable.");

    private static DrException Of(uint transaction, string finding, string remedy, [CallerMemberName] string id = "") =>
        DrException.Of(
            DrErrorKind.Precondition, null, $"Undoing transaction {transaction}", finding,
            $"{remedy} Nothing was changed.", id: id);
}
