using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>Removes a lost member from etcd's cluster.</summary>
internal sealed record RemoveLostMember : RunStep
{
    public required IReadOnlyList<string> Voters { get; init; }

    /// <summary>The member's id. Its successor has the same name and URL, and another id.</summary>
    public required string Member { get; init; }

    public static RemoveLostMember Plan(EtcdMember member, IEnumerable<string> voters) => new()
    {
        Id = $"remove-{member.Node}",
        What = $"Remove the lost {QuorumRules.Show(member)} ({member.Id}) from etcd",
        Why = "Its data is gone, so it must not vote again. The new member has the same URL, but a different id.",
        Commands = [$"(etcd) member remove {member.Id}"],
        Idempotent = true,
        Proof = "The member list does not contain its id.",
        Undo = "Not possible: the new host joins as a new member.",
        TimeLimit = TimeSpan.FromMinutes(2),
        Voters = [.. voters],
        Member = member.Id,
    };

    public override IEnumerable<string?> OtherNodes() => Voters;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var members = await OnLeaderAsync(
            etcd => etcd.MembersAsync(linearizable: true, cancellation), cancellation).ConfigureAwait(false);
        return members.Any(member => member.ID == Id64)
            ? StepState.NotDone("it is a member")
            : StepState.Done("it is no longer a member");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        return OnLeaderAsync(RemoveAsync, cancellation);

        async Task<bool> RemoveAsync(EtcdConnection etcd)
        {
            await EtcdPatience.WhileUnsettledAsync(() => etcd.RemoveAsync(Id64, cancellation), cancellation)
                .ConfigureAwait(false);
            return true;
        }
    }

    private ulong Id64 => ulong.Parse(Member, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private async Task<T> OnLeaderAsync<T>(Func<EtcdConnection, Task<T>> work, CancellationToken cancellation)
    {
        var leader = await EtcdLeader.FindAsync(Deployment.Etcd, Voters, cancellation).ConfigureAwait(false);
        return await Deployment.Etcd.WithAsync(leader, work, cancellation).ConfigureAwait(false);
    }
}
