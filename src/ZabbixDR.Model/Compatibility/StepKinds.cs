using System.Text.Json;

namespace ZabbixDR;

/// <summary>The values of <see cref="DrPlanStep.Kind"/>: the name of the step's type, unless it had another.</summary>
internal static class StepKinds
{
    private static readonly Dictionary<string, string> s_former = new()
    {
        ["ArchiveCurrentWal"] = "close-wal",
        ["CheckRecoveredData"] = "data-checked",
        ["CommitTestMessage"] = "prove-write",
        ["DeleteLeaderKey"] = "forget-leader",
        ["DeleteWorkFiles"] = "tidy-member",
        ["ForceNewCluster"] = "stand-alone",
        ["MoveDataAside"] = "move-data",
        ["PutDataBack"] = "put-back",
        ["RecoverToTarget"] = "recover",
        ["RestoreBackupSet"] = "restore-set",
        ["SavePatroniConfiguration"] = "keep-configuration",
        ["StopLeftoverServer"] = "no-server",
        ["StopStandaloneServer"] = "stop-standalone",
        ["TakeFullBackup"] = "full-backup",
        ["UnfreezePatroni"] = "thaw-patroni",
        ["VerifyEtcdGrants"] = "grants-kept",
        ["VerifyMembersFenced"] = "kept-off",
        ["VerifyPatroniConfiguration"] = "configuration-kept",
        ["VerifyPrimaryUnchanged"] = "primary-kept",
        ["VerifyServersStopped"] = "still-off",
        ["VerifyTargetReachable"] = "way-open",
        ["WaitForEtcd"] = "etcd-healthy",
        ["WaitForEtcdVoters"] = "etcd-voters",
        ["WaitForPatroniLeader"] = "patroni-leads",
        ["WaitForPrimary"] = "leads-again",
        ["WaitForReplica"] = "follows",
        ["WaitForZabbix"] = "zabbix-works",
    };

    public static string Of(Type step) =>
        s_former.GetValueOrDefault(step.Name) ?? JsonNamingPolicy.KebabCaseLower.ConvertName(step.Name);
}
