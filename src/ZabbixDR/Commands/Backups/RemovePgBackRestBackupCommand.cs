using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Commands.Backups;

/// <summary>
/// Removes a backup set with all sets that depend on it, or the backups that retention no longer covers.
/// </summary>
/// <remarks>
/// <para>With a label or a piped set, it removes this set, the sets that depend on it, and the WAL that no other set
/// needs. Without them, it applies the retention in the node's own pgbackrest.conf, as each backup does too. If a
/// repository keeps backups beyond the retention, it applies the retention of the topology, and -WhatIf also lists what
/// stays, and why.</para>
/// <para>Before it prompts for confirmation, it lists what would be removed, from a dry run of pgBackRest, and the
/// exact command. Afterwards it reads the repositories again: the listed sets must be gone, and no others
/// (ExpiryUnproven). It returns the removed sets.</para>
/// <para>It never removes the only full set of the database in a repository (LastFullBackup) or the last intact set
/// (SoundBackupsNeeded). Without a label, it removes nothing while the newest set is damaged.</para>
/// <para>It never removes a protected set, or a set that a protected one depends on (BackupKept). A weekly, monthly or
/// yearly backup is removed only if you name it and add -Force. Without a label, it refuses a topology that keeps less
/// than the repository has recorded (RetentionOutdated).</para>
/// <para>It refuses while another pgBackRest process is working on the stanza on any node (LockHeld), or while a
/// recovery run holds the node (RunHoldsNode).</para>
/// </remarks>
/// <example>
/// <code>Remove-PgBackRestBackup 20260314-024512F -WhatIf</code>
/// <para>Lists what would be removed with this set. Removes nothing.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup | Where-Object IsDamaged | Remove-PgBackRestBackup</code>
/// <para>Removes the sets that have page errors or lack files, and prompts before each one.</para>
/// </example>
/// <example>
/// <code>Remove-PgBackRestBackup -Confirm:$false</code>
/// <para>Removes what retention no longer covers, such as after you installed a shorter one. Does not prompt.</para>
/// </example>
/// <seealso cref="GetPgBackRestBackupCommand"/>
/// <seealso cref="Recovery.GetPgRecoveryWindowCommand"/>
[Cmdlet(
    VerbsCommon.Remove, "PgBackRestBackup",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High, DefaultParameterSetName = "Retention")]
[OutputType(typeof(PgBackRestBackup))]
public sealed class RemovePgBackRestBackupCommand : DeploymentCmdlet
{
    private readonly List<PgBackRestBackup> _piped = [];

    /// <summary>Label of the backup set, such as 20260314-024512F.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Label")]
    [ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>))]
    [Form(TextForm.BackupLabel)]
    public string? Label { get; set; }

    /// <summary>Backup sets from Get-PgBackRestBackup.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Piped", ValueFromPipeline = true)]
    [ValidateNotNullOrEmpty]
    [Deserialized(typeof(PgBackRestBackup))]
    public PgBackRestBackup[] InputObject { get; set; } = [];

    /// <summary>
    /// Number of the repository, 1 to 256. Default: all repositories. Needed if several of them contain the label, or
    /// without a label if they have different hosts.
    /// </summary>
    [Parameter(ParameterSetName = "Label")]
    [Parameter(ParameterSetName = "Retention")]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>
    /// Maximum time for one removal, such as 8h; up to 49d. More files need more time. Default: 4 hours.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = ExpireRequest.DefaultTimeLimit;

    /// <summary>
    /// Removes a set even if it is a weekly, monthly or yearly backup. A protected set needs Unprotect-PgBackRestBackup
    /// first.
    /// </summary>
    [Parameter(ParameterSetName = "Label")]
    [Parameter(ParameterSetName = "Piped")]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _piped.AddRange(InputObject);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        if (_piped.Count == 0)
        {
            await RemoveAsync(new ExpireRequest(Label, Repository, Timeout), cancellation);
            return;
        }

        // A full set comes first, because the sets that depend on it are removed with it.
        var gone = new HashSet<(int, string)>();
        var sets = _piped.DistinctBy(set => (set.Repository, set.Label));
        foreach (var set in sets.OrderBy(set => set.Label, StringComparer.Ordinal))
        {
            if (set.Stanza != Deployment.PgBackRest.Stanza)
            {
                WriteFailure(ExpireBackups.StanzaDiffers(set, Deployment.PgBackRest.Stanza, "Removing"));
            }
            else if (!gone.Contains((set.Repository, set.Label)))
            {
                var removed = await RemoveAsync(new ExpireRequest(set.Label, set.Repository, Timeout), cancellation);
                gone.UnionWith(removed.Select(one => (one.Repository, one.Label)));
            }
        }
    }

    private async Task<IReadOnlyList<PgBackRestBackup>> RemoveAsync(
        ExpireRequest request, CancellationToken cancellation)
    {
        try
        {
            var work = await ExpireBackups.PrepareAsync(Deployment, request with { Force = Force }, cancellation);
            if (!work.IsNeeded)
            {
                Action<string> tell = work.Staying.Count > 0 ? text => Say(text) : WriteVerbose;
                tell(string.Join('\n', [$"{work.Title}: there is nothing to remove.", .. work.Staying]));
            }
            else if (AskToChange(work.Text, "Remove this?", work.Title) is { } permit)
            {
                var removed = await work.RunAsync(permit, Messages(), cancellation);
                Say($"Removed {(removed.Count == 0 ? "WAL, but no complete set" : string.Join(", ", removed))}.");
                WriteObject(removed, enumerateCollection: true);
                return removed;
            }
        }
        catch (DrException failure) when (failure.Kind is not (DrErrorKind.Precondition or DrErrorKind.InvalidInput))
        {
            WriteFailure(failure);
        }

        return [];
    }
}
