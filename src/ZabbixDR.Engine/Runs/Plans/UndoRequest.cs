using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The request to undo a run.</summary>
/// <param name="Run">The run's id.</param>
public sealed record UndoRequest(string Run) : RecoveryRequest
{
    /// <summary>The nodes that the operator has fenced for the undo; null for none.</summary>
    public IReadOnlyList<string>? Fenced { get; init; }

    internal override async Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var found = await ReadLeftovers.AllAsync(deployment, Fenced ?? [], cancellation, Run).ConfigureAwait(false);
        found = await ReadLeftovers.AddQuorumAsync(deployment, found, cancellation).ConfigureAwait(false);
        return await UndoPlan.MakeAsync(deployment, this, found, run, cancellation).ConfigureAwait(false);
    }

    // The primary may have run all the time while Zabbix was stopped. Only the other run's journal tells since when.
    internal override RunFigures Measure(RunHistory history)
    {
        var figures = base.Measure(history);
        var wasStopped = history.Plan.First<UnfenceUnit>() is not null;
        figures = history.Plan.Loses is null ? figures : figures with { Lost = null };
        return wasStopped && figures.Outage == TimeSpan.Zero ? figures with { Outage = null } : figures;
    }

    internal override PlanOutline Outline(DrPlan plan) => new(
        "the data and files from before that run",
        plan.First<UnfenceUnit>() is not null
            ? "until the stopped services are running again"
            : "none, except for a service that a step restarts",
        "not possible; run the recovery again instead")
    {
        Loses = plan.Loses ?? "what that run has restored",
        Phases =
        [
            PlanPhase.First("Put back what that run has changed"),
            PlanPhase.From<UnfenceUnit>("Start the services"),
        ],
    };
}
