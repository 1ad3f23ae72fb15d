using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Verifies once more that the members which the operator has fenced are off.</summary>
internal sealed record VerifyMembersFenced : RunStep
{
    public required IReadOnlyList<FencedMember> Members { get; init; }

    /// <summary>Whether the run's work is done, so that a member which is on again is only a warning.</summary>
    public bool IsFinal { get; init; }

    public static VerifyMembersFenced Plan(IReadOnlyCollection<FencedMember> members) => new()
    {
        Id = "verify-fenced",
        What = $"Verify that no node can reach {string.Join(", ", members.Select(member => member.Name))}",
        Why = "Nothing on the survivor can stop the old members from forming the old cluster once they are up.",
        Commands = [.. members.SelectMany(one => one.Doors).Select(door => $"(from each node) connect to {door}")],
        Preparatory = true,
        Idempotent = true,
        Proof = "No connection is accepted.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(2),
        Members = [.. members],
    };

    public static VerifyMembersFenced PlanFinal(IReadOnlyCollection<FencedMember> members) => Plan(members) with
    {
        Id = "verify-still-fenced",
        Why = "A site that has started during the run can form the old cluster, with a second primary.",
        IsFinal = true,
    };

    /// <summary>The first step of an undo without some nodes; none if they all answer, as new hosts do.</summary>
    public static IEnumerable<DrPlanStep> BeforeUndo(
        DeploymentSession deployment, RunHistory undone, RunLeftovers found) =>
        Before(deployment, undone.Dropped.Intersect(found.Silent));

    public static IEnumerable<DrPlanStep> Before(DeploymentSession deployment, IEnumerable<string> off) =>
        FencedNodes.Members(deployment, off.Select(deployment.Nodes.Get)) is [_, ..] members
            ? [Plan(members) with { Why = "A service there could still be running, alongside those this run starts." }]
            : [];

    public override IEnumerable<string> LeavesOut() => Members.Select(member => member.Name);

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var answer = await FencedMember.FindAnswerAsync(Deployment, Members, cancellation).ConfigureAwait(false);
        return answer switch
        {
            null => StepState.Done("none of them accepts a connection"),
            var (member, seen) when IsFinal => StepState.Incomplete(
                $"{member}: it was fenced, but is running again ({seen}). "
                + "Run Get-DrScenario now: there may be a second primary"),
            var (member, seen) => throw FencedNodes.FencedNodeAnswers(member, seen),
        };
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;
}
