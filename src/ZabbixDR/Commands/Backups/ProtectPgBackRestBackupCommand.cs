using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Backups;

/// <summary>Keeps a backup set beyond the retention, until a date or indefinitely.</summary>
/// <remarks>
/// <para>Use it before an upgrade, or for an audit. The set stays, with the sets that it depends on and the WAL that
/// makes it consistent. Once the set is past its retention, the WAL after it expires, so it then restores only to its
/// own end. The mark is stored in the repository. The command returns the set.</para>
/// <para>The repository's retention in the topology must have keep, weekly, monthly or yearly (KeepingNotConfigured),
/// and Install-PgBackRestConfiguration must have run since (RetentionGuardMissing). Otherwise pgBackRest would delete
/// the set like any other.</para>
/// <para>It refuses a damaged set, and a set whose own WAL is missing. It also refuses while another
/// pgBackRest process is working on the stanza (LockHeld).</para>
/// </remarks>
/// <example>
/// <code>Protect-PgBackRestBackup 20260314-024512F -Until 2033-12-31 -Reason 'Audit of 2026'</code>
/// <para>Keeps this set to the end of that day.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup -Type Full -Latest | Protect-PgBackRestBackup -Reason 'Last one with Zabbix 7.0'</code>
/// <para>Keeps the newest full backup indefinitely.</para>
/// </example>
/// <seealso cref="UnprotectPgBackRestBackupCommand"/>
/// <seealso cref="GetPgBackRestBackupCommand"/>
/// <seealso cref="InvokePgBackRestBackupCommand"/>
[Cmdlet(
    VerbsSecurity.Protect, "PgBackRestBackup",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = "Label")]
[OutputType(typeof(PgBackRestBackup))]
public sealed class ProtectPgBackRestBackupCommand : BackupMarkCmdlet
{
    private readonly HashSet<string> _warnings = [];
    private KeepMark _mark = new(null, null);

    /// <summary>
    /// End of the protection: a date such as 2030-06-30, which lasts to the end of that day in UTC, or a time with an
    /// offset. Default: the set is kept indefinitely.
    /// </summary>
    [Parameter, Moment, ValidateNotNullOrEmpty]
    public string? Until { get; set; }

    /// <summary>Why the set is kept: one line of up to 200 characters. Default: its current reason.</summary>
    [Parameter, ValidateLength(1, 200), Form(TextForm.OneLine)]
    public string? Reason { get; set; }

    /// <summary>Replaces a protection that lasts longer. Without it, that is refused (ProtectionLonger).</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override Task EndAsync(CancellationToken cancellation)
    {
        _mark = KeepArguments.Read(Until, Reason);
        return base.EndAsync(cancellation);
    }

    /// <inheritdoc/>
    protected override async Task ChangeAsync(ProtectBackup change, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(change);
        var warnings = await change.ProtectAsync(_mark, Force, cancellation);
        warnings.Where(_warnings.Add).ToList().ForEach(WriteWarning);
        if (!change.IsNeeded)
        {
            WriteObject(change.Set);
        }
        else if (AskToChange(change.Target, change.Action) is { } permit)
        {
            var set = await change.RunAsync(permit, cancellation);
            await RecordKeptSetsAsync(set, permit, cancellation);
            WriteObject(set);
        }
    }
}
