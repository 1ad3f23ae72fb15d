using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The options of a recovery that has an undo.</summary>
public abstract record UndoableRequest : RecoveryRequest
{
    /// <summary>Creates the plan that undoes a run of this recovery.</summary>
    /// <param name="undone">The run to undo, without its work on nodes that are lost.</param>
    /// <param name="found">What runs have left on the nodes.</param>
    /// <param name="run">The id of the new run.</param>
    internal abstract Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation);

    /// <summary>Why the journal alone rules out an undo before the point of no return; null if it does not.</summary>
    internal virtual DrException? NoUndo(RunHistory history) => null;

    /// <summary>What the user can do instead of an undo, once that is impossible; null for nothing special.</summary>
    internal virtual string? InsteadOfUndo(RunHistory history) => null;

    /// <summary>Whether the failure of a step is the user's no. The run is then undone, and is no error.</summary>
    internal virtual bool IsDeclined(DrException failure) => false;

    /// <summary>Whether the failure of a step leaves nothing to resume, so that the run is undone at once.</summary>
    internal virtual bool IsUndoneAfter(DrException failure) => false;
}
