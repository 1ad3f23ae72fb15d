using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Restore-PgPointInTime could start now. The check makes its plan.</summary>
internal sealed class PointInTimePossible : Check<Fact<string>>
{
    private const string Expected = "Restore-PgPointInTime -Latest can start";

    public override string Id => "recovery.point-in-time";

    public override string Title => "PostgreSQL can be recovered to a point in time";

    public override string Tries =>
        "Plans Restore-PgPointInTime -Latest. With the Operate profile, it also tries the logins and "
        + "programs that the steps need, and the probe that -Fenced uses.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Etcd | StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, Fact<string> facts, CheckThresholds limits) =>
        [PlanRefusals.Evaluate(null, Expected, facts)];

    protected override async Task<Fact<string>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        await DrException.TryAsync(() => PlanAsync(context.Deployment, state, cancellation)).ConfigureAwait(false);

    private static async Task<string> PlanAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var latest = new RecoveryTarget(RecoveryTargetKind.Latest, null, IsExclusive: false);

        // Whether there is disk space for a copy beside the data in use is ServersReplaceable's question. A
        // standby of a single server is that of AttachedStandbys.
        var request = new PointInTimeRequest(latest, null, null, null, null)
        {
            InPlace = true,
            AcceptStandbyRebuild = true,
        };
        if (Sections.OnlyObserves(deployment.Topology) is null)
        {
            var hosts = await ReadNodeSettings.OnServersAsync(deployment, cancellation).ConfigureAwait(false);
            state = state.With(new() { Hosts = hosts });
        }

        var plan = await PointInTimePlan.MakeAsync(deployment, state, request, cancellation).ConfigureAwait(false);
        if (Sections.OnlyObserves(deployment.Topology) is null)
        {
            await PlanPrerequisites.TryAsync(deployment, plan, null, cancellation).ConfigureAwait(false);
            var isServer = (string node) => state.Servers.Any(server => server.Name == node);
            await FencedMember.RehearseAsync(deployment, isServer, cancellation).ConfigureAwait(false);
        }

        return plan.Observed.First(fact => fact.Name == PointInTimePlan.SetObserved).Value;
    }
}
