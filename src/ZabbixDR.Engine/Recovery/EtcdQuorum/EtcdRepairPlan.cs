using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>
/// Plans the repair of an etcd cluster that has lost its majority. <see cref="Steps"/> has the procedure, in order. If
/// an earlier repair has restored a quorum, <see cref="EtcdReturnPlan"/> brings back the missing members.
/// </summary>
public static class EtcdRepairPlan
{
    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a repair that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <returns>The plan, and the warnings for the user.</returns>
    /// <exception cref="DrException">
    /// <c>EtcdStateUnknown</c>, <c>EtcdHasQuorum</c>, <c>EtcdHasLeader</c>, <c>EtcdSurvivorUnclear</c>,
    /// <c>EtcdSurvivorUnknown</c>, <c>EtcdSurvivorNotFreshest</c>, <c>EtcdSurvivorHasNoData</c>,
    /// <c>EtcdRoomMissing</c>, <c>EtcdMemberNotFenced</c>, <c>EtcdMemberAnswers</c>, <c>FencedUnknown</c>,
    /// <c>EtcdConfigUnsupported</c>, <c>EtcdSplit</c>, and the errors of a node that refuses our login.
    /// </exception>
    public static Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment, EtcdRepairRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment, EtcdRepairRequest request, string run, CancellationToken cancellation)
    {
        // At the same time, since both wait for the nodes that are off.
        var finding = EtcdHost.ReadAllAsync(deployment, run, cancellation);
        var reading = ReadDeployment.ForChangeAsync(deployment, StateParts.Etcd, cancellation);
        await Task.WhenAll(finding, reading).ConfigureAwait(false);
        var (hosts, state) = (await finding.ConfigureAwait(false), await reading.ConfigureAwait(false));
        PlanDraft draft;
        if (state.Etcd.HasQuorum is true)
        {
            var returning = EtcdReturnPlan.Missing(state, hosts).Select(host => host.Member).OfType<MemberToRejoin>();
            var versions = await JoiningVersion.ReadAsync(returning, cancellation).ConfigureAwait(false);
            draft = EtcdReturnPlan.Draft(deployment, state, (hosts, versions), request, run);
        }
        else
        {
            var choice = new QuorumRequest(request.Survivor, request.Fenced);
            var facts = await QuorumFacts.ReadAsync(deployment, state, hosts, choice, [], cancellation)
                .ConfigureAwait(false);
            var survivor = QuorumToRepair.ChooseSurvivor(state, facts, request.Survivor).Node.Name;
            var sync = await DescribeSyncAsync(deployment, survivor, cancellation).ConfigureAwait(false);
            draft = Draft(deployment, state, (facts, sync), request, run);
        }

        return (draft.ToPlan(deployment, run, request), draft.Warnings);
    }

    /// <summary>
    /// Refuses a repair that cannot succeed, or lists its steps. The facts include Patroni's key sync, as the survivor
    /// has it.
    /// </summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        (QuorumFacts Quorum, string? Sync) facts,
        EtcdRepairRequest request,
        string run)
    {
        // The repair keeps Patroni's keys, and demands a fence for each member that etcd itself lists.
        state.Drift.Require(NeededAgreements.None);
        var repair = QuorumToRepair.Of(state, facts.Quorum, new QuorumRequest(request.Survivor, request.Fenced));
        var returning = request.SurvivorOnly ? [] : repair.Returning;
        var title = $"Make {repair.Name} etcd's only member";
        title += returning.Count == 0 ? "" : $", and bring {EtcdReturnPlan.Names(returning)} back";
        var data = $"{repair.Survivor.Config.DataDirectory}, {ByteSize.ToText(repair.Size)}";
        var left = repair.Others.Where(one => one.Member is null || request.SurvivorOnly);
        return new PlanDraft(title, Steps(deployment, run, repair, returning))
        {
            Observed =
            [
                .. state.EtcdEndpoints().Select(one => new DrObservation(one.Name, Describe(one))),
                new("survivor", $"{repair.Name}, {data}"),
                .. facts.Sync is { } sync ? [new("Patroni's sync", sync)] : Array.Empty<DrObservation>(),
                .. repair.Fenced
                    .Select(one => new DrObservation(one.Name, "fenced by the operator; no node reaches it")),
                .. repair.Others.Where(one => one.Answers && one.Obstacle is not null)
                    .Select(one => new DrObservation($"{one.Name} etcd", one.Obstacle!)),
            ],
            Warnings = repair.Warnings,
            ToDo = [.. EtcdReturnPlan.ToDo(state, returning, left), .. repair.ToDo],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="repair">The cluster and its survivor.</param>
    /// <param name="returning">The members that come back.</param>
    internal static IReadOnlyList<DrPlanStep> Steps(
        DeploymentSession deployment, string run, QuorumToRepair repair, List<MemberToRejoin> returning)
    {
        var (alone, revision, limit) = (repair.Survivor, repair.Revision, repair.Limit);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Stop the other members, and keep them stopped.
            .. repair.FenceOthers(run),
            repair.Fenced.Count == 0 ? null : VerifyMembersFenced.Plan(repair.Fenced),

            // 2. Start the survivor as a new cluster of one member, with its data. From here on, there is no undo.
            .. repair.KeepSurvivor(run),

            // 3. Bring the other members back, one after the other.
            .. EtcdReturnPlan.Rejoin([repair.Name], alone.InitialCluster, returning, revision, limit),

            // 4. Wait until PostgreSQL has a primary again.
            WaitForPatroniLeader.Plan(deployment, repair.Name, run),
        ];
        return [.. steps.OfType<DrPlanStep>()];
    }

    // A login by password needs a quorum. Without one, only a certificate with CN=root can read, or everybody if
    // authentication is off.
    private static async Task<string?> DescribeSyncAsync(
        DeploymentSession deployment, string survivor, CancellationToken cancellation)
    {
        if (deployment.Topology.Patroni is null)
        {
            return null;
        }

        try
        {
            var key = $"{DcsKeys.Folder(deployment.Patroni.Settings)}/sync";
            return await deployment.Etcd.ReadAsItIsAsync(survivor, key, cancellation).ConfigureAwait(false) ?? "none";
        }
        catch (DrException failure)
        {
            return $"unknown before etcd answers: {failure.Message}";
        }
    }

    private static string Describe(EtcdEndpoint endpoint)
    {
        var index = endpoint.RaftIndex?.ToString(CultureInfo.InvariantCulture) ?? "unknown";
        var revision = endpoint.Revision?.ToString(CultureInfo.InvariantCulture) ?? "unknown";
        return $"{endpoint.State}, raft index {index}, revision {revision}";
    }
}
