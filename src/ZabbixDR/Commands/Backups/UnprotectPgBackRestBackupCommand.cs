using ZabbixDR.Engine.Backups.Keeping;

namespace ZabbixDR.Commands.Backups;

/// <summary>Removes the protection of a backup set, so that the retention applies to it again.</summary>
/// <remarks>
/// It removes only the mark, and returns the set. If the set is past its retention, the next backup removes it. A
/// weekly, monthly or yearly backup stays, and so does a set that another protected set depends on.
/// </remarks>
/// <example>
/// <code>Unprotect-PgBackRestBackup 20260314-024512F</code>
/// <para>Removes the protection of this set.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup | Where-Object KeepReason -like '*upgrade*' | Unprotect-PgBackRestBackup</code>
/// <para>Removes the protection of the sets that were kept for an upgrade, and prompts before each one.</para>
/// </example>
/// <example>
/// <code>Unprotect-PgBackRestBackup 20260314-024512F -AcceptLoss</code>
/// <para>Acknowledges the loss that Test-DrReadiness reports for this set.</para>
/// </example>
/// <seealso cref="ProtectPgBackRestBackupCommand"/>
/// <seealso cref="RemovePgBackRestBackupCommand"/>
[Cmdlet(
    VerbsSecurity.Unprotect, "PgBackRestBackup",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Label")]
[OutputType(typeof(PgBackRestBackup))]
public sealed class UnprotectPgBackRestBackupCommand : BackupMarkCmdlet
{
    /// <summary>
    /// Accepts that a kept set, its WAL or its configuration archive is lost, so that the check backup.kept stops
    /// reporting it. It also applies to weekly, monthly and yearly backups. It changes no mark, and returns nothing.
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptLoss { get; set; }

    /// <inheritdoc/>
    protected override async Task HandleAsync(string label, int? repository, CancellationToken cancellation)
    {
        if (!AcceptLoss)
        {
            await base.HandleAsync(label, repository, cancellation);
        }
        else if (await AcceptKeptLoss.FindAsync(Deployment, label, repository, cancellation) is not { } loss)
        {
            SayLast($"{label} has no loss to accept.");
        }
        else if (AskToChange(label, loss.Action) is { } permit)
        {
            (await loss.RunAsync(permit, cancellation)).ToList().ForEach(SayLast);
        }
    }

    /// <inheritdoc/>
    protected override async Task ChangeAsync(ProtectBackup change, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(change);
        var set = change.Set;
        if (change.IsNeeded)
        {
            if (AskToChange(change.Target, change.Action) is not { } permit)
            {
                return;
            }

            set = await change.RunAsync(permit, cancellation);
            await RecordKeptSetsAsync(set, permit, cancellation);
        }
        else
        {
            SayLast($"{change.Target} was not protected.");
        }

        WriteObject(set);
        if (ProtectBackup.Fate(set) is { } fate)
        {
            SayLast(fate);
        }
    }
}
