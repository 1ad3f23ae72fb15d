using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.EtcdQuorum;

/// <summary>
/// Plans the return of members that an earlier repair has left out. etcd has a quorum. <see cref="Steps"/> has the
/// procedure, in order.
/// </summary>
internal static class EtcdReturnPlan
{
    private const string OldData =
        "It belongs to the old cluster: etcd must not start on it again. Nothing is deleted.";

    /// <summary>Makes the plan. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdHasQuorum</c>: no member is missing, none that is can come back, or one must be replaced first.
    /// </exception>
    public static async Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment,
        EtcdRepairRequest request,
        string run,
        EtcdFound found,
        CancellationToken cancellation)
    {
        List<string> healthy = [.. found.Endpoints.Where(QuorumRules.IsProvenBy).Select(one => one.Name)];
        var list = await deployment.Etcd.Membership.ListAsync(member: null, cancellation).ConfigureAwait(false);
        var sick = list.Members.FirstOrDefault(
            member => member.IsLearner || member.Node is null || !healthy.Contains(member.Node));
        if (sick is not null)
        {
            throw EtcdRepairErrors.EtcdHasQuorum(healthy, sick);
        }

        List<EtcdNodeFound> missing = [.. found.Nodes.Where(one => list.Absent.Contains(one.Name))];
        List<MemberToRejoin> returning = [.. missing.Select(one => one.Member).OfType<MemberToRejoin>()];
        if (returning.Count == 0 || request.SurvivorOnly)
        {
            throw EtcdRepairErrors.EtcdHasQuorum(healthy, missing);
        }

        var voters = found.Endpoints.Where(QuorumRules.IsProvenBy);
        await JoiningVersion.RequireAsync(returning, voters, cancellation).ConfigureAwait(false);
        var limit = OldMembers.Limit(found.Endpoints.Max(one => one.DbSize ?? 0));
        var steps = Steps(deployment, run, healthy, list.Members[0].InitialCluster!, returning, limit);
        var plan = NewPlan.Of(deployment, run, request, $"Bring {Names(returning)} back into etcd", steps) with
        {
            Observed =
            [
                .. list.Members.Select(one => new DrObservation($"member {QuorumRules.Show(one)}", "a healthy voter")),
                .. missing.Select(one => new DrObservation($"{one.Name} etcd", one.Obstacle ?? "not a member")),
            ],
        };
        var left = missing.Where(one => one.Member is null);
        return (plan, Warnings(found, returning, left));
    }

    /// <summary>The procedure: all steps, in order.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="run">The run.</param>
    /// <param name="healthy">The members that have the quorum.</param>
    /// <param name="cluster">Their part of ETCD_INITIAL_CLUSTER.</param>
    /// <param name="returning">The members that come back.</param>
    /// <param name="limit">How long a member may take to start or to catch up.</param>
    public static IReadOnlyList<DrPlanStep> Steps(
        DeploymentSession deployment,
        string run,
        List<string> healthy,
        string cluster,
        List<MemberToRejoin> returning,
        TimeSpan limit)
    {
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Stop the old members, and keep them stopped.
            .. returning.Select(member => OldMembers.Fence(member.Node, member.Unit, run)),

            // 2. Bring them back, one after the other.
            .. Rejoin(healthy, cluster, returning, 0, limit),

            // 3. Wait until PostgreSQL has a primary.
            WaitForPatroniLeader.Plan(deployment, healthy[0], run),
        ];
        return [.. steps.OfType<DrPlanStep>()];
    }

    /// <summary>
    /// The return of members. Each starts without data, as a learner. The next one follows once it is a healthy voter.
    /// </summary>
    public static IEnumerable<DrPlanStep> Rejoin(
        List<string> voters, string cluster, List<MemberToRejoin> returning, long revision, TimeSpan limit)
    {
        foreach (var member in returning)
        {
            cluster = $"{cluster},{member.InitialCluster}";
            foreach (var move in member.MoveAside(OldData))
            {
                yield return move with { PointOfNoReturn = true };
            }

            yield return AddLearner.Plan(member, voters);
            yield return JoinMember.Plan(member, cluster);
            yield return PromoteLearner.Plan(member, voters, limit);
            yield return RemoveDropIn.Tidy(member);
            voters = [.. voters, member.Node.Name];
        }

        if (returning.Count > 0)
        {
            yield return WaitForEtcdVoters.Plan("etcd-voters", voters, revision, limit);
        }
    }

    public static string Names(IEnumerable<MemberToRejoin> members) =>
        string.Join(", ", members.Select(member => member.Node.Name));

    /// <summary>What the user must know about the members that come back, and those that stay out.</summary>
    public static IReadOnlyList<string> Warnings(
        EtcdFound found, List<MemberToRejoin> returning, IEnumerable<EtcdNodeFound> left)
    {
        var note = returning.Count == 0 ? null : LearnerPromotions.Note(found.Endpoints.Select(one => one.Version));
        return [.. note is null ? Array.Empty<string>() : [note], .. left.Select(OldMembers.WarnOfLeftOut)];
    }
}
