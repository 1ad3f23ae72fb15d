using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Tests whether the database can be restored to a time, an LSN, a transaction or a restore point.</summary>
/// <remarks>
/// <para>Use it before Restore-PgPointInTime, which evaluates its target by the same rules. The result names the backup
/// set to restore and the timeline to follow. Reason says why the target can or cannot be reached. Pipe the result into
/// Restore-PgPointInTime. The command changes nothing.</para>
/// <para>The target can be reached if an intact backup set was complete by then, WAL follows the set
/// without a gap, and the archived WAL has a commit after the target, because PostgreSQL stops only there. If one of
/// these is not certain, the answer is no, and Reason says what is not known.</para>
/// <para>The recovery follows the timeline that the database is on. After an earlier recovery, a time can have two
/// meanings. Suppose that at 04:00 you recovered to 02:40, and now ask for 03:00. The old timeline has the data as it
/// was at 03:00, and the current one has that of 02:40. The answer is then no, until you choose a timeline with
/// -TargetTimeline.</para>
/// <para>A time needs an offset or -TimeZone; there is no default. To find a transaction or a restore point, the
/// command reads all archived WAL, from the end backwards.</para>
/// </remarks>
/// <example>
/// <code>Test-PgRecoveryTarget -TargetTime '2026-03-14 02:40:00+00'</code>
/// <para>Shows whether the database can be restored to this time.</para>
/// </example>
/// <example>
/// <code>Test-PgRecoveryTarget -TargetTime '2026-03-14 03:40' -TimeZone Europe/Berlin -TargetTimeline 3</code>
/// <para>The same for a time given in Berlin local time, along timeline 3.</para>
/// </example>
/// <example>
/// <code>Test-PgRecoveryTarget -TargetXid 48112 -Exclusive | Restore-PgPointInTime -WhatIf</code>
/// <para>Shows how the database would be restored to just before a transaction.</para>
/// </example>
/// <seealso cref="GetPgRecoveryWindowCommand"/>
/// <seealso cref="FindPgRecoveryTargetCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <example>
/// <code>Get-PgBackRestBackup | Test-PgRecoveryTarget</code>
/// <para>Shows for each backup set whether the database can be restored to its end.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "PgRecoveryTarget", DefaultParameterSetName = "Time")]
[OutputType(typeof(PgRecoveryTarget))]
public sealed class TestPgRecoveryTargetCommand : RecoveryTargetCmdlet
{
    /// <summary>
    /// Time to recover to, with its offset: 2026-03-14 02:40:00+00. Everything committed up to and including this time
    /// is kept.
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Time", ValueFromPipeline = true)]
    [Moment]
    [ValidateNotNullOrEmpty]
    [Alias("Time")]
    public override string TargetTime { get; set; } = "";

    /// <summary>Transaction from Find-PgRecoveryTarget. Add -Exclusive to test the point just before it.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Transaction", ValueFromPipeline = true)]
    [ValidateNotNull]
    [Deserialized(typeof(PgWalTransaction))]
    public PgWalTransaction? Transaction { get; set; }

    /// <summary>Excludes the target itself: the recovery would stop just before it.</summary>
    [Parameter(ParameterSetName = "Transaction")]
    [Parameter(ParameterSetName = "Time")]
    [Parameter(ParameterSetName = "Lsn")]
    [Parameter(ParameterSetName = "Xid")]
    public override SwitchParameter Exclusive { get; set; }

    /// <summary>
    /// Maximum time to list one repository, such as 10m; up to 49d. More files need more time. Default: 5 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    protected override void CheckPipedTarget()
    {
        if (Transaction is not null && !Exclusive)
        {
            throw ExclusiveMissing(Transaction.Xid);
        }
    }

    /// <inheritdoc/>
    protected override RecoveryTarget GivenTarget() =>
        Transaction is null ? base.GivenTarget() : RecoveryTarget.ToTransaction(Transaction.Xid, Exclusive);

    /// <inheritdoc/>
    protected override async Task ProcessTargetAsync(CancellationToken cancellation)
    {
        var search = GivenPoint();
        if (Transaction is not null)
        {
            Deployment.SeenCommits[Transaction.Xid] = Transaction.Lsn;
        }

        var verdict = await PathSelection.RunAsync(Deployment, search, Timeout, cancellation);
        foreach (var failure in verdict.Failures)
        {
            WriteFailure(failure);
        }

        WriteObject(verdict.Target);
    }
}
