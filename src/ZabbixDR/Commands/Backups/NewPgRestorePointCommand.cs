using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Backups;

/// <summary>Marks the current state of the database with a name, so that you can recover to it.</summary>
/// <remarks>
/// <para>Use it right before a risky change, such as an upgrade of Zabbix. It calls pg_create_restore_point() on the
/// primary, switches the WAL segment, and returns when that is archived (RestorePointNotArchived).</para>
/// <para>A restore point is not a backup. It needs an earlier backup, and expires with it. Give each one a new name:
/// PostgreSQL stops at the first one with the name after that backup.</para>
/// </remarks>
/// <example>
/// <code>New-PgRestorePoint before-upgrade</code>
/// <para>Creates a restore point for Restore-PgPointInTime -TargetName before-upgrade.</para>
/// </example>
/// <example>
/// <code>Test-PgRecoveryTarget -TargetName (New-PgRestorePoint "import-$(Get-Date -Format FileDateTime)").Name</code>
/// <para>Creates one with a new name, and checks that it can be reached from a backup and the WAL archive.</para>
/// </example>
/// <seealso cref="Recovery.RestorePgPointInTimeCommand"/>
/// <seealso cref="Recovery.TestPgRecoveryTargetCommand"/>
[Cmdlet(VerbsCommon.New, "PgRestorePoint", SupportsShouldProcess = true)]
[OutputType(typeof(PgRestorePoint))]
public sealed class NewPgRestorePointCommand : DeploymentCmdlet
{
    /// <summary>Name of the restore point. Up to 63 characters.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [ValidateLength(1, RecoveryTarget.LongestName)]
    [Form(TextForm.OneLine)]
    public string Name { get; set; } = "";

    /// <summary>Maximum time until the WAL segment is archived, such as 30s or 15m. Default: 2 minutes.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan ArchiveTimeout { get; set; } = TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var primary = (await FindPrimary.RunAsync(Deployment, cancellation)).Node;
        if (AskToChange(primary.Name, $"Create restore point {Name}") is { } permit)
        {
            WriteObject(
                await CreateRestorePoint.RunAsync(Deployment, primary, Name, ArchiveTimeout, permit, cancellation));
        }
    }
}
