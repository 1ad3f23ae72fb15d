using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that takes a recovery target.</summary>
public abstract class RecoveryTargetCmdlet : RunCmdlet
{
    /// <summary>
    /// Time to recover to, with its offset: 2026-03-14 02:40:00+00. Everything committed up to this time is kept.
    /// </summary>
    [Parameter(Mandatory = true, Position = 1, ParameterSetName = "Time")]
    [Moment]
    [ValidateNotNullOrEmpty]
    [Alias("Time")]
    public virtual string TargetTime { get; set; } = "";

    /// <summary>Time zone of -TargetTime if it has no offset, such as Europe/Berlin.</summary>
    [Parameter(ParameterSetName = "Time")]
    [ArgumentCompleter(typeof(TimeZoneCompleter))]
    [ValidateNotNullOrEmpty]
    public string? TimeZone { get; set; }

    /// <summary>LSN (WAL position) to recover to, as PostgreSQL writes it: 0/1F000028.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Lsn")]
    [Form(TextForm.WalPosition)]
    [Alias("Lsn")]
    public string TargetLsn { get; set; } = "";

    /// <summary>
    /// Number of the last transaction to keep, 3 or higher. With -Exclusive: the first transaction to leave out.
    /// </summary>
    [Parameter(
        Mandatory = true, ParameterSetName = "Xid", ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("Xid")]
    [PropertyOf(typeof(PgWalTransaction), typeof(ZabbixAuditEntry))]
    [ValidateRange(3u, uint.MaxValue)]
    public uint TargetXid { get; set; }

    /// <summary>
    /// Restore point to recover to, by the name given to pg_create_restore_point(). Up to 63 characters.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Name")]
    [ValidateLength(1, RecoveryTarget.LongestName)]
    [Form(TextForm.OneLine)]
    [Alias("Name")]
    public string TargetName { get; set; } = "";

    /// <summary>Recovers to the end of the backup, where the set first becomes consistent.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Immediate")]
    public SwitchParameter Immediate { get; set; }

    /// <summary>
    /// Recovers to the end of the archived WAL. Use it if data is damaged and nothing must be undone.
    /// Restore-PgPointInTime then stops the service before the restore, so that no commit is lost.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Latest")]
    public SwitchParameter Latest { get; set; }

    /// <summary>Reachable target from Test-PgRecoveryTarget, with its backup set and timeline.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Target", ValueFromPipeline = true)]
    [ValidateNotNull]
    [Deserialized(typeof(PgRecoveryTarget))]
    public PgRecoveryTarget? Target { get; set; }

    /// <summary>
    /// Backup set from Get-PgBackRestBackup or window from Get-PgRecoveryWindow, to recover to its end; or restore
    /// point from New-PgRestorePoint. With -Latest or another target, a piped set is only the starting point.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = "Object", ValueFromPipeline = true)]
    [Deserialized(typeof(PgBackRestBackup), typeof(PgRecoveryWindow), typeof(PgRestorePoint))]
    public virtual PSObject? InputObject { get; set; }

    /// <summary>Excludes the target itself: the recovery stops just before it.</summary>
    [Parameter(ParameterSetName = "Time")]
    [Parameter(ParameterSetName = "Lsn")]
    [Parameter(ParameterSetName = "Xid")]
    public virtual SwitchParameter Exclusive { get; set; }

    /// <summary>
    /// Label of the backup set to restore. Default: the last one that was complete at the target. A drill without a
    /// target picks a random one.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [Alias("Label")]
    [PropertyOf(typeof(PgBackRestBackup))]
    [ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>))]
    [Form(TextForm.BackupLabel)]
    public string? BackupSet { get; set; }

    /// <summary>Number of the repository to use, 1 to 256. Default: any repository.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>Timeline to follow. Default: the one that the cluster is on.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [ValidateRange(1, int.MaxValue)]
    public int? TargetTimeline { get; set; }

    /// <inheritdoc/>
    protected sealed override Task ProcessAsync(CancellationToken cancellation)
    {
        CheckPipedTarget();
        return ProcessTargetAsync(cancellation);
    }

    /// <summary>Refuses an object from the pipeline that does not say clearly where to recover to.</summary>
    protected virtual void CheckPipedTarget()
    {
        if (ParameterSetName == "Xid" && MyInvocation.ExpectingInput && BackupSet is null && !Exclusive)
        {
            throw ExclusiveMissing(TargetXid);
        }

        if (InputObject?.BaseObject is PgWalTransaction transaction)
        {
            throw ExclusiveMissing(transaction.Xid);
        }

        // An object that gave only its Repository, as a window does with -Latest, names neither a set nor a target.
        if (MyInvocation.ExpectingInput && BackupSet is null && ParameterSetName is not ("Xid" or "Target" or "Object"))
        {
            throw TargetUnset();
        }
    }

    /// <summary>The error for a transaction from the pipeline without <c>-Exclusive</c>.</summary>
    /// <error>A transaction as the target needs -Exclusive, or the recovery would keep its changes.</error>
    private protected static DrException ExclusiveMissing(uint transaction) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the recovery target, transaction {transaction}",
        "a recovery to this transaction would keep its changes",
        $"Add -Exclusive to recover to just before it. To keep them, use -TargetXid {transaction} -Exclusive:$false.");

    /// <summary>Does the work for one target.</summary>
    protected abstract Task ProcessTargetAsync(CancellationToken cancellation);

    /// <summary>The target and the way to it. A parameter overrides what a piped object says.</summary>
    private protected RecoverySearch GivenPoint()
    {
        var point = RecoverySearch.Of(Target ?? InputObject?.BaseObject) ?? new(GivenTarget());
        if (Piped?.ModelType() == typeof(PgWalTransaction)
            && LanguagePrimitives.TryConvertTo(Piped.Properties["Xid"]?.Value, out uint xid)
            && LanguagePrimitives.TryConvertTo($"{Piped.Properties["Lsn"]?.Value}", out PgLsn commit))
        {
            Deployment.SeenCommits[xid] = commit;
        }

        return new(
            point.Target, BackupSet ?? point.Set, Repository ?? point.Repository, TargetTimeline ?? point.Timeline);
    }

    /// <summary>The target from the parameters that are not objects.</summary>
    protected virtual RecoveryTarget GivenTarget() => ParameterSetName switch
    {
        "Time" => RecoveryTarget.To(Engine.Recovery.Targets.TargetTime.Parse(TargetTime, TimeZone), Exclusive),
        "Lsn" => RecoveryTarget.To(PgLsn.Parse(TargetLsn), Exclusive),
        "Xid" => RecoveryTarget.ToTransaction(TargetXid, Exclusive),
        "Name" => RecoveryTarget.ToName(TargetName),
        "Immediate" => RecoverySearch.EndOfBackup,
        "Latest" => RecoveryTarget.Latest,
        _ => throw TargetUnset(),
    };

    /// <error>The piped object names neither a recovery target nor a backup set.</error>
    // PowerShell can convert any property bag to our types, even an empty one.
    private static DrException TargetUnset() => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Reading the recovery target",
        "the piped object names neither a target nor a backup set",
        "Pipe the result of Get-PgBackRestBackup, Find-PgRecoveryTarget or "
        + "Test-PgRecoveryTarget. A window or a restore point is a target itself: do not add another one.");
}
