using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>The request to remove the timelines that a second primary or a copy of the database has archived.</summary>
/// <param name="Timelines">The timelines; none for all that are newer than the primary's.</param>
public sealed record ForeignTimelineRequest(IReadOnlyList<int> Timelines) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        ForeignTimelinePlan.MakeAsync(deployment, this, run, cancellation);

    // The primary runs throughout, but the removed timeline may have confirmed commits. The run does not read them.
    internal override RunFigures Measure(RunHistory history) => base.Measure(history) with { Lost = null };

    internal override IEnumerable<string> ToDo(DrPlan plan) =>
        from copy in plan.Steps.OfType<CopyTimeline>().DistinctBy(step => step.Timeline)
        select $"What was committed on timeline {Convert.ToInt32(copy.Timeline, 16)} is not in the database. "
            + $"Re-enter any of it that you need. Its archived WAL is in {copy.To} on {copy.Node}.";

    internal override PlanOutline Outline(DrPlan plan) =>
        new("the database's own timelines and backups", PlanOutline.NoDowntime, "only by hand, from the copy")
        {
            Phases =
            [
                PlanPhase.First("Copy the timeline's WAL aside"),
                PlanPhase.From<RemoveTimeline>("Remove it from the archive"),
            ],
        };
}
