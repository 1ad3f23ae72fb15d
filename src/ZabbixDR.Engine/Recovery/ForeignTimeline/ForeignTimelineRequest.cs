using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>The request to remove the timelines that a second primary or a copy of the database has archived.</summary>
/// <param name="Timelines">The timelines; none for all that are newer than the primary's.</param>
public sealed record ForeignTimelineRequest(IReadOnlyList<int> Timelines) : RecoveryRequest
{
    internal override Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        ForeignTimelinePlan.MakeAsync(deployment, this, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) =>
        new("the cluster's own timelines and backups", PlanOutline.NoDowntime, "only by hand, from the copy")
        {
            Phases =
            [
                PlanPhase.First("Copy the timeline's WAL aside"),
                PlanPhase.From<RemoveTimeline>("Remove it from the archive"),
            ],
        };
}
