namespace ZabbixDR.Lab;

/// <summary>A recovery that a second fault can meet.</summary>
/// <param name="Name">Its name in a case.</param>
/// <param name="Command">What the operator types.</param>
/// <param name="Phases">The type of the first step of each phase.</param>
internal sealed record ChaosRecovery(string Name, string Command, params string[] Phases)
{
    public const string RestorePoint = "good";
    public const string PointInTime = $"Restore-PgPointInTime -TargetName {RestorePoint}";

    private static readonly string[] s_pointInTime =
    [
        "VerifyTargetReachable", "RestoreBackupSet", "RecoverToTarget", "CheckRecoveredData", "EndRecovery",
        "FenceUnit", "VerifyServersStopped", "WaitForPrimary", "TakeFullBackup",
    ];

    private static readonly string[] s_etcd = ["RestoreBeside", "FreezePatroni", "SwapMember", "ReplacePatroni"];

    public static IReadOnlyList<ChaosRecovery> All { get; } =
    [
        new("point-in-time", PointInTime, s_pointInTime),
        new("stop-first", $"{PointInTime} -StopFirst", s_pointInTime),
        new("in-place", $"{PointInTime} -InPlace", s_pointInTime),
        new("etcd-restore", "Save-EtcdSnapshot | Restore-EtcdSnapshot", s_etcd),
        new("etcd-fresh", "Restore-EtcdSnapshot -Fresh", s_etcd),
        new("quorum", "Repair-EtcdQuorum etcd-3", "FenceUnit", "RemoveDropIn", "AddLearner", "WaitForPatroniLeader")
        {
            Stopped = ["etcd-1", "etcd-2"],
        },
        new("failover", "Invoke-DrFailover -To A -Fenced B", "FenceUnit", "RemoveDropIn", "PromoteSurvivor")
        {
            Off = "B",
        },
        new("switchback", "Invoke-DrSwitchback B", "SwitchPrimary", "WaitForReplica", "MoveZabbixServer"),
        new("site", "Restore-DrSite A", "PrepareFiles", "FenceUnit", "AddLearner", "WaitForReplica")
        {
            Replaced = ["A"],
        },
        new("cluster", "Restore-DrCluster", "FenceUnit", "RecoverToTarget", "WaitForPrimary", "TakeFullBackup")
        {
            Replaced = ["A", "B"],
        },
    ];

    /// <summary>The first fault: the members of etcd that are stopped.</summary>
    public string[] Stopped { get; init; } = [];

    /// <summary>The first fault: the site that loses its power while it has the primary.</summary>
    public string? Off { get; init; }

    /// <summary>The first fault: the sites that get new hosts.</summary>
    public string[] Replaced { get; init; } = [];
}
