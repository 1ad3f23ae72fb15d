using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Recovery;
using ZabbixDR.Engine.Recovery.EtcdRestore;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>Restore-EtcdSnapshot could start now with the newest snapshot. The check makes its plan.</summary>
internal sealed class EtcdRestorePossible : Check<Fact<string>?>
{
    private const string Expected = "Restore-EtcdSnapshot can start";

    public override string Id => "recovery.etcd-snapshot";

    public override string Title => "etcd can be restored from its newest snapshot";

    public override string Tries => "Plans Restore-EtcdSnapshot with the newest snapshot, for each member, "
        + "and tries the logins and programs that the steps need.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingSnapshots(topology);

    public override StateParts Parts => StateParts.Etcd | StateParts.ServerRoles;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, Fact<string>? facts, CheckThresholds limits) =>
        facts is { } attempt
            ? [PlanRefusals.Evaluate(null, Expected, attempt)]
            : [EtcdSnapshotAge.None(Expected, state.Topology.Etcd!.SnapshotDirectory!)];

    protected override async Task<Fact<string>?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (EtcdSnapshotAge.NewestFirst(state.Topology.Etcd!.SnapshotDirectory!) is not [var newest, ..])
        {
            return null;
        }

        var request = new EtcdRestoreRequest(newest.FullName, Force: false);
        return (Fact<string>)await DrException.TryAsync(async () =>
        {
            var deployment = context.Deployment;
            var plan = await EtcdRestorePlan.MakeAsync(deployment, state, request, cancellation).ConfigureAwait(false);
            if (Sections.OnlyObserves(deployment.Topology) is null)
            {
                await PlanPrerequisites.TryAsync(deployment, plan, null, cancellation).ConfigureAwait(false);
            }

            return newest.Name;
        }).ConfigureAwait(false);
    }
}
