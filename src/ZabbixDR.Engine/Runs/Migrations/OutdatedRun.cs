using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Migrations;

/// <summary>Refuses a run whose journal has steps without a type. This version can read it, but not do them.</summary>
internal static class OutdatedRun
{
    public static bool IsOne(DrPlan plan) =>
        plan.Steps.Any(step => step is FirstFormatStep || step.GetType() == typeof(DrPlanStep));

    private static string Finding(DrPlan plan) =>
        $"version {plan.ModuleVersion} of the module started it, with steps that this version cannot run";

    /// <error>The plan has a format that this version cannot run.</error>
    public static DrException PlanOutdated(DrPlan plan) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        $"Resuming the run {plan.Id}",
        Finding(plan),
        $"Import that version in a new session, and run Resume-DrRun {plan.Id} or Undo-DrRun {plan.Id} there. "
            + $"If you do not have it, Undo-DrRun {plan.Id} -WhatIf lists how to roll back by hand.");

    /// <error>The run has a format that this version cannot roll back.</error>
    public static DrException UndoUnknown(RunHistory history)
    {
        var plan = history.Plan;
        var byHand = plan.Steps.Where(history.HasBegun).Reverse()
            .Select(step => $"\n  {step.Node ?? "cluster"}: {step.What}. Undo: {step.Undo}");
        return DrException.Refusal(
            DrErrorKind.InvalidInput,
            null,
            $"Planning the undo of run {plan.Id}",
            Finding(plan),
            $"Import that version in a new session, and run Undo-DrRun {plan.Id} there. If you do not have it, "
                + $"roll back the steps that have begun by hand, in this order.{string.Concat(byHand)}\n"
                + $"Then abandon the run: {RunCommands.Abandon(plan.Id)}");
    }
}
