using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Verifies once more that the members which the operator has fenced are off.</summary>
internal sealed record VerifyMembersFenced : RunStep
{
    public required IReadOnlyList<FencedMember> Members { get; init; }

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

    public override IEnumerable<string> LeavesOut() => Members.Select(member => member.Name);

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var answer = await FencedMember.FindAnswerAsync(Deployment, Members, cancellation).ConfigureAwait(false);
        return answer is var (member, seen)
            ? throw FencedNodes.FencedNodeAnswers(member, seen)
            : StepState.Done("none of them accepts a connection");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;
}
