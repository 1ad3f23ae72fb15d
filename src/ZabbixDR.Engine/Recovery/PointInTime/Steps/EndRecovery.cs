using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Ends the recovery of the copy, which then takes writes on a timeline of its own.</summary>
internal sealed record EndRecovery : StandaloneServerStep
{
    // PostgreSQL writes a checkpoint before it accepts writes.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(30);
    private const string Statement = "SELECT pg_wal_replay_resume()";

    public static EndRecovery Plan(ServerToRecover server, StandaloneServer standalone) => new()
    {
        Id = $"end-recovery-{server.Node.Name}",
        Node = server.Node.Name,
        What = "End the recovery at the target: the recovered data gets a new timeline",
        Why = "The service may start only data that has left recovery at its target. "
            + "Otherwise it could replay more WAL.",
        Commands = [$"(psql) {Statement}"],
        Idempotent = true,
        Proof = "PostgreSQL accepts connections, and is no longer in recovery.",
        Undo = "Nothing to undo: the recovered data is not in use yet.",
        TimeLimit = s_limit,
        Server = standalone,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (_, log) = await Server.LookAsync(Seen, cancellation).ConfigureAwait(false);
        return log is { IsComplete: true, IsReady: true }
            ? StepState.Done($"timeline {log.Timeline?.ToString(CultureInfo.InvariantCulture) ?? "as before"}") with
            {
                Facts = RecoverToTarget.Facts(log),
            }
            : StepState.NotDone("it is still in recovery");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var resume = Psql.OnCluster(Server.Reached, $"{Statement} WHERE pg_is_in_recovery()");
        await (resume with { TimeLimit = s_limit }).RunAsync(Changed, cancellation).ConfigureAwait(false);
        var (reading, log) = await Server.UntilAsync(Seen, now => now.IsReady, _ => { }, cancellation)
            .ConfigureAwait(false);
        if (!log.IsReady)
        {
            throw ServerEnded(reading.State, log);
        }
    }
}
