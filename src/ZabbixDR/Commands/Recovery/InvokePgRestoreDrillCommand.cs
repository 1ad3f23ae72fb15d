using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Commands.Recovery;

/// <summary>
/// Verifies that a backup can be recovered: restores it to a temporary instance, recovers it to a target, and checks
/// the data.
/// </summary>
/// <remarks>
/// <para>Use it on a schedule. Without a target, it picks a random backup set and a random time, so that scheduled
/// drills test all of them over time. A kept set that is past the retention, or from before a major upgrade, needs its
/// name or -NextKeptSet. It recovers only to its own end, with the programs of its own version.</para>
/// <para>It restores the set with pgBackRest into a directory of its own. It starts PostgreSQL there without a network
/// and with archiving off, and replays archived WAL to the target. PostgreSQL's log must say that it stopped there.
/// Then it runs the acceptance test of a real recovery: with -Latest the replay must have reached the last archived
/// commit, and Zabbix's tables must be readable. pg_amcheck checks the tables and indexes of all databases, and
/// pg_checksums every page. At the end, everything is removed.</para>
/// <para>It runs on the first node that can be reached and has enough disk space: first nodes with role scratch, then
/// standbys, then the primary. The node needs the size of the database plus 10%, 64 MiB for prefetched WAL, and space
/// for the WAL segments that it replays, up to about 4 GiB. 5% of the file system must stay free. If no node fits, the
/// command refuses (DrillPlaceMissing).</para>
/// <para>Production and real recoveries take precedence: the drill has a low priority and a lock of its own, restores
/// with one process, and takes at most an eighth of the free memory for its cache. Extensions start no workers there,
/// and subscriptions do not run.</para>
/// <para>The drill is one transient systemd unit. It removes its files no matter how it ends: after a failure, Ctrl+C
/// or the timeout. If the management host fails, the drill continues and cleans up at its end. If its node loses power,
/// the next drill on that node cleans up. A drill that does not pass returns an object with the details, and an error
/// (RestoreDrillFailed). If a full disk, the timeout or a signal has ended it, its check has the status Error, and the
/// drill is not recorded against the backup set.</para>
/// <para>With -StartZabbix or -ZabbixProgram, it finally starts a Zabbix server on the copy, which must keep running
/// and store a value. That server has no network, sees no file or socket of production, and runs no action. A newer
/// one upgrades the copy's schema. The property Zabbix then has the duration, the WAL and the growth, or the patch that
/// failed (ZabbixRehearsalFailed). A node that cannot isolate the server, or lacks the memory, is not used.</para>
/// <para>With -Keep the instance stays, for example to recover a single table. PsqlCommand opens psql there, and
/// DumpCommand dumps a table. EndCommand stops and removes the instance, and so does the timeout.</para>
/// </remarks>
/// <example>
/// <code>Invoke-PgRestoreDrill -Confirm:$false | Format-List</code>
/// <para>For a schedule: tests a random set and time, and does not prompt.</para>
/// </example>
/// <example>
/// <code>(Get-PgBackRestBackup -Type Full -Latest | Invoke-PgRestoreDrill -Latest -Processes 4).Phases</code>
/// <para>Shows how long it takes to restore the newest full backup with four processes and to replay all WAL.</para>
/// </example>
/// <example>
/// <code>
/// Invoke-PgRestoreDrill -TargetTime '2026-03-14 02:40:00+00' -Skip Amcheck, Checksums -Keep |
///     Format-List KeptDirectory, DumpCommand, EndCommand
/// </code>
/// <para>Starts a copy of the database as it was at this time, so that you can take single tables out of it.</para>
/// </example>
/// <example>
/// <code>(Invoke-PgRestoreDrill -Latest -ZabbixProgram /opt/zabbix-new/usr/sbin/zabbix_server).Zabbix</code>
/// <para>Rehearses the upgrade to an unpacked version of Zabbix.</para>
/// </example>
/// <seealso cref="Backups.GetPgBackRestBackupCommand"/>
/// <seealso cref="Backups.TestPgBackRestRepositoryCommand"/>
/// <seealso cref="Status.InvokeDrDrillCommand"/>
/// <seealso cref="RestorePgTableCommand"/>
[Cmdlet(
    VerbsLifecycle.Invoke, "PgRestoreDrill",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = "Chance")]
[OutputType(typeof(PgRestoreDrill))]
public sealed class InvokePgRestoreDrillCommand : TargetCopyCmdlet
{
    /// <summary>
    /// Window from Get-PgRecoveryWindow, to recover to its end; or restore point from New-PgRestorePoint. A piped
    /// backup set is only the starting point: without a target, the drill picks a time after it. A transaction needs
    /// -Exclusive.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Object", ValueFromPipeline = true)]
    [Deserialized(typeof(PgRecoveryWindow), typeof(PgRestorePoint), typeof(PgWalTransaction))]
    public override PSObject? InputObject { get; set; }

    /// <summary>
    /// Checks to leave out. Each one reads the whole database and takes longer for a larger database.
    /// </summary>
    [Parameter]
    [ValidateSet(nameof(PgDrillSubject.Amcheck), nameof(PgDrillSubject.Checksums))]
    public PgDrillSubject[] Skip { get; set; } = [];

    /// <summary>Leaves the instance running, until -Timeout expires.</summary>
    [Parameter]
    public SwitchParameter Keep { get; set; }

    /// <summary>
    /// Also starts the installed Zabbix server on the copy, in isolation. The drill's node must have its program.
    /// </summary>
    [Parameter]
    public SwitchParameter StartZabbix { get; set; }

    /// <summary>
    /// Path of another zabbix_server on the drill's node, to start on the copy and so rehearse an upgrade. Unpack its
    /// package there; do not install it. If it fails, that does not count against the backup.
    /// </summary>
    [Parameter, Form(TextForm.PlainPath)]
    public string? ZabbixProgram { get; set; }

    /// <summary>
    /// Recovers the kept set that has waited longest, to its own end. Without any, it does nothing. If that set cannot
    /// be drilled, it takes the next one, and then reports an error (KeptSetNotDrilled).
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Kept")]
    public SwitchParameter NextKeptSet { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessTargetAsync(CancellationToken cancellation)
    {
        var point = ParameterSetName is "Chance" or "Kept" ? null : GivenPoint();
        var request = CopyOf(new DrillRequest { Skipped = Skip, Keep = Keep }, point) with
        {
            StartsZabbix = StartZabbix,
            ZabbixProgram = ZabbixProgram,
        };
        var kept = NextKeptSet
            ? await NextKeptDrill.PrepareAsync(Deployment, request, Messages(), cancellation)
            : null;
        var drill = kept is null ? await RunDrill.PrepareAsync(Deployment, request, cancellation) : kept.Drill;
        var result = drill is null ? null : await RunAsync(drill, cancellation);

        // The scheduled job ends at the first error, and tolerates a failure that readiness has a record of.
        if (kept?.Unverified(result) is { } unverified)
        {
            WriteError(RecordOf(unverified));
        }

        if (result is { Passed: false })
        {
            WriteError(RecordOf(await drill!.ExplainAsync(result, cancellation)));
        }
    }

    private async Task<PgRestoreDrill?> RunAsync(RunDrill drill, CancellationToken cancellation)
    {
        if (AskToChange(drill.Question) is not { } permit)
        {
            return null;
        }

        using var progress = Progress($"Restore drill on {drill.Node.Name}");
        var result = await drill.RunAsync(permit, progress, Messages(), cancellation);
        WriteObject(result);
        if (result.PsqlCommand is { } psql)
        {
            Say($"To query the copy, run on {result.Node}:\n{psql}", keepsLines: true);
        }

        return result;
    }
}
