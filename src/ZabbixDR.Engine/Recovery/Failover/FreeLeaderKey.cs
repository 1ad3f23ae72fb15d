using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Deletes Patroni's leader key if it still names a lost server. Patroni would otherwise wait until the key expires,
/// 30 s by default. If that server is back, Patroni promotes no other while it answers, and it writes the key again.
/// </summary>
internal sealed record FreeLeaderKey : RunStep
{
    private bool _isDeleted;

    public required string Voter { get; init; }
    public required string Key { get; init; }
    public required IReadOnlyList<string> Survivors { get; init; }

    public static FreeLeaderKey Plan(string voter, string key, IReadOnlyList<SurvivingServer> servers) => new()
    {
        Id = "free-leader-key",
        What = $"Delete the key {key} if it names a lost server",
        Why = "All other servers are fenced. Patroni would wait until the key expires (ttl).",
        Commands = [$"(etcd) delete {key}, if its value is unchanged"],
        Idempotent = true,
        Proof = "The key was deleted, does not exist, or names a surviving server.",
        Undo = "Nothing to undo: Patroni writes the key again.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Voter = voter,
        Key = key,
        Survivors = [.. servers.Select(server => server.Member)],
    };

    public override IEnumerable<string?> OtherNodes() => [Voter];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await ReadAsync(cancellation).ConfigureAwait(false) switch
        {
            null => StepState.Done("it does not exist"),
            var leader when _isDeleted => StepState.Done($"it was deleted, and {leader.Name} has written it since"),
            var leader => new StepState(!IsLost(leader), $"it names {leader.Name}"),
        };

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await ReadAsync(cancellation).ConfigureAwait(false) is { } leader && IsLost(leader))
        {
            await Deployment.Etcd
                .WithAsync(Voter, etcd => EtcdKeys.DeleteIfAsync(etcd, Key, leader.Name, cancellation), cancellation)
                .ConfigureAwait(false);
            _isDeleted = true;
        }
    }

    // Only the servers of the topology are known to be fenced. The key of any other member must expire by itself.
    private bool IsLost(DcsMember leader) => !Survivors.Contains(leader.Name) && leader.IsIn(Deployment.Topology);

    private async Task<DcsMember?> ReadAsync(CancellationToken cancellation)
    {
        var folder = DcsKeys.Folder(Deployment.Patroni.Settings);
        var values = await Deployment.Etcd.WithAsync(
            Voter, etcd => EtcdKeys.ReadFolderAsync(etcd, folder, cancellation, linearizable: true), cancellation)
            .ConfigureAwait(false);
        return DcsKeys.Parse(values) is { Leader: { } name } keys
            ? keys.Members.FirstOrDefault(member => member.Name == name, new(name, null))
            : null;
    }
}
