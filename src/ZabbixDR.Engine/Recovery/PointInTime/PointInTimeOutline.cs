using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>What the questions and the progress of a point-in-time recovery say.</summary>
internal static class PointInTimeOutline
{
    /// <param name="service">The program that starts the data: Patroni or PostgreSQL.</param>
    public static string Rollback(string service) => $"until {service} starts on the recovered data";

    public static PlanOutline Of(PointInTimeRequest request, DrPlan plan)
    {
        var asks = plan.Steps.Any(step => step.Asks);
        var start = asks ? "starts only when you confirm a second time, and lasts" : "from now";
        var isAlone = plan.IsForSingleServer();
        var rollback = (request.InPlace, isAlone) switch
        {
            (true, true) => "only until the restore begins: it overwrites the old data",
            (true, false) => $"once the restore has begun, only from a standby, and only {Rollback("Patroni")}",
            _ => Rollback(isAlone ? "PostgreSQL" : "Patroni"),
        };
        var history = plan.First<KeepHistory>();
        var keepsHistory = history is KeepHistory { LacksTables: false };
        string[] lost = history is null || keepsHistory
            ? []
            : [$"the history and trends since the target are lost: {KeepHistory.NoTables}"];
        var until = Until(request, keepsHistory);
        return new PlanOutline(Keeps(request, keepsHistory), $"{start} {until}", rollback)
        {
            Beware =
            [
                .. plan.Observed.Where(fact => fact.Name == PointInTimePlan.SchemaObserved).Select(
                    fact => $"history, alerts, logins and retention are not looked after: {fact.Value}"),
                .. lost,
            ],
            Loses = asks ? $"{plan.Loses}; and all further commits until the cutover" : null,
            Down = (plan.First<FenceUnit>(), ServiceIsUp(plan)),
            DowntimeAfterYes = $"from the cutover, without another prompt, {until}",
            Phases = Phases(plan, asks, isAlone ? "server" : "cluster"),
        };
    }

    /// <summary>What the scenario says of a plan that it advises.</summary>
    public static IEnumerable<string> Notes(DrPlan plan) =>
    [
        .. plan.Steps.OfType<VerifyTargetReachable>().Select(step => step.Request).Select(
            one => $"It restores {one.Set}{(one.InPlace ? " over the old data" : ", and deletes no old data")}."),
        .. plan.ToDo.Select(task => $"Afterwards: {task}"),
    ];

    public static string Keeps(PointInTimeRequest request, bool keepsHistory) => request switch
    {
        { InPlace: true } => "no copy of the old data, and no later history: the backup overwrites it",
        _ when keepsHistory => "history and trends, and a copy of the old data",
        _ => "a copy of the old data",
    };

    /// <summary>The end of the downtime.</summary>
    public static string Until(PointInTimeRequest request, bool keepsHistory) => request switch
    {
        { LeaveZabbixStopped: true } => "until you start Zabbix",
        _ when keepsHistory => "until Zabbix is active again, and one restart of Zabbix at the end",
        _ => "until Zabbix is active again",
    };

    /// <summary>The step after which the recovered data serves.</summary>
    public static DrPlanStep? ServiceIsUp(DrPlan plan) =>
        plan.First<WaitForZabbix>() ?? plan.First<WaitForWrites>();

    private static PlanPhase[] Phases(DrPlan plan, bool asks, string database) =>
    [
        PlanPhase.First("Verify the target"),
        PlanPhase.From<RestoreBackupSet>($"Restore the backup on {plan.First<RestoreBackupSet>()?.Node}"),
        PlanPhase.From<RecoverToTarget>("Replay WAL"),
        PlanPhase.From<CheckRecoveredData>(asks ? "Examine the data, and ask again" : "Examine the data"),
        PlanPhase.From<EndRecovery>("Prepare the data"),
        PlanPhase.From<FenceUnit>("Stop the service"),
        new("Start it on the recovered data", step => step is MoveDataAside or { PointOfNoReturn: true }),
        PlanPhase.From<TakeFullBackup>($"Back up, and verify the {database}"),
        new("Carry the history over", step => step is KeepHistory { LacksTables: false }),
    ];
}
