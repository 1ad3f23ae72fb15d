using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet whose parameters override the thresholds of the topology.</summary>
public abstract class ThresholdsCmdlet : DeploymentCmdlet
{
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
    /// Maximum time since WAL was last archived: this much is lost if the primary is lost. Default: 5 minutes, which
    /// suits an archive_timeout of 1 minute.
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

    /// <summary>Minimum remaining validity of the certificates of all services. Default: 14 days.</summary>
    [Parameter]
    [Duration]
    public TimeSpan MinCertificateValidity { get; set; } = CheckThresholds.DefaultCertificateValidity;

    /// <summary>
    /// Maximum time for one check, such as 2m; up to 49d. A check that times out is reported as Error. Default: 1
    /// minute.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = CheckThresholds.DefaultTimeLimit;

    /// <summary>The thresholds in force.</summary>
    private protected CheckThresholds Thresholds()
    {
        var usual = CheckThresholds.Of(Deployment.Topology);
        return usual with
        {
            BackupAge = GivenOr(MaxBackupAge, usual.BackupAge),
            FullBackupAge = GivenOr(MaxFullBackupAge, usual.FullBackupAge),
            ArchiveAge = GivenOr(MaxArchiveAge, usual.ArchiveAge),
            SnapshotAge = GivenOr(MaxSnapshotAge, usual.SnapshotAge),
            ConfigurationAge = GivenOr(MaxConfigurationAge, usual.ConfigurationAge),
            DrillAge = GivenOr(MaxDrillAge, usual.DrillAge),
            CertificateValidity = GivenOr(MinCertificateValidity, usual.CertificateValidity),
            TimeLimit = GivenOr(Timeout, usual.TimeLimit),
        };
    }
}
