using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>Waits until a learner has caught up, and promotes it to a voter.</summary>
internal sealed record PromoteLearner : RunStep
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    public required IReadOnlyList<string> Voters { get; init; }
    public required string Url { get; init; }
    public required string Member { get; init; }

    // After the promotion, the member itself may be the leader.
    private IReadOnlyList<string> Leaders => [.. Voters, Member];

    public static PromoteLearner Plan(MemberToRejoin member, IEnumerable<string> voters, TimeSpan limit) => new()
    {
        Id = $"promote-{member.Node.Name}",
        What = $"Wait until {member.Config.Name} has caught up, and promote it to a voter",
        Why = "Members rejoin one at a time: the next one is added once this one is healthy.",
        Commands = [$"(etcd) member promote {member.Config.Name}"],
        Idempotent = true,
        Proof = "It is a voter, and answers a linearizable read.",
        Undo = $"Remove-EtcdMember {member.Node.Name}",
        TimeLimit = limit,
        Voters = [.. voters],
        Url = AddLearner.UrlOf(member),
        Member = member.Node.Name,
    };

    public override IEnumerable<string?> OtherNodes() => Leaders;

    public override IEnumerable<AwaitedService> Awaits() => [new(Member, NodeRole.Etcd)];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        switch (await FindAsync(cancellation).ConfigureAwait(false))
        {
            case null:
                return StepState.NotDone("it is not a member");
            case { IsLearner: true, Name: "" }:
                return StepState.NotDone("it has not started yet");
            case { IsLearner: true }:
                return StepState.NotDone("it is a learner");
        }

        var endpoint = await Deployment.Etcd.LookAsync(Member, cancellation).ConfigureAwait(false);
        var isHealthy = endpoint.State == EtcdEndpointState.Healthy;
        return new StepState(isHealthy, $"a voter, {endpoint.State}, revision {endpoint.Revision}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await FindAsync(cancellation).ConfigureAwait(false) is { IsLearner: true } learner)
        {
            var leader = await EtcdLeader.FindAsync(Deployment.Etcd, Leaders, cancellation).ConfigureAwait(false);
            await Deployment.Etcd
                .WithAsync(leader, connection => PromoteAsync(connection, learner.ID), cancellation)
                .ConfigureAwait(false);
        }

        await this.UntilDoneAsync(s_pause, cancellation).ConfigureAwait(false);

        async Task<bool> PromoteAsync(EtcdConnection connection, ulong id)
        {
            var promote = () => connection.PromoteAsync(id, cancellation);
            await EtcdPatience.WhileBehindAsync(TimeLimit, promote, () => Task.CompletedTask, cancellation)
                .ConfigureAwait(false);
            return true;
        }
    }

    private async Task<Etcdserverpb.Member?> FindAsync(CancellationToken cancellation)
    {
        var leader = await EtcdLeader.FindAsync(Deployment.Etcd, Leaders, cancellation).ConfigureAwait(false);
        var members = await Deployment.Etcd
            .WithAsync(leader, connection => connection.MembersAsync(linearizable: true, cancellation), cancellation)
            .ConfigureAwait(false);
        return members.FirstOrDefault(member => member.PeerURLs.Contains(Url));
    }
}
