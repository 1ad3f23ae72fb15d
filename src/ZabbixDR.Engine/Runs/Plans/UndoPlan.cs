using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Plans the undo of a run, whether the run succeeded or stopped early.</summary>
public static class UndoPlan
{
    /// <summary>Reads the state of the deployment and makes the plan. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>RunNotFound</c>, those of <see cref="RunRefusals"/>, <c>PlanUnconfirmed</c>, and the errors of a node that
    /// cannot be reached.
    /// </exception>
    public static Task<DrPlan> MakeAsync(
        DeploymentSession deployment, UndoRequest request, CancellationToken cancellation) =>
        request.PlanAsync(deployment, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<DrPlan> MakeAsync(
        DeploymentSession deployment,
        UndoRequest request,
        RunLeftovers found,
        string id,
        CancellationToken cancellation)
    {
        var history = found.Find(request.Run) ?? throw KnownRuns.RunNotFound(request.Run);
        var options = new RunOptions(history, found);
        var recovery = options.NoUndo is { } refusal ? throw refusal : (UndoableRequest)history.Plan.Request!;
        var fenced = history.LeftOut.Intersect(found.Silent).Union(request.Fenced ?? []).ToList();
        var rest = history.Without([.. fenced, .. options.Replaced]);
        var (plan, failure) = await DrException
            .TryAsync(() => recovery.PlanUndoAsync(deployment, rest, found, id, cancellation)).ConfigureAwait(false);
        if (plan is null)
        {
            throw failure!.IsAway ? options.WithAdvice(failure) : failure;
        }

        options.RequireNodesOf(plan.Steps);
        if (options.LacksQuorum && !found.Writers.Any()
            && plan.Steps.OfType<RunStep>().Any(step => step.AcceptedPrimaries() is [_, ..]))
        {
            throw RunRefusals.UndoNeedsQuorum(request.Run);
        }

        history.RequireKnownTo(plan.Steps.Select(step => step.Node).OfType<string>());
        return plan with { Request = request };
    }
}
