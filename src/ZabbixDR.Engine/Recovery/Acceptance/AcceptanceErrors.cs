using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Acceptance;

/// <summary>The errors of a recovery whose data has not passed the acceptance test.</summary>
/// <param name="node">The node with the recovered data.</param>
/// <param name="what">The step.</param>
/// <param name="server">The server on that data.</param>
internal sealed class AcceptanceErrors(string node, string what, StandaloneServer server)
{
    /// <summary>The remedy for unlogged tables, without the command that continues.</summary>
    public const string SaveUnloggedRows = $"{NotInUse} No backup has their rows. If the old server still has them, "
        + "dump them there with pg_dump, and load them afterwards.";

    private const string NotInUse = "This data is not in use.";

    private string Database => server.Settings.Database;

    private string ToAcceptLoss => $"To accept the loss: {RunCommands.Resume(server.Run).With("AcceptLoss")}.";

    private CmdletCall ResumeDamaged => RunCommands.Resume(server.Run).With("AcceptDamage");

    /// <summary>Whether the same data would fail with the error of this id again, whatever is repaired.</summary>
    public static bool IsFinal(string id) => id is nameof(LastCommitMissed) or nameof(LastWalMissing)
        or nameof(LastCommitOnNewerTimeline) or nameof(RecoveredDataDamaged) or nameof(DatabaseMissing)
        or nameof(UnloggedTablesEmpty);

    /// <summary>Throws if the database cannot be opened at all. No switch accepts that.</summary>
    public void RequireDatabase(DataCheck data)
    {
        // InitPostgres in src/backend/utils/init/postinit.c.
        if (Find($"database \"{Database}\" does not exist", "cannot connect to invalid database") is { } lost)
        {
            throw DatabaseMissing(lost);
        }

        // src/backend/utils/fmgr/dfmgr.c. Without its version of TimescaleDB, a database answers no query.
        if (Find("could not access file") is { } library)
        {
            throw ExtensionLibraryMissing(library);
        }

        string? Find(params string[] texts) => data.Errors.FirstOrDefault(
            error => texts.Any(text => error.Contains(text, StringComparison.Ordinal)));
    }

    /// <summary>The error for damage, an incomplete check or unlogged tables; null if the data has passed.</summary>
    public DrException? Of(DataCheck data) => (OfPages(data), data.Unlogged) switch
    {
        (var fault, null) => fault,
        (null, { } tables) => UnloggedTablesEmpty(tables),

        // One switch accepts both, so the user must see both.
        ({ } fault, { } tables) => fault.With($"These unlogged tables are empty too: {tables.Listed}."),
    };

    /// <summary>What the result says if the user accepts the fault of <see cref="Of"/>.</summary>
    public string Accepted(DataCheck data)
    {
        var empty = data.Unlogged is { } tables
            ? $"The unlogged tables have lost their rows: {tables.Listed}. {tables.RemedyIn(Database)}"
            : null;
        return string.Join(' ', new[] { OfPages(data) is null ? null : AcceptedPages(data), empty }.OfType<string>());
    }

    private DrException? OfPages(DataCheck data) => data switch
    {
        { Damage.Repairs: [_, ..] } => RecoveredDataNeedsRepair(data.Damage),
        { Damage: { } damage } => RecoveredDataDamaged(damage),
        { WhyIncomplete: { } why } => RecoveredDataUnchecked(why),
        _ => null,
    };

    private string AcceptedPages(DataCheck data) => data.Damage switch
    {
        null => $"Database {Database} went into service unchecked: {data.WhyIncomplete}",
        { Repairs: [] } => $"Damage was accepted: {data.Damage.Finding}. Repair or empty those tables, and take a "
            + "full backup.",
        var damage => $"Damage was accepted: {damage.Finding}. Run this in database {Database}, and take a full "
            + $"backup: {string.Join("; ", damage.Repairs)}",
    };

    /// <error>A recovery to the latest state has ended before the last commit in the archive or the old WAL.</error>
    public DrException LastCommitMissed(MissedCommits missed) =>
        DrException.Of(DrErrorKind.InvalidData, node, what, $"{missed}", $"{NotInUse} {ToAcceptLoss}").CausedBy(missed);

    /// <error>It could not be verified that a recovery has reached the last commit.</error>
    public DrException LastCommitUnknown(MissedCommits missed) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        what,
        $"{missed}",
        $"{NotInUse} To continue without this check: {RunCommands.Resume(server.Run).With("AcceptLoss")}.");

    /// <error>The recovery ended before the last commits, which are not in the archive.</error>
    public DrException LastWalMissing(MissedCommits missed) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        what,
        $"{missed}",
        $"The last commits are in {server.Elsewhere}/pg_wal only. {NotInUse} Find out why archiving does not work "
            + $"(Get-PgArchiverStatus). {ToAcceptLoss}").CausedBy(missed);

    /// <error>The old server was on a timeline that was not archived when the recovery was planned.</error>
    public DrException LastCommitOnNewerTimeline(int timeline, int followed) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        what,
        $"the last commit is on timeline {timeline}, but the recovery has followed timeline {followed}, because "
            + "the newer one was not archived before this run",
        NotInUse).CausedBy(new CommitsOnTimeline(timeline));

    /// <error>A table of the recovered database is damaged, or lacks rows.</error>
    private DrException RecoveredDataDamaged(DamagedData damage) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        what,
        $"the recovered data is damaged: {damage.Finding}",
        $"The damaged data is not in use. To use it anyway: {ResumeDamaged}.").CausedBy(damage);

    /// <error>Tables of Zabbix were unlogged, so the recovery has brought them back empty.</error>
    private DrException UnloggedTablesEmpty(UnloggedTables tables) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        what,
        $"these tables of Zabbix are unlogged, and have come back empty: {tables.Listed}",
        $"{SaveUnloggedRows} To continue with the empty tables: {ResumeDamaged}.").CausedBy(tables);

    /// <error>The recovered database has damage that REINDEX or ANALYZE cures.</error>
    private DrException RecoveredDataNeedsRepair(DamagedData damage)
    {
        var psql = new Psql(server.Reached).ByHand.Concat(
            damage.Repairs.Prepend("SET default_transaction_read_only = off").SelectMany(sql => new[] { "-c", sql }));
        return DrException.Of(
            DrErrorKind.InvalidData,
            node,
            what,
            $"the recovered data is damaged: {damage.Finding}",
            $"{NotInUse} This damage can be repaired without a loss. Run this on {node}, and resume the run:\n"
                + $"  sudo -u {ShellQuoting.Quote([server.Settings.User, .. psql])}\n"
                + $"To use the data with its damage: {ResumeDamaged}.").CausedBy(damage);
    }

    /// <error>The tables of the recovered database could not be checked.</error>
    private DrException RecoveredDataUnchecked(string why) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        what,
        $"database {Database} could not be checked: {why}",
        $"{NotInUse} To use it unchecked: {ResumeDamaged}.");

    /// <error>The recovered database needs a library that is not installed, such as an older TimescaleDB.</error>
    private DrException ExtensionLibraryMissing(string error) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        what,
        $"the recovered database needs a library that is not installed: {error}",
        "The backup may be older than an upgrade of that extension. Install the version that it needs on all "
            + "database hosts, alongside the one in use, and resume the run.");

    /// <error>The recovered server has no usable Zabbix database.</error>
    private DrException DatabaseMissing(string error) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        what,
        $"the recovered server has no usable database {Database}: {error}",
        "If that database was dropped: PostgreSQL deletes its files just before the commit. Then do not "
            + "resume the run. Find the transaction with Find-PgRecoveryTarget, "
            + "and pipe it into Restore-PgPointInTime -Exclusive.");
}
