using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Gives etcd the saved configuration if Patroni's cluster was removed before or during the run.</summary>
internal sealed record PutConfigurationBack : NodeStep
{
    /// <summary>The members of etcd to ask. The first answer counts.</summary>
    public required IReadOnlyList<string> Voters { get; init; }

    public required string File { get; init; }

    public static PutConfigurationBack Plan(SavePatroniConfiguration saved, IReadOnlyList<string> voters) => new()
    {
        Id = "put-configuration-back",
        Node = saved.Node,
        What = "Put Patroni's dynamic configuration back, if etcd has lost it",
        Why = "Otherwise Patroni would use the restored patroni.dynamic.json, which is as old as the backup.",
        Commands = [$"(etcd, if the key config is missing) put it from {saved.File}"],
        Idempotent = true,
        Proof = "The key exists.",
        Undo = "The key can be left in place.",
        TimeLimit = TimeSpan.FromMinutes(2),
        Voters = voters,
        File = saved.File,
    };

    public override IEnumerable<string?> OtherNodes() => Voters;

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await AskAsync(cancellation).ConfigureAwait(false) is { HasKey: true }
            ? StepState.Done("etcd has the configuration")
            : StepState.NotDone($"etcd lacks the configuration that was saved in {File}");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await NodeFiles.ReadTextAsync(Seen, File, cancellation).ConfigureAwait(false) is { } saved
            && await AskAsync(cancellation).ConfigureAwait(false) is (var voter, HasKey: false))
        {
            await ConfigurationToKeep.WriteAsync(Deployment, voter, saved, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<(string Voter, bool HasKey)> AskAsync(CancellationToken cancellation)
    {
        DrException? failure = null;
        foreach (var voter in Voters.Select(RunNodes.EtcdMember).Distinct())
        {
            (var found, failure) = await DrException
                .TryAsync(() => ConfigurationToKeep.InEtcdAsync(Deployment, voter, cancellation)).ConfigureAwait(false);
            if (failure is null)
            {
                return (voter, found is not null);
            }
        }

        throw failure!;
    }
}
