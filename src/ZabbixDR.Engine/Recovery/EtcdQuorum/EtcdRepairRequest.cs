using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>The request to repair etcd's quorum.</summary>
/// <param name="Survivor">
/// The survivor's node; null for the member that answers, or the one with the newest data if several do.
/// </param>
/// <param name="Fenced">Members and sites that do not answer, and that the operator has fenced.</param>
/// <param name="SurvivorOnly">Whether the other members stay out.</param>
public sealed record EtcdRepairRequest(string? Survivor, IReadOnlyCollection<string> Fenced, bool SurvivorOnly)
    : UndoableRequest
{
    internal override async Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        (await EtcdRepairPlan.MakeAsync(deployment, this, run, cancellation).ConfigureAwait(false)).Plan;

    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation) =>
        EtcdRepairUndoPlan.MakeAsync(deployment, undone, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan)
    {
        PlanPhase rejoin = new("Bring the other members back", step => step is AddLearner or MoveDataAside);
        return plan.First<ForceNewCluster>()?.Node is not { } survivor
            ? new("a copy of their old data", PlanOutline.NoDowntime, "until their old data is moved")
            : new(
                $"the data of {survivor}, and a copy of each member's old data",
                "until etcd has a quorum and Patroni has a leader",
                QuorumToRepair.Rollback)
            {
                Loses = $"changes in etcd that {survivor} has not received; and if the primary is lost, the commits "
                    + "that the standby lacks which Patroni then promotes",
                Down = (plan.First<DrPlanStep>(), plan.First<WaitForPatroniLeader>()),
                Phases =
                [
                    PlanPhase.First($"Stop etcd, and make {survivor} its only member"),
                    rejoin,
                    PlanPhase.From<WaitForPatroniLeader>("Wait for Patroni's leader"),
                ],
            };
    }

    internal override LeftData? DataLeftOn(RunHistory history, string node, NodeRole role) =>
        OldMembers.DataLeftBy(history);
}
