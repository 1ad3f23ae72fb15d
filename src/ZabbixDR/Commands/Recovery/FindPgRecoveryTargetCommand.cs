using System.Management.Automation;
using ZabbixDR.Completers;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Pipeline.Cmdlets;
using ZabbixDR.Pipeline.Parameters;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Finds the transactions that dropped, truncated or deleted data, so that you can recover to just before one.
/// </summary>
/// <remarks>
/// <para>Use it when data is lost and you need the exact point in time. It reads the archived WAL between two times
/// with pg_waldump on a node. It returns each committed transaction that dropped, truncated or rewrote a relation or
/// deleted rows, with its time, its number, and the number of rows in each relation. With -All, it also returns the
/// others. They come in the order of the WAL, in which a recovery replays them. Changes of a subtransaction count for
/// its transaction, unless they were rolled back.</para>
/// <para>To recover to just before a transaction, pipe it into Restore-PgPointInTime with -Exclusive.</para>
/// <para>WAL contains the numbers of files, not names. The names are from the primary's current catalogue. A relation
/// that was dropped or rewritten since then has only the number of its file (tablespace, database, filenode), unless
/// -NamesFrom gives a kept drill. A dropped table is several files: its own, and those of its indexes and its TOAST
/// table. A dropped view, function or column has no file: it shows only with -All, as a change of the catalogue.
/// Temporary and unlogged tables are not in the WAL.</para>
/// <para>Warnings tell which part of the time range cannot be seen: WAL gaps, the time before the archive begins, and
/// WAL that the primary has not archived yet. If a transaction may have begun before the WAL that was read, IsPartial
/// is true and its counts may be too low. An earlier -After shows all of it.</para>
/// <para>The command changes nothing in the cluster. It needs the privileges of profile Operate. It fetches the
/// segments one by one, at low priority, into a folder in /var/tmp of the node, and removes the folder at the end, also
/// after Ctrl+C. It reads all WAL before it returns anything, because a restore may follow in the pipeline. Give the
/// shortest time range that you can.</para>
/// </remarks>
/// <example>
/// <code>Find-PgRecoveryTarget -After '2026-03-14 02:00+00' -Before '2026-03-14 03:00+00'</code>
/// <para>Shows what was dropped, truncated and deleted in this hour.</para>
/// </example>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After '2026-03-14 02:00+00' -MinimumRows 1000 | Select-Object -First 1 |
///     Restore-PgPointInTime -Exclusive -WhatIf
/// </code>
/// <para>Shows how the cluster would be restored to just before the first of these transactions.</para>
/// </example>
/// <seealso cref="TestPgRecoveryTargetCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso cref="RestorePgTableCommand"/>
/// <seealso cref="RestoreZabbixHostCommand"/>
[Cmdlet(VerbsCommon.Find, "PgRecoveryTarget")]
[OutputType(typeof(PgWalTransaction))]
public sealed class FindPgRecoveryTargetCommand : DeploymentCmdlet
{
    /// <summary>Time of the earliest commit, with its offset: 2026-03-14 02:40:00+00.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [Moment]
    [ValidateNotNullOrEmpty]
    public string After { get; set; } = "";

    /// <summary>Time of the latest commit. Default: now.</summary>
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
    /// number of a file. Wildcards are permitted. Dropped tables have no name any more.
    /// </summary>
    [Parameter, Alias("Relation")]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Table { get; set; }

    /// <summary>Also returns transactions that dropped, truncated and deleted nothing.</summary>
    [Parameter]
    public SwitchParameter All { get; set; }

    /// <summary>
    /// Minimum number of deleted rows, for transactions that dropped or truncated nothing. With -All, inserted and
    /// updated rows count too. Default: 0.
    /// </summary>
    [Parameter]
    [ValidateRange(0, long.MaxValue)]
    public long MinimumRows { get; set; }

    /// <summary>
    /// Node on which the WAL is read. Default: the primary, or another PostgreSQL node if there is none.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>Number of the repository, 1 to 256. Default: the one that has most of the WAL.</summary>
    [Parameter]
    [ValidateRange(1, 256)]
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
    [Parameter, Alias("TimeLimit")]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromHours(1);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var before = Before is null ? DateTimeOffset.UtcNow : TargetTime.Parse(Before, TimeZone);
        var search = new TransactionSearch(TargetTime.Parse(After, TimeZone), before)
        {
            All = All,
            MinimumRows = MinimumRows,
            Node = Node,
            Repository = Repository,
            Timeline = Timeline,
            NamesFrom = NamesFrom,
            TimeLimit = Timeout,
        };
        using var progress = Progress("Looking for transactions in the archived WAL");
        var found = new List<PgWalTransaction>();
        var nameless = 0;
        var transactions = FindTransactions.RunAsync(Deployment, search, progress, Messages(), cancellation);
        await foreach (var transaction in transactions)
        {
            var isMeant = Table is null || transaction.Changes.Any(IsMeant);
            found.AddRange(isMeant ? [transaction] : []);
            nameless += !isMeant && transaction.Changes.Any(change => change.Relation == change.File) ? 1 : 0;
        }

        if (nameless > 0)
        {
            WriteWarning("Dropped tables have no name any more, so -Table does not find them. "
                + $"Transactions left out for this reason: {nameless}. Search without -Table, or use -NamesFrom.");
        }

        WriteObject(found, enumerateCollection: true);
    }

    private bool IsMeant(PgRelationChange change)
    {
        string[] names = [change.Relation, change.Relation.Split('.', 2)[^1], change.File];
        return Table!.Select(name => WildcardPattern.Get(name, WildcardOptions.IgnoreCase))
            .Any(pattern => names.Any(pattern.IsMatch));
    }
}
