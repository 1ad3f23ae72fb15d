using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>Adds a member to the cluster as a learner.</summary>
internal sealed record AddLearner : RunStep
{
    public required IReadOnlyList<string> Voters { get; init; }
    public required string Url { get; init; }

    public static AddLearner Plan(MemberToRejoin member, IEnumerable<string> voters) => new()
    {
        Id = $"add-{member.Node.Name}",
        What = $"Add {member.Config.Name} to etcd as a learner",
        Why = "A learner has no vote. If it does not start, the quorum is not at risk.",
        Commands = [$"(etcd) member add --learner {UrlOf(member)}"],
        Idempotent = true,
        Proof = "The member list contains its peer URL.",
        Undo = $"Remove-EtcdMember {member.Node.Name}",
        TimeLimit = TimeSpan.FromMinutes(2),
        Voters = [.. voters],
        Url = UrlOf(member),
    };

    /// <summary>The peer URL, which identifies the member. It has no name before it starts.</summary>
    public static string UrlOf(MemberToRejoin member) => member.Config.PeerUrls.Split(',')[0].Trim();

    public override IEnumerable<string?> OtherNodes() => Voters;

    public override IEnumerable<Prerequisite> Needs() => [new EtcdLoginNeeded(Voters[0])];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var leader = await EtcdLeader.FindAsync(Deployment.Etcd, Voters, cancellation).ConfigureAwait(false);
        var members = await Deployment.Etcd
            .WithAsync(leader, connection => connection.MembersAsync(linearizable: true, cancellation), cancellation)
            .ConfigureAwait(false);
        return members.FirstOrDefault(member => member.PeerURLs.Contains(Url)) is { } found
            ? StepState.Done($"{Url} is a {(found.IsLearner ? "learner" : "voter")}")
            : StepState.NotDone($"{Url} is not a member");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var leader = await EtcdLeader.FindAsync(Deployment.Etcd, Voters, cancellation).ConfigureAwait(false);
        await Deployment.Etcd.WithAsync(leader, AddAsync, cancellation).ConfigureAwait(false);

        async Task<bool> AddAsync(EtcdConnection connection)
        {
            await EtcdPatience.WhileUnsettledAsync(() => connection.AddLearnerAsync(Url, cancellation), cancellation)
                .ConfigureAwait(false);
            return true;
        }
    }
}
