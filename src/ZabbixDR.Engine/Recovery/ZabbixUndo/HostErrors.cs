namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>The errors of bringing hosts back.</summary>
internal static class HostErrors
{
    private const string FindUnlinking =
        "Find-PgRecoveryTarget -After (Get-Date).AddDays(-2) -Table hosts_templates";

    /// <summary>The warning before a deletion by discovery is undone without its cause.</summary>
    public const string DiscoveryDeletesAgain =
        "These are discovered objects. Discovery deletes them again at its next run, unless its rule finds them then. "
        + "Disable the rule first, or undo its change together with the deletions: pipe Find-PgRecoveryTarget with "
        + "-IncludeDiscovery into Undo-ZabbixChange.";

    private const string BackAlready = "It has already been restored. If it lacks values, add -ValuesOnly.";

    // After a rename by hand, an agent registers again within minutes, which is sooner than a copy is made.
    private const string StopRegistration =
        "If autoregistration created it, add -RenameNewHost instead; otherwise it will take the name again.";

    /// <error>The configuration is back, but not all values of its items are.</error>
    public static DrException ValuesNotRestored(DrException cause) => DrException.Refusal(
        cause.Kind,
        null,
        "Restoring the values",
        cause.Message,
        cause.Cause is Postgres.ServerCrash
            ? "The configuration is back."
            : "The configuration is back. Fix the cause, and repeat the command with -ValuesOnly.",
        cause);

    /// <error>-SkipValues was given together with a parameter that asks for values.</error>
    public static DrException ValueOptionsConflict(string other) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Reading the parameters",
        $"-SkipValues leaves out the values that {other} asks for",
        "Specify only one of them.");

    /// <error>Values were asked for, but Zabbix does not have their host or item.</error>
    public static DrException ValuesWithoutItem(string what) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Finding the items for the values",
        $"Zabbix has no {what}",
        "If it was deleted, bring it back first: undo its deletion without -ValuesOnly.");

    /// <error>Zabbix's audit log has no deletion of this host.</error>
    public static DrException DeletionUnknown(INode primary, string host) => DrException.Refusal(
        DrErrorKind.NotFound,
        primary.Name,
        $"Finding the deletion of host {host}",
        "Zabbix's audit log has no deletion of it",
        "Use the technical name of the host, and check its case. If the audit log is off, find the transaction: "
            + "Find-PgRecoveryTarget -After (Get-Date).AddHours(-2) -Table hosts. Then specify its ID with "
            + "-TargetXid.");

    /// <error>The audit log has the deletion in a compressed chunk, and the WAL does not show its transaction.</error>
    public static DrException DeletionUnplaced(INode primary, string host, DateTimeOffset time, int candidates)
    {
        var search = $"Find-PgRecoveryTarget -After '{time.AddMinutes(-1):u}' -Before '{time.AddMinutes(10):u}' "
            + "-Table hosts -ArchiveWal";
        var (found, remedy) = candidates == 0
            ? ("no transaction", "If that was in the last few minutes, the primary may not have archived it yet: wait, "
                + $"or run {search}. That also warns of missing WAL. Then repeat the command.")
            : ($"{candidates} transactions", $"List them: {search}. Then specify the ID with -TargetXid.");
        return DrException.Refusal(
            DrErrorKind.NotFound,
            primary.Name,
            $"Finding the deletion of host {host}",
            $"it was deleted at {time:u}, and the archived WAL has {found} that deleted hosts then",
            remedy);
    }

    /// <param name="host">The name that was asked for.</param>
    /// <param name="taken">The name of the host that exists.</param>
    /// <param name="isBack">Whether that is the deleted host itself.</param>
    /// <param name="isTemplate">Whether it is a template, of which no unlinking was found.</param>
    /// <error>Zabbix has a host or a template with this name.</error>
    public static DrException HostExists(
        INode primary, string host, string taken, bool isBack = false, bool isTemplate = false)
    {
        const string Earlier = $"For an earlier one, specify -TargetXid: {FindUnlinking} shows it.";
        var first = isBack ? BackAlready : $"If it is a new one, rename it first. {StopRegistration}";
        var (tried, found, remedy) = isTemplate
            ? ($"Finding the unlinking of template {host}",
                "the template exists, and the archived WAL of the past 24 hours has no unlinking of it",
                "If that was in the last few minutes, run Find-PgRecoveryTarget -After 10m -ArchiveWal, and repeat "
                + $"the command. {Earlier} To bring back a deleted template of this name, rename the new one first.")
            : ($"Finding the deletion of host {host}",
                $"there is a host with the name {taken}",
                $"{first} To undo an unlinking of the past 24 hours, name the template, once the WAL is archived. "
                + Earlier);
        return DrException.Refusal(DrErrorKind.Precondition, primary.Name, tried, found, remedy);
    }

    /// <error>Another host has the technical name of a host that an undo would bring back.</error>
    public static DrException HostNameTaken(INode primary, string names) => DrException.Refusal(
        DrErrorKind.Precondition,
        primary.Name,
        "Checking the names of the deleted hosts",
        $"there is a new host with the name {names}",
        $"Rename or delete it, and try again. {StopRegistration}");

    /// <error>Another host has the visible name of a deleted host.</error>
    public static DrException VisibleNameTaken(INode primary, string names) => DrException.Refusal(
        DrErrorKind.Precondition,
        primary.Name,
        "Checking the names of the deleted hosts",
        $"there is a new host with the visible name {names}",
        "Rename it, and try again.");

    /// <error>The transaction did not delete or unlink the named host or template.</error>
    public static DrException HostNotInTransaction(
        uint transaction, string host, IReadOnlyList<HostMistake.Loss> losses) => DrException.Refusal(
        DrErrorKind.NotFound,
        null,
        $"Finding {host} in transaction {transaction}",
        losses.Count == 0
            ? "it deleted no host and unlinked no template"
            : $"it removed only {HostMistake.List(losses.Select(loss => $"{loss}"))}",
        $"Find the right transaction, and specify it with -TargetXid: {FindUnlinking}, or -Table hosts.");

    /// <error>The transaction deleted no host and unlinked no template, or all of it is back.</error>
    public static DrException NothingToRestore(uint transaction) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Undoing transaction {transaction}",
        "it deleted no host and removed no link to a template that is missing now",
        "If a cleared template was linked again by hand, unlink and clear it first: its old items then come back "
            + "with their values.");

    /// <error>Writing to Zabbix's tables would run code of their owner with the privileges of a superuser.</error>
    public static DrException HostTablesRunFunctions(INode primary, string functions) => DrException.Refusal(
        DrErrorKind.Precondition,
        primary.Name,
        "Checking Zabbix's tables",
        $"{functions} would run with superuser privileges",
        "Remove or disable it, and try again.");
}
