using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Fences;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The request to undo a run.</summary>
/// <param name="Run">The run's id.</param>
public sealed record UndoRequest(string Run) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        UndoPlan.MakeAsync(deployment, Run, run, cancellation);

    // The primary may have run all the time while Zabbix was stopped. Only the other run's journal tells since when.
    internal override RunFigures Measure(RunHistory history)
    {
        var figures = base.Measure(history);
        var wasStopped = history.Plan.First<UnfenceUnit>() is not null;
        return wasStopped && figures.Outage == TimeSpan.Zero ? figures with { Outage = null } : figures;
    }

    internal override PlanOutline Outline(DrPlan plan) => new(
        "the data and files from before that run",
        plan.First<UnfenceUnit>() is not null
            ? "until the services that are stopped run again"
            : "none, but for a service that a step restarts",
        "not possible; run the recovery again instead")
    {
        Loses = "what that run has restored",
        Phases =
        [
            PlanPhase.First("Put back what that run has changed"),
            PlanPhase.From<UnfenceUnit>("Start the services"),
        ],
    };
}
