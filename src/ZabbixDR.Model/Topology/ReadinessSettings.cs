namespace ZabbixDR;

/// <summary>The thresholds of the readiness checks, and the accepted findings. Null stands for the default.</summary>
public sealed record ReadinessSettings
{
    /// <summary>Maximum age of the newest backup.</summary>
    public TimeSpan? MaxBackupAge { get; init; }

    /// <summary>Maximum age of the newest full backup.</summary>
    public TimeSpan? MaxFullBackupAge { get; init; }

    /// <summary>Maximum time since WAL was last archived.</summary>
    public TimeSpan? MaxArchiveAge { get; init; }

    /// <summary>Maximum age of the newest valid etcd snapshot.</summary>
    public TimeSpan? MaxSnapshotAge { get; init; }

    /// <summary>Maximum age of the newest configuration archive.</summary>
    public TimeSpan? MaxConfigurationAge { get; init; }

    /// <summary>Maximum time since a restore drill passed.</summary>
    public TimeSpan? MaxDrillAge { get; init; }

    /// <summary>Maximum age of the record that Publish-DrReadiness stores on the nodes.</summary>
    public TimeSpan? MaxRecordAge { get; init; }

    /// <summary>Minimum remaining validity of the certificates of all services.</summary>
    public TimeSpan? MinCertificateValidity { get; init; }

    /// <summary>Maximum difference between the clock of a node and the clock of this machine.</summary>
    public TimeSpan? MaxClockSkew { get; init; }

    /// <summary>Minimum free space on each file system, in percent.</summary>
    public int? MinFreePercent { get; init; }

    /// <summary>Maximum time for one check.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The directory of Export-DrRunbook on the management host; null if it is not to be checked.</summary>
    public string? Runbook { get; init; }

    /// <summary>The ids of the checks whose warnings count as failures.</summary>
    public IReadOnlyList<string>? FailOnWarning { get => field.Listed(); init; }

    /// <summary>The accepted findings, in the order of their ids.</summary>
    public IReadOnlyList<AcceptedFinding> Accepted { get => field.Listed(); init; } = [];
}
