using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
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

    /// <summary>Refuses a return that cannot succeed, or lists its steps.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdHasQuorum</c>: no member is missing, none that is can come back, or one must be replaced first.
    /// <c>EtcdSplit</c>, <c>EtcdTooOldToJoin</c>.
    /// </exception>
    public static PlanDraft Draft(
        DeploymentSession deployment,
        DeploymentState state,
        (IReadOnlyList<EtcdHost> Hosts, IReadOnlyList<JoiningVersion> Versions) facts,
        EtcdRepairRequest request,
        string run)
    {
        // A member joins only while all others are healthy, and one outside the topology cannot be asked.
        state.Drift.Require(new(Agreement.EtcdMembers));
        var missing = Missing(state, facts.Hosts);
        List<MemberToRejoin> returning = [.. missing.Select(one => one.Member).OfType<MemberToRejoin>()];
        RequireNoSecondClusterLeft(state, returning);
        var (members, voters) = (state.RequireEtcdMembers(), state.EtcdVoters());
        List<string> healthy = [.. voters.Select(voter => voter.Name)];
        if (members.FirstOrDefault(member => member.IsLearner || !healthy.Contains(member.Node ?? "")) is { } sick)
        {
            var refusal = EtcdRepairErrors.EtcdHasQuorum(healthy, sick);
            throw state.Readings.Etcd.Any(one => one.Name == sick.Node && IsHidden(one))
                ? refusal.WithOnly("Its jump host does not answer, so the node may be healthy. Follow Get-DrScenario.")
                : refusal;
        }

        if (returning.Count == 0 || request.SurvivorOnly)
        {
            throw EtcdRepairErrors.EtcdHasQuorum(healthy, missing);
        }

        JoiningVersion.Require(facts.Versions, voters);
        var limit = OldMembers.Limit(state.EtcdEndpoints().Max(one => one.DbSize ?? 0));
        var steps = Steps(deployment, run, healthy, members[0].InitialCluster!, returning, limit);
        return new PlanDraft($"Bring {Names(returning)} back into etcd", steps)
        {
            Observed =
            [
                .. members.Select(one => new DrObservation($"member {QuorumRules.Show(one)}", "a healthy voter")),
                .. missing.Select(one => new DrObservation($"{one.Name} etcd", one.Obstacle ?? "not a member")),
            ],
            ToDo = ToDo(state, returning, missing.Where(one => one.Member is null)),
        };
    }

    /// <summary>The hosts that the deployment's cluster does not list.</summary>
    public static List<EtcdHost> Missing(DeploymentState state, IEnumerable<EtcdHost> hosts) =>
        [.. hosts.IntersectBy(state.Etcd.LeftOut.Select(member => member.Name), host => host.Name)];

    /// <summary>The procedure: all steps, in order.</summary>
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

    /// <summary>What is left to do for the members that come back, and those that stay out.</summary>
    public static IReadOnlyList<string> ToDo(
        DeploymentState state, List<MemberToRejoin> returning, IEnumerable<EtcdHost> left)
    {
        var versions = state.EtcdEndpoints().Select(one => one.Version);
        var note = returning.Count == 0 ? null : LearnerPromotions.Note(versions);
        return [.. OldMembers.ToBringBack(left), .. note is null ? Array.Empty<string>() : [note]];
    }

    // The return ends a second cluster, if it stops all of its members. But a leader there is a second primary, which
    // Patroni would then rewind. The operator must stop that one first, and decide about its data.
    private static void RequireNoSecondClusterLeft(DeploymentState state, List<MemberToRejoin> returning)
    {
        var endsIt = !state.Etcd.IsDisputed && state.Etcd.SecondCluster.All(member =>
            member.Keys is { Unknown: null, Value: null or { Leader: null } }
            && returning.Exists(one => one.Node.Name == member.Name));
        if (!endsIt)
        {
            state.RequireOneEtcdCluster("Planning the return of etcd's members");
        }
    }

    private static bool IsHidden(EtcdReading member) => member.Members.Unknown?.DeadJumpHost is not null;
}
