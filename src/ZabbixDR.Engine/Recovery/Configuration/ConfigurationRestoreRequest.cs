using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>The request to restore configuration files from archives.</summary>
/// <param name="Archives">For each node, the absolute path of its archive on this machine.</param>
/// <param name="Files">The paths to restore.</param>
/// <param name="RestartService">Whether to restart the services that use them.</param>
public sealed record ConfigurationRestoreRequest(
    IReadOnlyDictionary<string, string> Archives,
    IReadOnlyList<ConfigurationFile> Files,
    bool RestartService) : UndoableRequest
{
    internal override bool ChangesOnlyFiles => true;

    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        ConfigurationRestorePlan.MakeAsync(deployment, this, run, cancellation);

    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation) =>
        Task.FromResult(ConfigurationUndoPlan.Make(deployment, undone, run));

    internal override PlanOutline Outline(DrPlan plan)
    {
        var restarts = plan.Steps.OfType<RestartService>().Where(step => step.Kind != ServiceKind.PostgresReload)
            .Select(step => $"{step.Unit} on {step.Node}").ToList();
        var downtime = restarts.Count == 0 ? "none" : $"a restart of {string.Join(", ", restarts)}";
        var left = plan.Observed
            .Where(fact => fact.Name.EndsWith(ConfigurationRestorePlan.LeftToRestart, StringComparison.Ordinal));
        return new PlanOutline(
            "a copy of each file that is replaced",
            downtime + string.Concat(left.Select(fact => $"; on {fact.Name}: {fact.Value}")),
            "even after the run")
        {
            Loses = "the changes in these files since the archive",
            Phases =
            [
                PlanPhase.First("Write the files next to the current ones"),
                PlanPhase.From<PutFilesInPlace>("Put them in place"),
                PlanPhase.From<RestartService>("Restart the services"),
            ],
        };
    }
}

/// <summary>A path on a node.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Path">The absolute path, without control characters.</param>
public sealed record ConfigurationFile(string Node, string Path);
