using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>Plans the undo of a restore of configuration files.</summary>
internal static class ConfigurationUndoPlan
{
    public static DrPlan Make(DeploymentSession deployment, RunHistory undone, string run) =>
        Draft(undone).ToUndoPlan(deployment, run, undone.Plan);

    internal static PlanDraft Draft(RunHistory undone)
    {
        // The intent of a step is written first. Without it, no command was sent.
        var restarts = undone.Plan.Steps.OfType<RestartService>().ToLookup(step => step.Node, step => step.Unit);
        var touched = undone.Plan.Steps.OfType<PutFilesInPlace>().Reverse()
            .Where(step => undone.HasTouched<PrepareFiles>(step.Node!)).ToList();
        var steps = touched.Select(step => undone.HasBegun(step)
            ? PutFilesBack.Plan(step, step.LeftToRestart.Concat(restarts[step.Node]))
            : PutFilesBack.PlanUnused(step));
        var changed = touched.Exists(undone.HasBegun) ? "" : ". It changed no file that is in use: nothing to undo";
        return PlanDraft.Undoing(undone.Plan, [.. steps]) with
        {
            Observed = [new("run", $"{undone.Plan.Id}, {undone.Describe().Status}{changed}")],
        };
    }
}
