using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Backups;

/// <summary>Takes a backup of the PostgreSQL database, and checks that it is complete.</summary>
/// <remarks>
/// <para>Use it for scheduled backups and before risky changes. It finds the primary by asking PostgreSQL itself, runs
/// pgBackRest there as the database user, and shows the progress. If the topology names a host for the repository,
/// pgBackRest runs on that host and finds the primary itself. With backup-standby=y and no usable standby, it
/// reads from the primary and warns.</para>
/// <para>Before it prompts for confirmation, it refuses in these cases:</para>
/// <list type="bullet">
/// <item>The file system that the topology names for the repository is not mounted (RepositoryNotMounted).</item>
/// <item>A recovery run holds the node (RunHoldsNode).</item>
/// <item>Another pgBackRest process is working on the stanza on any node (LockHeld). pgBackRest's own lock covers only
/// one host.</item>
/// <item>The repository has recorded that another server is in service (ServerReplaced, TimelineStillWritten).</item>
/// <item>The repository has too little disk space (BackupRoomMissing). The estimate is the largest of the last three
/// backups of this type, plus 20%. There is no estimate for an object store or for the first backup of a type; -Verbose
/// says so.</item>
/// </list>
/// <para>At the end it reads the new set back from the repository. It returns the set only if the set is there, all its
/// WAL is archived, no page checksum is wrong (BackupHasPageErrors), and no table or index of Zabbix's database lacks
/// its file (BackupLacksFiles). Only then do old sets expire, according to the retention in the node's own
/// configuration, or in the topology if the repository keeps backups beyond the retention. While the database is
/// damaged, nothing expires, so that the last intact set stays. If the topology keeps less than the repository has
/// recorded, nothing expires either, and a warning says so. An information message names the expired sets.</para>
/// <para>Ctrl+C stops pgBackRest on the node and releases its lock. The next backup can resume from there. If there is
/// no set that a differential or incremental backup can build on, pgBackRest takes a full backup and warns.</para>
/// </remarks>
/// <example>
/// <code>Invoke-PgBackRestBackup -Type Diff</code>
/// <para>Backs up what changed since the last full backup.</para>
/// </example>
/// <example>
/// <code>Invoke-PgBackRestBackup -Type Full -Wait -WaitTimeout 4h -Confirm:$false</code>
/// <para>For a schedule: does not prompt. If another backup is running on any node, waits up to 4 hours for it to
/// finish.</para>
/// </example>
/// <example>
/// <code>Invoke-PgBackRestBackup -Type Full -KeepUntil 2030-06-30 -KeepReason 'Before the upgrade'</code>
/// <para>Takes a backup that is kept until that day, regardless of the retention.</para>
/// </example>
/// <example>
/// <code>Invoke-PgBackRestBackup -Type Full -WhatIf</code>
/// <para>Shows the node and the command that would run there. Changes nothing.</para>
/// </example>
/// <seealso cref="GetPgBackRestBackupCommand"/>
/// <seealso cref="ProtectPgBackRestBackupCommand"/>
/// <seealso cref="Recovery.InvokePgRestoreDrillCommand"/>
/// <seealso cref="Schedules.InstallDrScheduleCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
[Cmdlet(VerbsLifecycle.Invoke, "PgBackRestBackup", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PgBackRestBackup))]
public sealed class InvokePgBackRestBackupCommand : DeploymentCmdlet
{
    /// <summary>
    /// Full copies everything. Diff copies what changed since the last full backup. Incr copies what changed since the
    /// last backup of any type.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0)]
    public PgBackRestBackupType Type { get; set; }

    /// <summary>
    /// Number of the repository that stores the backup, 1 to 256. Default: the first one in the topology.
    /// </summary>
    [Parameter]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>
    /// Maximum duration of the backup, such as 12h; up to 49d. A longer backup is stopped. Larger databases need more
    /// time. Default: 24 hours.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = BackupRequest.DefaultTimeLimit;

    /// <summary>
    /// If another pgBackRest process is working on the stanza, waits for it to finish instead of refusing. Does not
    /// wait for a recovery run.
    /// </summary>
    [Parameter]
    public SwitchParameter Wait { get; set; }

    /// <summary>Maximum time for -Wait, such as 4h; up to 49d. Default: 1 hour.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan WaitTimeout { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Takes the backup even if the estimate says that it does not fit into the repository.</summary>
    [Parameter]
    public SwitchParameter SkipSpaceCheck { get; set; }

    /// <summary>
    /// Records this server as the one in service, although the repository names another. The jobs of that server then
    /// fail, and its backups no longer count in the retention. This backup expires nothing.
    /// </summary>
    [Parameter]
    public SwitchParameter TakeOver { get; set; }

    /// <summary>
    /// Keeps the new backup beyond the retention, as Protect-PgBackRestBackup does: indefinitely, or until -KeepUntil.
    /// </summary>
    [Parameter]
    public SwitchParameter Keep { get; set; }

    /// <summary>
    /// Keeps the new backup until a date such as 2030-06-30, which lasts to the end of that day in UTC, or until a time
    /// with an offset. Implies -Keep.
    /// </summary>
    [Parameter, Moment, ValidateNotNullOrEmpty]
    public string? KeepUntil { get; set; }

    /// <summary>Why the new backup is kept: one line of up to 200 characters. Implies -Keep.</summary>
    [Parameter, ValidateLength(1, 200), Form(TextForm.OneLine)]
    public string? KeepReason { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var request = new BackupRequest(Type, Repository, Timeout)
        {
            WaitLimit = Wait ? WaitTimeout : null,
            SkipSpaceCheck = SkipSpaceCheck,
            TakesOver = TakeOver,
            KeepsAll = TakeOver,
            Keep = Keep || (KeepUntil ?? KeepReason) is not null ? KeepArguments.Read(KeepUntil, KeepReason) : null,
        };
        var backup = await TakeBackup.PrepareAsync(Deployment, request, cancellation);
        if (AskToChange($"{backup.Node.Name}, stanza {backup.Stanza}", backup.Action) is not { } permit)
        {
            return;
        }

        using var progress = Progress($"Backing up {backup.Stanza} on {backup.Node.Name}");
        var set = await backup.RunAsync(permit, progress, Messages(), cancellation);
        await RecordKeptSetsAsync(marked: null, permit, cancellation);
        WriteObject(set);
    }
}
