using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;

/// <summary>
/// Waits until the cluster has exactly the given voters, all healthy, and no older data than the plan has found.
/// </summary>
internal sealed record WaitForEtcdVoters : RunStep
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(300);

    public required IReadOnlyList<string> Members { get; init; }
    public required long Revision { get; init; }

    public static WaitForEtcdVoters Plan(
        string id, IReadOnlyCollection<string> nodes, long revision, TimeSpan limit) => new()
        {
            Id = id,
            What = $"Wait until etcd consists of {string.Join(", ", nodes)}, all healthy",
            Why = "A login and a linearizable read verify that the users and keys exist, and that there is a quorum.",
            Commands = ["(etcd) authenticate, a linearizable read and the list of members"],
            Idempotent = true,
            Proof = revision > 0
                ? $"They answer that read, at revision {revision} or above, and are all voters."
                : "They answer that read, and are all voters. The earlier revision is not known.",
            Undo = "Nothing to undo: the step only reads.",
            TimeLimit = limit,
            Members = [.. nodes],
            Revision = revision,
        };

    public override IEnumerable<string?> OtherNodes() => Members;

    public override IEnumerable<AwaitedService> Awaits() =>
        Members.Select(member => new AwaitedService(member, NodeRole.Etcd));

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var looking = Members.Select(node => Deployment.Etcd.LookAsync(node, cancellation));
        var found = await Task.WhenAll(looking).ConfigureAwait(false);
        if (Array.Find(found, one => one.State != EtcdEndpointState.Healthy || one.Revision < Revision) is { } sick)
        {
            return StepState.NotDone($"{sick.Name} is {sick.State}, revision {sick.Revision}: {sick.Reason}");
        }

        var members = await Deployment.Etcd
            .WithAsync(Members[0], etcd => etcd.MembersAsync(linearizable: true, cancellation), cancellation)
            .ConfigureAwait(false);
        var voters = members.Where(member => !member.IsLearner)
            .Select(member => member.ID.ToString("x", CultureInfo.InvariantCulture));
        var isSame = members.Count == found.Length
            && voters.Order(StringComparer.Ordinal)
                .SequenceEqual(found.Select(one => one.MemberId!).Order(StringComparer.Ordinal));
        var names = string.Join(", ", members.Select(member => member.Name));
        return new StepState(isSame, $"members {names}, revision {found.Max(one => one.Revision)}");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        this.UntilDoneAsync(s_pause, cancellation);
}
