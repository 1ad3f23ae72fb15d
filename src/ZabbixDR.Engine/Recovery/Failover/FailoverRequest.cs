using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>The request to continue the service at the site that is left.</summary>
/// <param name="To">The site that is left.</param>
/// <param name="Fenced">Sites and nodes that do not answer, and that the operator has fenced.</param>
/// <param name="Force">Whether a server may be promoted that lacks commits.</param>
public sealed record FailoverRequest(string To, IReadOnlyCollection<string> Fenced, bool Force) : UndoableRequest
{
    internal override async Task<DrPlan> PlanAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation) =>
        (await FailoverPlan.MakeAsync(deployment, this, run, cancellation).ConfigureAwait(false)).Plan;

    // Until the point of no return, the run only stops etcd.
    internal override Task<DrPlan> PlanUndoAsync(
        DeploymentSession deployment,
        RunHistory undone,
        RunLeftovers found,
        string run,
        CancellationToken cancellation) =>
        EtcdRepairUndoPlan.MakeAsync(deployment, undone, run, cancellation);

    internal override PlanOutline Outline(DrPlan plan) => FailoverOutline.Of(plan);

    // If Patroni has promoted a server before the run, its times may be those of an earlier incident.
    internal override RunFigures Measure(RunHistory history)
    {
        var times = new RunTimes(history);
        var promote = history.Plan.Steps.OfType<PromoteSurvivor>().FirstOrDefault();
        var zabbix = history.Plan.First<WaitForZabbix>();
        var observed = times.Promotion is null ? new RunFigures() : times.Observed;
        return observed with
        {
            Lost = promote is { HasEveryCommit: true } ? TimeSpan.Zero : observed.Lost,
            ZabbixOutage = RunFigures.Between(times.Promotion - observed.Outage, times.ServingAt(zabbix)),
            RecoveryTime = times.WorkUntil(zabbix ?? promote),
        };
    }

    internal override LeftData? DataLeftOn(RunHistory history, string node, NodeRole role) =>
        OldMembers.DataLeftBy(history);

    // Its hooks must still run if only a Zabbix server or another member of etcd is lost.
    internal override bool CanDropNodes(RunHistory history) => history.Plan.Steps.OfType<PromoteSurvivor>()
        .All(step => !step.Servers.Append(step.Voter).Intersect(history.Dropped).Any());

    // The lost primary may have been back, and have committed alone. The step would still request the promotion.
    internal override async Task<ResumeLoss?> ReadLossAsync(
        DeploymentSession deployment, RunHistory history, RunLeftovers found, CancellationToken cancellation)
    {
        if (found.Writers.Any()
            || history.StepsLeft.OfType<PromoteSurvivor>().FirstOrDefault() is not { MayLackCommits: true } promote)
        {
            return null;
        }

        var state = await ReadDeployment.WithWalEndsAsync(deployment, FailoverPlan.Parts, cancellation)
            .ConfigureAwait(false);
        var left = promote.Servers.Select(state.Server).ToList();
        return CommitLoss.Of(state, left[0], left) is ({ IsPossible: true } or { Difference: not null }) and var loss
            ? new ResumeLoss(loss.Text, ExceedsConsent: promote.HasEveryCommit || !(Force || loss.IsVouchedFor))
            : null;
    }
}
