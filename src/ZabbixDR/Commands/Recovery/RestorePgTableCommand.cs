using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Table;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Brings one table back as it was at a point in time. The database keeps running.</summary>
/// <remarks>
/// <para>Use it if only one table was dropped, emptied or damaged. Nothing else changes in the database, and Zabbix
/// keeps working. If several tables belong together, Restore-PgPointInTime brings back all of them, but undoes
/// everything after the target.</para>
/// <para>It restores a backup set to a temporary instance, without other large tables, and recovers it to the target.
/// Then it copies the table into the running database in one transaction. Either the whole table is restored, or
/// nothing changes. At the end, the copy is removed, even after a failure or Ctrl+C.</para>
/// <para>The table comes back with its owner, grants, indexes, triggers, partitions, sequences and foreign keys. The
/// foreign keys of other tables to it come back too. If rows do not match any more, a warning names the foreign key. It
/// is then enforced for new rows only. Views that were dropped with the table, and its membership in publications, do
/// not come back.</para>
/// <para>If the database still has a table of this name, the command refuses (TableExists). Restore the table under
/// another name with -NewName, and copy the missing rows from there yourself. Such a copy has neither triggers nor
/// foreign keys.</para>
/// <para>When the copy is ready, the command compares the table's size with the free disk space of the primary and of
/// each standby. If the table and its WAL do not fit, it refuses (TableRoomMissing).</para>
/// <para>Zabbix servers keep most of their configuration in memory. If you restore a configuration table, such as
/// items, restart them afterwards.</para>
/// <para>A hypertable of TimescaleDB comes back as a hypertable with all its rows, but not compressed and without its
/// policies. Under another name it is an ordinary table.</para>
/// <para>It refuses tables that it cannot restore completely, such as unlogged tables (TableUnfit). It also refuses
/// tables whose constraints, generated columns or indexes use functions that no superuser owns, or that are not
/// immutable: the restore would run them as a superuser (TableRunsFunctions). If the database still has the table, it
/// is checked before the copy is made, even with -WhatIf. If it fails this check, -Latest is refused at once. With an
/// earlier target you get only a warning, because the table may have been different at that time. A dropped table can
/// be checked only in the copy.</para>
/// </remarks>
/// <example>
/// <code>Restore-PgTable history_text '2026-03-14 02:40:00+00'</code>
/// <para>Brings a dropped table back.</para>
/// </example>
/// <example>
/// <code>
/// Find-PgRecoveryTarget -After (Get-Date).AddHours(-2) -ExcludeHousekeeping
/// Restore-PgTable history_text -TargetXid 1169 -Exclusive
/// </code>
/// <para>Shows the transactions that dropped something, and brings the table back as it was just before one of
/// them.</para>
/// </example>
/// <example>
/// <code>Restore-PgTable items -NewName items_before -TargetTime '2026-03-14 02:40:00+00'</code>
/// <para>Puts the old rows beside the table that is in use, so that you can compare them.</para>
/// </example>
/// <example>
/// <code>Restore-PgTable history_text '2026-03-14 02:40:00+00' -Node pg-siteB -Directory /mnt/scratch</code>
/// <para>Puts the temporary instance on a chosen node and disk, if the default has too little disk space.</para>
/// </example>
/// <seealso cref="FindPgRecoveryTargetCommand"/>
/// <seealso cref="RestoreZabbixHostCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(
    VerbsData.Restore, "PgTable",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Time")]
[OutputType(typeof(PgTableRestore))]
public sealed class RestorePgTableCommand : TargetCopyCmdlet
{
    /// <summary>
    /// Table to restore, in its exact case. A name without a schema is looked up in Zabbix's schema, then in public.
    /// The first dot ends the schema, unless it is within double quotes: '"v1.0"'.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0)]
    [Form(TextForm.TableName)]
    public string Table { get; set; } = "";

    /// <summary>
    /// Name of the restored table. Default: its old name. Its indexes, partitions and sequences get new names too.
    /// </summary>
    [Parameter]
    [Form(TextForm.PlainTableName)]
    public string? NewName { get; set; }

    /// <summary>Restores all tables into the copy. Default: the large ones that are not read are left out.</summary>
    [Parameter]
    public SwitchParameter FullCopy { get; set; }

    /// <inheritdoc/>
    protected override bool TakesOneInput => true;

    /// <inheritdoc/>
    protected override async Task ProcessTargetAsync(CancellationToken cancellation)
    {
        var request = new TableRequest(Table, NewName, CopyOf(new CopyRequest { IsFull = FullCopy }, GivenPoint()));
        var restore = await RestoreTable.PrepareAsync(Deployment, request, Messages(), cancellation);
        if (AskToChange(restore.Question) is not { } permit)
        {
            return;
        }

        using var progress = Progress($"Restore table {Table}");
        WriteObject(await restore.RunAsync(permit, progress, Messages(), cancellation));
    }
}
