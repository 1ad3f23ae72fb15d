using System.Management.Automation;
using ZabbixDR.Completers;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Host.Change;
using ZabbixDR.Pipeline.Cmdlets;
using ZabbixDR.Pipeline.Parameters;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Takes back one deletion or update of Zabbix's configuration. Later changes are kept, and Zabbix keeps running.
/// </summary>
/// <remarks>
/// <para>Use it if somebody deleted or changed something by mistake: items, triggers, graphs, discovery rules, macros,
/// dashboards, maps, actions, media types, maintenances, services, groups, users, proxies or global settings, also in a
/// mass update. Find-PgRecoveryTarget finds the change. It lists an update only with -All.</para>
/// <para>Deleted objects come back with their old ids, and items with their values. Changed fields get their old
/// values. What an update added, such as a tag, is removed. Events, alerts and sessions do not come back. A change that
/// only created objects is refused: delete them in the frontend.</para>
/// <para>A field that was changed again since is a conflict. The error names it, and nothing is written without
/// -Force. If a later change uses what this one added, or has taken a name that would come back, -Force does not help:
/// remove that first. The question says when a user, a password or an API token works again.</para>
/// <para>The command restores a backup set to a temporary instance twice, as Invoke-PgRestoreDrill does: to just after
/// the change, and to just before it. It then writes the difference in one transaction, with an entry of the user
/// ZabbixDR in the audit log. A repeat changes nothing. The active Zabbix server is told to read its configuration, and
/// passes it on to its proxies.</para>
/// <para>Several changes are undone one by one, the newest first. If one fails, the older ones stay.</para>
/// </remarks>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After 2h -User Admin -All -ArchiveWal | Select-Object -Last 1 | Undo-ZabbixChange
/// </code>
/// <para>Takes back the last change of the user Admin.</para>
/// </example>
/// <example>
/// <code>Find-PgRecoveryTarget -After 1d -Name 'Network overview' | Undo-ZabbixChange -WhatIf</code>
/// <para>Shows what would come back with a deleted dashboard. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Undo-ZabbixChange 48112 -Force</code>
/// <para>Takes back a transaction by its number, also in the fields that were changed again since.</para>
/// </example>
/// <seealso cref="FindPgRecoveryTargetCommand"/>
/// <seealso cref="RestoreZabbixHostCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsCommon.Undo, "ZabbixChange",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Transaction")]
[OutputType(typeof(ZabbixChangeUndo))]
public sealed class UndoZabbixChangeCommand : DeploymentCmdlet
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

    /// <summary>Timeline of these transactions. Default: the one that the cluster is on.</summary>
    [Parameter(ParameterSetName = "Xid")]
    [ValidateRange(1, int.MaxValue)]
    public int? TargetTimeline { get; set; }

    /// <summary>Overwrites the fields that were changed again since. It does not answer the question.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>
    /// Node on which the copy is made. Default: the first suitable one: scratch nodes, then standbys, then the primary.
    /// </summary>
    [Parameter]
    [ArgumentCompleter(typeof(NodeCompleter))]
    [ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>
    /// Directory on the node in which the copy is made. Default: the parent of PostgreSQL's data directory.
    /// </summary>
    [Parameter]
    [Form(TextForm.PlainPath)]
    public string? Directory { get; set; }

    /// <summary>Number of processes for the restore of the copy, 1 to 999. Default: 1.</summary>
    [Parameter]
    [ValidateRange(1, 999)]
    public int Processes { get; set; } = 1;

    /// <summary>Maximum time for each copy, such as 12h; up to 49d. Default: 24 hours.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = DrillRequest.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override string EmptyPipelineWarning =>
        "The pipeline has no transaction, so nothing was undone. Find-PgRecoveryTarget lists updates only with -All, "
        + "and the last minutes only with -ArchiveWal.";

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
        const string Title = "Undo a change in Zabbix";
        foreach (var undo in await PrepareAsync(cancellation))
        {
            if (AskToChange(undo.Question) is { } permit)
            {
                using var progress = Progress(Title);
                WriteObject(await undo.RunAsync(Force, permit, progress, Messages(), cancellation));
            }
        }
    }

    private async Task<IReadOnlyList<UndoChange>> PrepareAsync(CancellationToken cancellation)
    {
        using var progress = Progress("Find the transaction");
        var copy = new DrillRequest { Node = Node, Directory = Directory, Processes = Processes, TimeLimit = Timeout };
        return await UndoChange.PrepareAsync(Deployment, _targets, copy, progress, Messages(), cancellation);
    }
}
