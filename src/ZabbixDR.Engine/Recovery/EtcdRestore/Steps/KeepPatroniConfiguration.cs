using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// Writes Patroni's current dynamic configuration over that of the snapshot. Patroni saves each change in its data
/// directory, and cannot replace that copy while it is frozen.
/// </summary>
internal sealed record KeepPatroniConfiguration : NodeStep
{
    private const string NoCopy = "Patroni's dynamic configuration is as old as the snapshot, because the primary had "
        + "no copy of it. Check it with patronictl show-config.";

    public required string Member { get; init; }

    private string Asked => RunNodes.EtcdMember(Member);

    public static KeepPatroniConfiguration Plan(INode primary, string member) => new()
    {
        Id = "keep-configuration",
        Node = primary.Name,
        What = "Put Patroni's current dynamic configuration into the restored etcd",
        Why = "The snapshot would take back each later change, such as the synchronous mode.",
        Commands = ["(read) patroni.dynamic.json", "(etcd) put the key config"],
        Idempotent = true,
        Proof = "The key has the settings of patroni.dynamic.json.",
        Undo = "patronictl edit-config",
        TimeLimit = TimeSpan.FromMinutes(2),
        Member = member,
    };

    public override IEnumerable<string?> OtherNodes() => [Member];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await ReadCopyAsync(cancellation).ConfigureAwait(false) is not { } current)
        {
            var task = new Dictionary<string, string> { [StepState.ToDoFact] = NoCopy };
            return StepState.Done("there is no patroni.dynamic.json") with { Facts = task };
        }

        var restored = await ConfigurationToKeep.InEtcdAsync(Deployment, Asked, cancellation).ConfigureAwait(false);
        return restored?.Digest == current.Digest
            ? StepState.Done("etcd has the current configuration")
            : StepState.NotDone("etcd has the configuration of the snapshot");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await ReadCopyAsync(cancellation).ConfigureAwait(false) is { } current)
        {
            await ConfigurationToKeep.WriteAsync(Deployment, Asked, current.Json, cancellation).ConfigureAwait(false);
        }
    }

    private Task<ConfigurationToKeep?> ReadCopyAsync(CancellationToken cancellation) =>
        ConfigurationToKeep.FindAsync(Deployment, null, Seen, null, cancellation);
}
