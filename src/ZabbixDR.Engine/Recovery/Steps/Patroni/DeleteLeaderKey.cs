using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// Deletes Patroni's leader key from the restored data. It names the leader from the time of the snapshot.
/// </summary>
internal sealed record DeleteLeaderKey : RunStep
{
    public required string Member { get; init; }
    public required string Key { get; init; }

    private string Asked => RunNodes.EtcdMember(Member);

    public static DeleteLeaderKey Plan(string member, string key, string primary) => new()
    {
        Id = "delete-leader-key",
        What = $"Delete the key {key}",
        Why = "It names the leader from the time of the snapshot. "
            + $"A primary that finds another name there demotes itself. {primary} then becomes the leader again.",
        Commands = [$"(etcd) delete {key}"],
        Idempotent = true,
        Proof = "The key does not exist.",
        Undo = "Nothing to undo: Patroni writes the key again.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Member = member,
        Key = key,
    };

    public override IEnumerable<string?> OtherNodes() => [Member];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var leader = await Deployment.Etcd
            .WithAsync(Asked, etcd => EtcdKeys.ReadAsync(etcd, Key, linearizable: true, cancellation), cancellation)
            .ConfigureAwait(false);
        return leader is null ? StepState.Done("it does not exist") : StepState.NotDone($"it names {leader}");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Deployment.Etcd.WithAsync(Asked, etcd => EtcdKeys.DeleteAsync(etcd, Key, cancellation), cancellation);
}
