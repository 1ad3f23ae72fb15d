using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Recovery.Targets.Transactions;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Finds the transactions that dropped, truncated or deleted data, so that you can recover to just before one.
/// </summary>
/// <remarks>
/// <para>Use it when data is lost and you need the exact point in time. It reads the archived WAL between two times
/// with pg_waldump on a node. It returns each committed transaction that dropped, truncated or rewrote a relation or
/// deleted rows, with its time, its number, and the number of rows in each relation. With -All, it also returns the
/// others. They are returned in WAL order, which is the order in which a recovery replays them. Changes of a
/// subtransaction count toward its parent transaction, unless they were rolled back.</para>
/// <para>Zabbix's audit log adds the user and the names: "Admin deleted 50 hosts: web01, web02, web03, …". -Name and
/// -User search in it first, and then read only the WAL around its entries. They cannot find a change without an entry.
/// Use -Table for that: hostmacro for a host's macro that was changed through the API, and hosts_templates for an
/// unlinked template. A warning says if the log is off.</para>
/// <para>The work of Zabbix's housekeeper, the compression of chunks and the retention of chunks and partitions are
/// marked, and -ExcludeHousekeeping leaves them out. The WAL does not say who made a change: a partition that was
/// dropped by hand is marked as retention too. Chunks and partitions count toward their parent table.</para>
/// <para>If the results go straight to the screen, compression is only counted. A pipeline, a variable, a file and a
/// script receive all transactions, so add | Format-Table to see them.</para>
/// <para>To undo a transaction, pipe it into Undo-ZabbixChange or Restore-ZabbixHost, or with -Exclusive into
/// Restore-PgPointInTime or Restore-PgTable.</para>
/// <para>WAL contains file numbers, not names. The names are from the primary's current catalogue. A relation that was
/// dropped or rewritten since then has only the number of its file (tablespace, database, filenode), unless you specify
/// -NamesFrom the result of Invoke-PgRestoreDrill -Keep for an earlier time. From PostgreSQL 16 on, the drop itself
/// usually has the table's name. A dropped table consists of several files: its own, and those of its indexes and its
/// TOAST table. A dropped view, function or column has no file: it shows only with -All, as a change of the catalogue.
/// Temporary and unlogged tables are not in the WAL.</para>
/// <para>Warnings show which part of the time range cannot be seen: WAL gaps, the time before the archive begins, and
/// WAL that the primary has not archived yet. If a transaction may have begun before the WAL that was read, IsPartial
/// is true and its counts may be too low. An earlier -After shows all of it.</para>
/// <para>The command changes no data. It needs the privileges of the Operate profile. It fetches and reads several
/// segments at once, at the lowest priority, and leaves a large host half of its cores. The segments are stored in a
/// folder in /var/tmp on the node, which it removes at the end, even after Ctrl+C. The progress shows the remaining
/// time.</para>
/// <para>If you type it at the prompt without a pipeline, results appear while it reads. Otherwise it reads all WAL
/// before it returns anything, because a restore may follow. Give the shortest time range that you can.</para>
/// </remarks>
/// <example>
/// <code>Find-PgRecoveryTarget -After '2026-03-14 02:00+00' -Before '2026-03-14 03:00+00' -ExcludeHousekeeping</code>
/// <para>Shows what was dropped, truncated and deleted in this hour, without routine work.</para>
/// </example>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After '2026-03-14 02:00+00' -Name web01 -Table hosts | Select-Object -Last 1 |
///     Restore-PgPointInTime -Exclusive -WhatIf
/// </code>
/// <para>Shows how the database would be restored to just before host web01 was deleted.</para>
/// </example>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After (Get-Date).AddHours(-2) -Table history_text -ExcludeHousekeeping |
///     Select-Object -First 1 | Restore-PgTable history_text -NewName history_before -Exclusive
/// </code>
/// <para>Restores a table beside the one in use, as it was before the first deletion that was not routine.</para>
/// </example>
/// <example>
/// <code>(Find-PgRecoveryTarget 2h -User anna -All).Audit</code>
/// <para>Lists everything that this Zabbix user added, updated and deleted in the last two hours.</para>
/// </example>
/// <seealso cref="TestPgRecoveryTargetCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso cref="RestorePgTableCommand"/>
/// <seealso cref="RestoreZabbixHostCommand"/>
/// <seealso cref="UndoZabbixChangeCommand"/>
[Cmdlet(VerbsCommon.Find, "PgRecoveryTarget")]
[OutputType(typeof(PgWalTransaction))]
public sealed class FindPgRecoveryTargetCommand : DeploymentCmdlet
{
    /// <summary>Time of the earliest commit, with its offset: 2026-03-14 02:40:00+00. Or its age: 90m, 2d.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [Moment]
    [ValidateNotNullOrEmpty]
    public string After { get; set; } = "";

    /// <summary>Time or age of the latest commit. Default: now.</summary>
    [Parameter(Position = 1)]
    [Moment]
    [ValidateNotNullOrEmpty]
    public string? Before { get; set; }

    /// <summary>Time zone of times without an offset, such as Europe/Berlin.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(TimeZoneCompleter))]
    [ValidateNotNullOrEmpty]
    public string? TimeZone { get; set; }

    /// <summary>
    /// Return only transactions that changed one of these tables or indexes: a name with or without its schema, or the
    /// number of a file. Wildcards are permitted. A table includes its partitions and chunks. A dropped table may have
    /// no name any more. A transaction that has deleted only sessions, escalations or second factors, as a recovery
    /// does, counts for its other tables only with -All.
    /// </summary>
    [Parameter]
    [SupportsWildcards, ValidateNotNullOrEmpty]
    public string[]? Table { get; set; }

    /// <summary>
    /// Return only transactions that changed a host, template, item or other object of Zabbix with one of these names,
    /// according to the audit log. Wildcards are permitted.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty]
    public string[]? Name { get; set; }

    /// <summary>
    /// Return only transactions of these Zabbix users, according to the audit log. The Zabbix server is System.
    /// Wildcards are permitted.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty]
    public string[]? User { get; set; }

    /// <summary>
    /// With -Name or -User, returns the change of an LLD rule together with the later deletions by discovery whose
    /// names fit its item or host prototypes, on any host. Either of them may match. The change of a rule prototype
    /// also comes with Zabbix's changes of the discovered rules. Implies -All.
    /// </summary>
    [Parameter]
    public SwitchParameter IncludeDiscovery { get; set; }

    /// <summary>Leaves out the transactions that are marked as housekeeper, compression or retention.</summary>
    [Parameter]
    public SwitchParameter ExcludeHousekeeping { get; set; }

    /// <summary>
    /// Makes the primary archive its current WAL segment first, so that the commits of the last few minutes are found
    /// too.
    /// </summary>
    [Parameter]
    public SwitchParameter ArchiveWal { get; set; }

    /// <summary>Also returns transactions that dropped, truncated and deleted nothing.</summary>
    [Parameter]
    public SwitchParameter All { get; set; }

    /// <summary>
    /// Minimum number of deleted rows, for transactions that dropped or truncated nothing. With -All, inserted and
    /// updated rows count too. Default: 0.
    /// </summary>
    [Parameter, ValidateRange(0, long.MaxValue)]
    public long MinimumRows { get; set; }

    /// <summary>
    /// Node on which the WAL is read. Default: the primary, or another PostgreSQL node if there is none.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>Number of the repository, 1 to 256. Default: the one that has most of the WAL.</summary>
    [Parameter, ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>Timeline whose WAL is read. Default: the newest.</summary>
    [Parameter]
    [ValidateRange(1, int.MaxValue)]
    public int? Timeline { get; set; }

    /// <summary>
    /// Result of Invoke-PgRestoreDrill -Keep, for a time before the loss. Its catalogue has the names of what was
    /// dropped since.
    /// </summary>
    [Parameter, Deserialized(typeof(PgRestoreDrill))]
    public PgRestoreDrill? NamesFrom { get; set; }

    /// <summary>
    /// Maximum time to read the WAL, such as 4h; up to 49d. A longer time range needs more. Default: 1 hour.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromHours(1);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var now = DateTimeOffset.UtcNow;
        var before = Before is null ? now : TargetTime.ParseOrAge(Before, TimeZone, now);
        var results = new FoundTransactions(this);
        var search = new TransactionSearch(TargetTime.ParseOrAge(After, TimeZone, now), before)
        {
            All = All,
            IncludeDiscovery = IncludeDiscovery,
            ArchiveWal = ArchiveWal,
            Table = NameFilter.Matcher(Table),
            Name = NameFilter.Matcher(Name),
            User = NameFilter.Matcher(User),
            NamePatterns = Name ?? [],
            UserPatterns = User ?? [],
            ExcludeHousekeeping = ExcludeHousekeeping,
            MinimumRows = MinimumRows,
            Node = Node,
            Repository = Repository,
            Timeline = Timeline,
            NamesFrom = NamesFrom,
            TimeLimit = Timeout,
            Early = EarlyOutput<PgWalTransaction>(results.Write),
        };
        using var progress = Progress("Looking for transactions in the archived WAL");
        results.Finish(await FindTransactions.RunAsync(Deployment, search, progress, Messages(), cancellation));
    }
}
