using ZabbixDR.Engine.Recovery.ZabbixUndo;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Undoes deletions and updates in Zabbix's configuration. Later changes are kept, and Zabbix keeps running.
/// </summary>
/// <remarks>
/// <para>Use it if somebody deleted or changed something by mistake: items, triggers, graphs, discovery rules, macros,
/// dashboards, maps, actions, media types, maintenances, services, groups, users, proxies or global settings, including
/// in a mass update. Find-PgRecoveryTarget finds the change. It lists an update only with -All.</para>
/// <para>Deleted objects come back with their old ids, and items with their values. Changed fields get their old
/// values. What an update added, such as a tag, is removed. Events, alerts and sessions do not come back. A change that
/// only created objects is refused: delete them in the frontend.</para>
/// <para>A field that was changed again since is a conflict. The error names it, and nothing is written without
/// -Force. If a later change uses what this one added, or has taken a name that would come back, -Force does not help:
/// remove that first. If the undo makes an old user, password or API token valid again, the confirmation prompt says
/// so.</para>
/// <para>The command restores a backup set to a temporary instance, without history, trends and events. It reads that
/// copy just before and just after each change. It then undoes all changes in one transaction, the newest first, with
/// entries by the user ZabbixDR in the audit log. If one cannot be undone, none is. There is one confirmation prompt,
/// and one result for each change. The active Zabbix server is told to reload its configuration, and passes it on to
/// its proxies.</para>
/// <para>Values are restored after the configuration. If Zabbix may have deleted some of them, they come from a second
/// copy, which has the tables that have lost rows. Values of an item that still exists come back too: pipe in the
/// transaction that cleared its history, or those of the housekeeper. If this part fails (ValuesNotRestored), the
/// configuration stays, and -ValuesOnly retries it.</para>
/// <para>If the missing values do not fit on the disks of the primary or of a standby, the command refuses to restore
/// them and reports the sizes. It also stops while it writes, if disk space runs low or the archiver does not keep up.
/// The result counts the values that were committed, and running the command again adds the rest.</para>
/// </remarks>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After 2h -User Admin -All -ArchiveWal | Select-Object -Last 1 | Undo-ZabbixChange
/// </code>
/// <para>Undoes the last change by the user Admin.</para>
/// </example>
/// <example>
/// <code>Find-PgRecoveryTarget -After 1d -Name 'Network overview' | Undo-ZabbixChange -WhatIf</code>
/// <para>Shows what would come back with a deleted dashboard. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Undo-ZabbixChange 48112 -Force</code>
/// <para>Undoes a transaction by its number, including the fields that were changed again since.</para>
/// </example>
/// <seealso cref="FindPgRecoveryTargetCommand"/>
/// <seealso cref="RestoreZabbixHostCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsCommon.Undo, "ZabbixChange",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Transaction")]
[OutputType(typeof(ZabbixChangeUndo), typeof(ZabbixUndoPreview))]
public sealed class UndoZabbixChangeCommand : ZabbixUndoCmdlet
{
    private readonly List<ChangeTarget> _targets = [];

    /// <summary>Transactions from Find-PgRecoveryTarget.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Transaction", ValueFromPipeline = true)]
    [ValidateNotNullOrEmpty]
    [Transaction, Deserialized(typeof(PgWalTransaction))]
    public PgWalTransaction[] Transaction { get; set; } = [];

    /// <summary>Numbers of the transactions, 3 or higher.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Xid")]
    [Alias("Xid")]
    [Transaction, ValidateRange(3u, uint.MaxValue)]
    public uint[] TargetXid { get; set; } = [];

    /// <summary>Timeline of these transactions. Default: the one that the database is on.</summary>
    [Parameter(ParameterSetName = "Xid")]
    [ValidateRange(1, int.MaxValue)]
    public int? TargetTimeline { get; set; }

    /// <summary>
    /// Overwrites the fields that were changed again since. It does not suppress the confirmation prompt.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>
    /// Ids of the items whose missing values come back, as they were just before the transactions. Default: the items
    /// that the transactions have affected.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, ValidateRange(1L, long.MaxValue)]
    public long[] ItemId { get; set; } = [];

    /// <inheritdoc/>
    protected override string EmptyPipelineNotice =>
        "The pipeline has no transaction, so nothing was undone. Find-PgRecoveryTarget lists updates only with -All, "
        + "and the last few minutes only with -ArchiveWal.";

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _targets.AddRange(Transaction.Select(one => new ChangeTarget(one.Xid, one.TargetTimeline, one)));
        _targets.AddRange(TargetXid.Select(xid => new ChangeTarget(xid, TargetTimeline, null)));
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        if (await PrepareAsync(cancellation) is { } undo && AskToChange(QuestionOf(undo)) is { } permit)
        {
            await UndoAsync(undo, permit, "Undo changes in Zabbix", cancellation);
        }
    }

    private async Task<ZabbixUndo<ZabbixChangeUndo>?> PrepareAsync(CancellationToken cancellation)
    {
        using var progress = Progress("Find the transactions");
        var options = Options() with { Overwrites = Force, Items = ItemId };
        return await UndoChange.PrepareAsync(Deployment, _targets, options, progress, Messages(), cancellation);
    }
}
