using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// A recovery that has failed at its backup set or its WAL leaves the fault that it was to cure. Once it is undone or
/// abandoned, the rules would advise it again. So the advice gets the parameters that avoid that failure.
/// </summary>
/// <param name="Request">The request with those parameters.</param>
/// <param name="Loses">What the failed run has found to be lost, which no plan can know; null for nothing.</param>
/// <param name="Run">The id of the failed run.</param>
internal sealed record FailedRecovery(PointInTimeRequest Request, string? Loses, string Run)
{
    /// <summary>Chooses by their outlines the runs that <see cref="Find"/> needs: those since a success.</summary>
    public static IEnumerable<RunHistory> Candidates(IEnumerable<RunHistory> all) =>
        all.Where(run => run.Plan.Request is PointInTimeRequest or ClusterRestoreRequest)
            .OrderByDescending(run => run.Plan.Id).TakeWhile(run => !run.HasSucceeded);

    /// <summary>Finds the failure that a request would repeat; null if there is none.</summary>
    public static FailedRecovery? Find(PointInTimeRequest advised, DeploymentState state, IEnumerable<RunHistory> runs)
    {
        var run = runs.Where(one => one.Plan.Request is PointInTimeRequest or ClusterRestoreRequest)
            .Where(one => one.HasSucceeded || NewAttempt.In(Failure(one)) is not null).MaxBy(one => one.Plan.Id);

        // A recovery would now start from a later backup set.
        var isOutdated = state.Backups.Value?.UsableBackupsOf(null).Any(set => set.StartedAt > run?.Plan.CreatedAt);
        return run is { HasSucceeded: false } && isOutdated is not true
            && NewAttempt.In(Failure(run)) is { Request: PointInTimeRequest request } next
            ? new(request with { Node = advised.Node, Fenced = advised.Fenced }, next.Loses, run.Plan.Id)
            : null;
    }

    public ScenarioDraft Avoid(ScenarioDraft scenario) => scenario with
    {
        Next = Request.Command(),
        Note = $"Run {Run} has failed without these parameters. Get-DrRun {Run} shows its error.",
    };

    private static JournalLine? Failure(RunHistory run) => new RunOptions(run, RunLeftovers.None).LastFailure;
}
