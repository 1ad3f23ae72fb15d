using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.PointInTime;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>Restore-PgPointInTime could start now. The check makes its plan.</summary>
internal sealed class PointInTimePossible : ICheck
{
    private const string Expected = "Restore-PgPointInTime -Latest can start";

    public string Id => "recovery.point-in-time";

    public string Title => "PostgreSQL can be recovered to a point in time";

    public string? NotApplicable(DrTopology topology) =>
        Sections.MissingPgBackRest(topology) ?? Sections.MissingEtcd(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var latest = new RecoveryTarget(RecoveryTargetKind.Latest, null, IsExclusive: false);

        // Whether there is room for a copy beside the data in use is ServersReplaceable's question.
        var request = new PointInTimeRequest(latest, null, null, null, null) { InPlace = true };
        var result = await PlanRefusals.JudgeAsync(null, Expected, async () =>
        {
            var plan = await PointInTimePlan.MakeAsync(context.Deployment, request, cancellation).ConfigureAwait(false);
            if (Sections.OnlyObserves(context.Deployment.Topology) is null)
            {
                await PlanPrerequisites.TryAsync(context.Deployment, plan, null, cancellation).ConfigureAwait(false);
            }

            return plan.Observed.First(fact => fact.Name == PointInTimePlan.SetObserved).Value;
        }).ConfigureAwait(false);
        return [result];
    }
}
