namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// PostgreSQL writes all changed buffers when it stops, and accepts no connections meanwhile. That can take minutes. So
/// the primary writes them while it still serves. A server that cannot do so is recovered all the same.
/// </summary>
internal sealed record WriteCheckpoint : NodeStep
{
    private const string Statement = "CHECKPOINT";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    private StepState _look = StepState.NotDone("no checkpoint was requested yet");

    public static WriteCheckpoint Plan(INode primary) => new()
    {
        Id = "checkpoint",
        Node = primary.Name,
        What = "Write a checkpoint while the service is still running",
        Why = "The primary then has little left to write when it stops, which shortens the outage.",
        Commands = [$"(psql) {Statement}"],
        Preparatory = true,
        Idempotent = true,
        Proof = "None is needed: without the checkpoint, the stop only takes longer.",
        Undo = "Nothing to undo: no data is changed.",
        TimeLimit = 2 * s_limit,
    };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var psql = Psql.OnCluster(Deployment.Topology.Postgres!, Statement) with { TimeLimit = s_limit };
        var (_, failure) = await DrException.TryAsync(() => psql.RunAsync(Changed, cancellation)).ConfigureAwait(false);
        _look = StepState.Done(failure is null ? "it is written" : $"skipped: {failure.Finding}");
    }
}
