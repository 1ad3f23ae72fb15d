using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>
/// Plans the undo of a recovery over the data in use. A standby has the old data, and becomes the primary.
/// </summary>
internal static class InPlaceUndoPlan
{
    /// <exception cref="DrException"><c>OldDataOverwritten</c>: there is no standby.</exception>
    public static PlanDraft Draft(
        DeploymentSession deployment, RunHistory undone, RunLeftovers found, string run, DcsKeys? keys = null)
    {
        var restore = undone.Plan.Step<RestoreBackupSet>();
        var target = deployment.Nodes.Get(restore.Node!);
        var isOverwritten = undone.HasBegun(restore);
        var leader = UndoLeader.Choose(undone, found, keys) ?? throw OldDataOverwritten(undone);
        DrPlanStep[] steps =
        [
            .. VerifyMembersFenced.BeforeUndo(deployment, undone, found),
            .. isOverwritten ? Clear(undone, target) : [],
            .. PointInTimeUndoPlan.Start(deployment, undone, run, leader.Name),
            .. isOverwritten ? LinkAgain(undone, target, deployment.Nodes.Get(leader.Name)) : [],
        ];
        var place = undone.IsDropped(restore) ? $"left out; {leader.Name} has it" : $"in place, {restore.Data}";
        return PlanDraft.Undoing(undone.Plan, steps) with
        {
            Loses = leader.Loses,
            ToDo = PointInTimeUndoPlan.ToDo(undone),
            Observed = [new($"{target.Name} old data", isOverwritten ? $"overwritten; {leader.Name} has it" : place)],
        };
    }

    public static IEnumerable<DrPlanStep> Clear(RunHistory undone, INode target)
    {
        var restore = undone.Plan.Step<RestoreBackupSet>();
        var bin = undone.Plan.Step<RecoverToTarget>().Server.BinDirectory;
        return
        [
            StopLeftoverServer.Plan(target, restore.Data, bin, restore.User, "The run started it for the recovery."),
            EndUnits.Plan(
                target,
                undone.Plan.Id,
                "Stop the units that the run started",
                "A restore that is still running would write into the emptied data directory.",
                restore.Id,
                StandaloneServer.Step),
            EmptyDataDirectory.Plan(target, restore.Data, restore.User, run: undone.Plan.Id) with
            {
                Wal = PointInTimeUndoPlan.LinkOfTarget(undone)?.Target,
            },
        ];
    }

    // Patroni has built the new replica without the link.
    private static DrPlanStep[] LinkAgain(RunHistory undone, INode target, INode primary)
    {
        var unit = PointInTimeUndoPlan.Patronis(undone).First(fence => fence.Node == target.Name).Unit;
        return PointInTimeUndoPlan.LinkOfTarget(undone) is { } link
            ? LinkWal.Plan(target, link.Data, link.Target).OnStandby(target, unit, primary)
            : [];
    }

    /// <error>A recovery cannot be rolled back, because no reachable server has the old data.</error>
    public static DrException OldDataOverwritten(RunHistory undone) => DrException.Of(
        DrErrorKind.Precondition,
        undone.Plan.Step<RestoreBackupSet>().Node,
        $"Planning the undo of run {undone.Plan.Id}",
        "the old data there is overwritten or unreachable, and no other server has it",
        "Get-DrScenario shows the next step. To return to the latest state, "
            + "run Restore-PgPointInTime -Latest afterwards.");
}
