using ZabbixDR.Engine.Backups;

namespace ZabbixDR.Commands.Backups;

/// <summary>Gets the state of WAL archiving on the primary.</summary>
/// <remarks>
/// <para>Use it to see whether WAL reaches the repository and how much is waiting. It reads pg_stat_archiver, the
/// archiving settings, and the files that wait to be archived.</para>
/// <para>LastFailedWal keeps its value after archiving has recovered. Use IsFailing instead: it compares the times of
/// the last failure and the last success.</para>
/// <para>PushQueueMax is pgBackRest's archive-push-queue-max. If more WAL than this is waiting, pgBackRest drops WAL.
/// The value is empty if the option is not set, or if the login user cannot read pgbackrest.conf.</para>
/// </remarks>
/// <example>
/// <code>Get-PgArchiverStatus</code>
/// <para>Shows the last archived segment, the last failure, and what is waiting.</para>
/// </example>
/// <example>
/// <code>
/// Get-PgArchiverStatus | Where-Object IsFailing |
///     Format-List LastFailedWal, LastFailedTime, WaitingBytes, OldestWaiting
/// </code>
/// <para>If archiving fails, shows the segment that failed and how much WAL is waiting.</para>
/// </example>
/// <seealso cref="EnablePgWalArchivingCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
/// <seealso cref="Recovery.GetPgRecoveryWindowCommand"/>
[Cmdlet(VerbsCommon.Get, "PgArchiverStatus")]
[OutputType(typeof(PgArchiver))]
public sealed class GetPgArchiverStatusCommand : DeploymentCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation) =>
        WriteObject(await ReadArchiver.RunAsync(Deployment, cancellation));
}
