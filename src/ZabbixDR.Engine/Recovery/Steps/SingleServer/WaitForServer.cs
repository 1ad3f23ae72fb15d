using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>
/// Waits until a single server accepts writes. Debian's unit ignores a failed start, so only the server's answer
/// counts.
/// </summary>
internal sealed record WaitForServer : WaitForWrites
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    /// <summary>The timeline that the server's own must be above.</summary>
    public required int After { get; init; }

    /// <inheritdoc cref="WaitForWrites.For"/>
    public static WaitForServer Plan(INode node, string on, int after, string undo) => new()
    {
        Id = $"wait-primary-{node.Name}",
        Node = node.Name,
        What = $"Wait until PostgreSQL accepts writes, on {on}",
        Why = "systemd may report a successful start even if the server exited immediately.",
        Commands = ["(PostgreSQL) SELECT pg_is_in_recovery()"],
        Idempotent = true,
        Proof = $"PostgreSQL is not in recovery, and writes {on}.",
        Undo = undo,
        TimeLimit = TimeSpan.FromMinutes(10),
        After = after,
    };

    public override IEnumerable<Prerequisite> Needs() => [new PsqlLoginNeeded(Node!)];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var server = await ServerState.ReadAsync(Deployment.Postgres, Seen, cancellation).ConfigureAwait(false);
        if (server.Unknown is not null || server.Status is not { } status)
        {
            return StepState.NotDone($"PostgreSQL {server.Evidence}");
        }

        var timeline = status.Timeline.ToString(CultureInfo.InvariantCulture);
        var seen = $"PostgreSQL {server.Evidence}, timeline {timeline}";
        var facts = new Dictionary<string, string> { [PointInTimeFacts.Timeline] = timeline };
        return server.IsWritable && status.Timeline > After
            ? StepState.Done(seen) with { Facts = facts }
            : StepState.NotDone(seen);
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Poll.UpTo(s_pause).UntilAsync(() => LookAsync(cancellation), state => state.IsDone, cancellation);
}
