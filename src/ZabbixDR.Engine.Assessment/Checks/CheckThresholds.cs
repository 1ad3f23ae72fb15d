namespace ZabbixDR.Engine.Checks;

/// <summary>
/// The limits of the checks. The default ages suit a nightly schedule with a full backup every Sunday, and add some
/// hours for a backup to run or to wait for another one.
/// </summary>
public sealed record CheckThresholds
{
    /// <summary>30 hours: a backup is taken every night.</summary>
    public static readonly TimeSpan DefaultBackupAge = TimeSpan.FromHours(30);

    /// <summary>8 days: a full backup is taken every Sunday.</summary>
    public static readonly TimeSpan DefaultFullBackupAge = TimeSpan.FromDays(8);

    /// <summary>5 minutes: archive_timeout is one minute, and Zabbix always writes.</summary>
    public static readonly TimeSpan DefaultArchiveAge = TimeSpan.FromMinutes(5);

    /// <summary>30 hours: an etcd snapshot is saved every night.</summary>
    public static readonly TimeSpan DefaultSnapshotAge = TimeSpan.FromHours(30);

    /// <summary>30 hours: a configuration archive is written every night.</summary>
    public static readonly TimeSpan DefaultConfigurationAge = TimeSpan.FromHours(30);

    /// <summary>8 days: a drill runs every week.</summary>
    public static readonly TimeSpan DefaultDrillAge = TimeSpan.FromDays(8);

    /// <summary>3 hours: the job Readiness runs every hour, and one run may be lost.</summary>
    public static readonly TimeSpan DefaultRecordAge = TimeSpan.FromHours(3);

    /// <summary>14 days: the time to issue a new certificate and to restart what uses it.</summary>
    public static readonly TimeSpan DefaultCertificateValidity = TimeSpan.FromDays(14);

    /// <summary>1 minute, which includes the connection timeouts of nodes that are down.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromMinutes(1);

    /// <summary>1 second: etcd warns above it (clock drift in rafthttp).</summary>
    public static readonly TimeSpan DefaultClockSkew = TimeSpan.FromSeconds(1);

    /// <summary>10 percent.</summary>
    public const int DefaultFreePercent = 10;

    private static readonly string[] s_failOnWarning =
    [
        "schedule.full-backup", "schedule.diff-backup", "schedule.verify", "schedule.etcd-snapshot",
        "schedule.configuration", "patroni.failsafe",
    ];

    /// <summary>The ids of the checks whose warnings count as failures.</summary>
    public IReadOnlyList<string> FailOnWarning { get; init; } = s_failOnWarning;

    /// <summary>The maximum age of the newest backup.</summary>
    public TimeSpan BackupAge { get; init; } = DefaultBackupAge;

    /// <summary>The maximum age of the newest full backup.</summary>
    public TimeSpan FullBackupAge { get; init; } = DefaultFullBackupAge;

    /// <summary>The maximum time since WAL was last archived.</summary>
    public TimeSpan ArchiveAge { get; init; } = DefaultArchiveAge;

    /// <summary>The maximum age of the newest valid etcd snapshot.</summary>
    public TimeSpan SnapshotAge { get; init; } = DefaultSnapshotAge;

    /// <summary>The maximum age of the newest configuration archive.</summary>
    public TimeSpan ConfigurationAge { get; init; } = DefaultConfigurationAge;

    /// <summary>The maximum time since a restore was proven.</summary>
    public TimeSpan DrillAge { get; init; } = DefaultDrillAge;

    /// <summary>The maximum age of the record that the management host leaves on the nodes.</summary>
    public TimeSpan RecordAge { get; init; } = DefaultRecordAge;

    /// <summary>The minimum time for which a certificate must still be valid.</summary>
    public TimeSpan CertificateValidity { get; init; } = DefaultCertificateValidity;

    /// <summary>The maximum time for one check.</summary>
    public TimeSpan TimeLimit { get; init; } = DefaultTimeLimit;

    /// <summary>The maximum difference between the clock of a node and the clock of this machine.</summary>
    public TimeSpan ClockSkew { get; init; } = DefaultClockSkew;

    /// <summary>The minimum free space of each file system, in percent.</summary>
    public int FreePercent { get; init; } = DefaultFreePercent;

    /// <summary>The limits of a topology, with the defaults for what it leaves out.</summary>
    public static CheckThresholds Of(DrTopology topology)
    {
        var settings = topology.Readiness ?? new ReadinessSettings();
        return new CheckThresholds
        {
            BackupAge = settings.MaxBackupAge ?? DefaultBackupAge,
            FullBackupAge = settings.MaxFullBackupAge ?? DefaultFullBackupAge,
            ArchiveAge = settings.MaxArchiveAge ?? DefaultArchiveAge,
            SnapshotAge = settings.MaxSnapshotAge ?? DefaultSnapshotAge,
            ConfigurationAge = settings.MaxConfigurationAge ?? DefaultConfigurationAge,
            DrillAge = settings.MaxDrillAge ?? DefaultDrillAge,
            RecordAge = settings.MaxRecordAge ?? DefaultRecordAge,
            CertificateValidity = settings.MinCertificateValidity ?? DefaultCertificateValidity,
            TimeLimit = settings.Timeout ?? DefaultTimeLimit,
            ClockSkew = settings.MaxClockSkew ?? DefaultClockSkew,
            FreePercent = settings.MinFreePercent ?? DefaultFreePercent,
            FailOnWarning = settings.FailOnWarning ?? s_failOnWarning,
        };
    }
}
