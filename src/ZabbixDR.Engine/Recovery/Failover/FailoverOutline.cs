using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>What the question and the progress of a failover say.</summary>
internal static class FailoverOutline
{
    public static PlanOutline Of(DrPlan plan)
    {
        var servers = string.Join(" or ", plan.Steps.OfType<PromoteSurvivor>().SelectMany(step => step.Servers));
        var survivor = plan.First<ForceNewCluster>()?.Node;
        return new PlanOutline(
            $"all data that {servers} has; nothing is deleted",
            $"until {servers} is the primary and Zabbix is active",
            survivor is null ? "until the promotion begins" : QuorumToRepair.Rollback)
        {
            Down = (plan.First<DrPlanStep>(), plan.First<WaitForZabbix>() ?? plan.First<PromoteSurvivor>()),
            Phases =
            [
                PlanPhase.First("Verify that the lost site is fenced"),
                PlanPhase.From<FenceUnit>($"Make {survivor} etcd's only member"),
                new($"Promote {servers}", step => step is TurnPatroniModeOff or FreeLeaderKey or PromoteSurvivor),
                new("Wait for Zabbix", step => step is WaitForZabbix),
            ],
        };
    }
}
