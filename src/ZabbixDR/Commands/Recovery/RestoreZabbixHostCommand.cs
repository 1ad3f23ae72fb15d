using ZabbixDR.Engine.Recovery.ZabbixUndo;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Brings deleted Zabbix hosts and templates back, with their items, triggers and values, or links an unlinked template
/// again. Zabbix keeps running.
/// </summary>
/// <remarks>
/// <para>Use it if somebody deleted a host or template by mistake, or unlinked a template, with or without "clear".
/// Only the hosts that you name come back, with the hosts that they discovered. A trigger or dependency that also needs
/// another deleted host comes back with that one.</para>
/// <para>Zabbix's audit log shows which transaction deleted them. The command restores a backup set to a temporary
/// instance, without history, and recovers it to just before this transaction. There it finds exactly the rows that
/// were deleted: the host, its items, triggers, graphs, map elements, dashboard fields and others. It puts them back
/// with their old ids. The hosts of several deletions come back in one transaction, with one result for each.</para>
/// <para>The deletion must be in the archived WAL, even for -WhatIf and -Preview. If it is too recent, wait for
/// archive_timeout, or first run Find-PgRecoveryTarget with -ArchiveWal.</para>
/// <para>Values are restored after the hosts. If Zabbix may have deleted some of them, they come from a second copy.
/// Values whose partition or chunk was dropped since are left out. At the end, the copies are removed.</para>
/// <para>If the missing values do not fit on the disks of the primary or of a standby, the command refuses to restore
/// them and reports the sizes. It also stops while it writes, if disk space runs low or the archiver does not keep up.
/// The result counts the values that were committed, and running the command again adds the rest.</para>
/// <para>The audit log does not say when a template was unlinked. If you name a template that exists, the command
/// takes the last unlinking of the past 24 hours that changed or deleted items with the names of the template's items.
/// Zabbix 6.0 does not log these, so there it is the last unlinking of any template. To undo an earlier unlinking, pipe
/// in its transaction from Find-PgRecoveryTarget.</para>
/// <para>The rest of Zabbix's configuration may have changed since the deletion, and the host is adapted to that. The
/// current permissions decide which users see it. Its groups come back if they were deleted too, without permissions.
/// What belonged to something that was deleted since, such as a dashboard or a maintenance, is left out. Items that
/// their template no longer has belong to the host itself. A warning names each of these. What was added to a template
/// since is not added to the host: link the template again.</para>
/// <para>The active Zabbix server is told to reload its configuration, and resumes monitoring the host at once. Zabbix
/// removes the open problems of a host when it is deleted. If their cause still exists, they are raised again. While
/// Zabbix's housekeeper deletes values, the command waits.</para>
/// <para>Nothing is changed if the host's name or the key of an item is already in use, if something that it needs,
/// such as its proxy, was deleted too, or if Zabbix has a different major version now. The error names it. A new proxy
/// with the same name takes the place of the old one. The item keys, the proxy and the version can be checked only in
/// the restored copy, so -WhatIf does not find these errors.</para>
/// </remarks>
/// <example>
/// <code>Restore-ZabbixHost db01</code>
/// <para>Brings a host back by its technical name, but not the other hosts that were deleted with it.</para>
/// </example>
/// <example>
/// <code>Restore-ZabbixHost web* -WhatIf</code>
/// <para>Shows which hosts would come back, and where the temporary instance would run. Changes nothing.</para>
/// </example>
/// <example>
/// <code>Restore-ZabbixHost 'Linux by Zabbix agent'</code>
/// <para>Brings a deleted template back, or undoes its unlinking. Its hosts inherit from it again.</para>
/// </example>
/// <example>
/// <code>Find-PgRecoveryTarget -After (Get-Date).AddDays(-2) -Table hosts_templates | Restore-ZabbixHost</code>
/// <para>Finds the transaction itself: for an older unlinking, or if Zabbix's audit log is off.</para>
/// </example>
/// <example>
/// <code>Restore-ZabbixHost -TargetXid 48112</code>
/// <para>Brings back all hosts that this transaction deleted.</para>
/// </example>
/// <seealso cref="FindPgRecoveryTargetCommand"/>
/// <seealso cref="RestorePgTableCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsData.Restore, "ZabbixHost",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Name")]
[OutputType(typeof(ZabbixHostRestore), typeof(ZabbixUndoPreview))]
public sealed class RestoreZabbixHostCommand : ZabbixUndoCmdlet
{
    private readonly List<string> _names = [];
    private readonly List<ChangeTarget> _transactions = [];
    private bool _hasTransaction;

    /// <summary>
    /// Technical names of hosts or templates. A name with wildcards, such as web*, selects only the last deletion that
    /// matches. A warning names the matching hosts of earlier deletions. With -TargetXid, the default is everything
    /// that the transaction deleted or unlinked.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Name")]
    [Parameter(Position = 0, ParameterSetName = "Xid")]
    [Form(TextForm.OneLine), SupportsWildcards, ValidateNotNullOrEmpty]
    public string[] Name { get; set; } = [];

    /// <summary>A name from the pipeline. All piped names are combined, as in -Name.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Piped", ValueFromPipeline = true)]
    [TargetName(TargetKind.ZabbixHost, LeavesOthers = true), Form(TextForm.OneLine)]
    public string? InputObject { get; set; }

    /// <summary>Number of the transaction that deleted the hosts or unlinked the template, 3 or higher.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Xid", ValueFromPipelineByPropertyName = true)]
    [Alias("Xid")]
    [ValidateRange(3u, uint.MaxValue)]
    [PropertyOf(typeof(PgWalTransaction), typeof(ZabbixAuditEntry))]
    public uint TargetXid { get; set; }

    /// <summary>Timeline of that transaction. Default: the one that the database is on.</summary>
    [Parameter(ParameterSetName = "Xid", ValueFromPipelineByPropertyName = true)]
    [ValidateRange(1, int.MaxValue)]
    public int? TargetTimeline { get; set; }

    /// <summary>Position of its commit, as Find-PgRecoveryTarget returns it. Default: the WAL is searched.</summary>
    [Parameter(ParameterSetName = "Xid", ValueFromPipelineByPropertyName = true)]
    [Form(TextForm.WalPosition)]
    public string? Lsn { get; set; }

    /// <summary>
    /// A name with wildcards selects its matches in all deletions since the oldest backup, not only in the last one.
    /// Without a name, several transactions may be piped in.
    /// </summary>
    [Parameter]
    public SwitchParameter All { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => _hasTransaction |= TargetXid != 0 && (!All || Name.Length > 0);

    /// <inheritdoc/>
    protected override string SeveralInputsRemedy =>
        $"{base.SeveralInputsRemedy} To undo all of these transactions, give -All and no name.";

    /// <inheritdoc/>
    protected override string EmptyPipelineNotice => "The pipeline is empty, so no host was restored.";

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _names.AddRange(InputObject is null ? Name : [InputObject]);
        if (TargetXid != 0)
        {
            _transactions.Add(new(TargetXid, TargetTimeline, null) { Commit = Lsn is null ? null : PgLsn.Parse(Lsn) });
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var undo = await PrepareAsync(cancellation);
        if (AskToChange(QuestionOf(undo)) is { } permit)
        {
            await UndoAsync(undo, permit, "Bring Zabbix hosts back", cancellation);
        }
    }

    private static HostName Parse(string name) => WildcardPattern.ContainsWildcardCharacters(name)
        ? new HostName(name, NameFilter.Pattern(name).IsMatch)
        : new HostName(name);

    private async Task<ZabbixUndo<ZabbixHostRestore>> PrepareAsync(CancellationToken cancellation)
    {
        using var progress = Progress("Find the transaction");
        var request = new HostRequest([.. _names.Select(Parse)], _transactions, All);
        return await RestoreHost.PrepareAsync(Deployment, request, Options(), progress, Messages(), cancellation);
    }
}
