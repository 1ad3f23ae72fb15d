using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// A run may be resumed hours after its plan was made. Another server may have been the primary meanwhile, and have
/// stopped again. Only its WAL shows that, so the step measures it again.
/// </summary>
internal sealed record VerifyNewestData : RunStep
{
    public required string First { get; init; }

    public static VerifyNewestData Plan(string first) => new()
    {
        Id = "verify-newest-data",
        What = $"Verify that {first} still has the newest data",
        Why = "Patroni rewinds the other servers, and discards what only they have.",
        Commands = ["pg_controldata and pg_waldump on each server"],
        Preparatory = true,
        Idempotent = true,
        Proof = $"The WAL of no other server has a commit that {first} lacks.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(10),
        First = first,
    };

    public override IEnumerable<string?> OtherNodes() => [First];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        List<string> servers = [.. Deployment.Nodes.With(NodeRole.Postgres).Select(node => node.Name)];
        var fenced = servers.Except(RunNodes.Unfenced(servers));
        var found = RunLeftovers.Unread(Deployment.Topology) with { Silent = [.. fenced] };
        found = await ReadServerData.AddAsync(Deployment, found, Deployment.Limits().Longer, cancellation)
            .ConfigureAwait(false);
        return found.Silent.Contains(First) ? StepState.Done($"{First} is fenced") : Evaluate(found);
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await LookAsync(cancellation).ConfigureAwait(false) is { IsDone: false } overtaken)
        {
            throw EtcdRestoreErrors.PrimaryMoved(First, overtaken.Detail);
        }
    }

    internal StepState Evaluate(RunLeftovers found) =>
        NewestData.Among(WalSources.Of(found, keys: null), server => server.Name == First) switch
        {
            null => StepState.NotDone($"{First} shows no data"),
            { Doubt: { } doubt } => StepState.NotDone(doubt),
            var newest => StepState.Done(NewestData.Describe(newest.Server)),
        };
}
