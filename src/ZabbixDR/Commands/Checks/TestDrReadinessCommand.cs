using System.Management.Automation;
using ZabbixDR.Completers;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Pipeline.Cmdlets;
using ZabbixDR.Pipeline.Parameters;

namespace ZabbixDR.Commands.Checks;

/// <summary>Tests if the deployment could be recovered now.</summary>
/// <remarks>
/// <para>Run it every day, for example from your monitoring. It runs all checks at the same time and changes nothing.
/// Each check returns an object with a stable id, the expected and the actual value, and what to do. The recovery.*
/// checks make the plans of Restore-PgPointInTime, Restore-EtcdSnapshot and Invoke-DrFailover: what these commands
/// would refuse is a Fail here.</para>
/// <para>The deployment is recoverable if no result is Fail or Error. Finding gives the reason:</para>
/// <list type="bullet">
/// <item>Pass: nothing to do.</item>
/// <item>Warn: a recovery would work, but it may take longer, lose more or need manual work.</item>
/// <item>Fail: a recovery would not work, or the next failure would prevent it.</item>
/// <item>Error: the check could not be done, so nobody knows.</item>
/// <item>Skipped: the check does not apply to this deployment.</item>
/// </list>
/// <para>The default limits suit the schedule of Install-DrSchedule, and WAL that is archived every minute. They add
/// some hours, or for WAL some minutes.</para>
/// </remarks>
/// <example>
/// <code>Test-DrReadiness</code>
/// <para>Runs all checks.</para>
/// </example>
/// <example>
/// <code>
/// Test-DrReadiness | Where-Object Status -notin Pass, Skipped |
///     Format-List Id, Node, Finding, Remediation
/// </code>
/// <para>Shows what is wrong and what to do.</para>
/// </example>
/// <example>
/// <code>Test-DrReadiness -Id backup.*, archiver.* -MaxBackupAge 12h</code>
/// <para>Checks only backups and WAL archiving, and requires a backup every 12 hours.</para>
/// </example>
/// <seealso cref="DebugDrDeploymentCommand"/>
/// <seealso cref="Status.TestDrSurvivalCommand"/>
/// <seealso cref="TestDrNodeCommand"/>
/// <seealso cref="Schedules.InstallDrScheduleCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "DrReadiness")]
[OutputType(typeof(DrCheck), typeof(ReadinessCheck))]
public sealed class TestDrReadinessCommand : DeploymentCmdlet
{
    /// <summary>
    /// Ids of the checks. Wildcards are permitted. One that matches no check is an error. Default: all checks.
    /// </summary>
    [Parameter(Position = 0)]
    [ArgumentCompleter(typeof(ReadinessIdCompleter))]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Id { get; set; } = ["*"];

    /// <summary>
    /// Maximum age of the newest backup, such as 12h. Default: 30 hours, which suits a nightly schedule.
    /// </summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxBackupAge { get; set; } = CheckThresholds.DefaultBackupAge;

    /// <summary>Maximum age of the newest full backup. Default: 8 days, which suits a weekly schedule.</summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxFullBackupAge { get; set; } = CheckThresholds.DefaultFullBackupAge;

    /// <summary>
    /// Maximum time since WAL was last archived: this much is lost with the primary. Default: 5 minutes, which suits an
    /// archive_timeout of 1 minute.
    /// </summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxArchiveAge { get; set; } = CheckThresholds.DefaultArchiveAge;

    /// <summary>
    /// Maximum age of the newest valid etcd snapshot. Default: 30 hours, which suits a nightly schedule.
    /// </summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxSnapshotAge { get; set; } = CheckThresholds.DefaultSnapshotAge;

    /// <summary>
    /// Maximum age of the newest configuration archive. Default: 30 hours, which suits a nightly schedule.
    /// </summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxConfigurationAge { get; set; } = CheckThresholds.DefaultConfigurationAge;

    /// <summary>Maximum time since a restore drill passed. Default: 8 days, which suits a weekly drill.</summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxDrillAge { get; set; } = CheckThresholds.DefaultDrillAge;

    /// <summary>Minimum remaining validity of etcd's certificates. Default: 14 days.</summary>
    [Parameter]
    [Duration]
    public TimeSpan MinCertificateValidity { get; set; } = CheckThresholds.DefaultCertificateValidity;

    /// <summary>
    /// Maximum time for one check, such as 2m; up to 49d. A longer check is an Error. Default: 1 minute.
    /// </summary>
    [Parameter]
    [Alias("TimeLimit")]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = CheckThresholds.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var thresholds = new CheckThresholds
        {
            BackupAge = MaxBackupAge,
            FullBackupAge = MaxFullBackupAge,
            ArchiveAge = MaxArchiveAge,
            SnapshotAge = MaxSnapshotAge,
            ConfigurationAge = MaxConfigurationAge,
            DrillAge = MaxDrillAge,
            CertificateValidity = MinCertificateValidity,
            TimeLimit = Timeout,
        };
        await foreach (var check in CheckRun.ReadinessAsync(Deployment, Chosen(), thresholds, cancellation))
        {
            WriteObject(new ReadinessCheck(check));
        }
    }

    private List<string> Chosen() =>
    [
        .. Id.SelectMany(
            id => ReadinessChecks.Matching(id, WildcardPattern.Get(id, WildcardOptions.IgnoreCase).IsMatch)),
    ];
}
