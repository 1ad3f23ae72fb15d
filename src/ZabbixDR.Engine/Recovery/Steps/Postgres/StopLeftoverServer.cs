using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Verifies that no PostgreSQL process uses a data directory, and stops one that does. Patroni leaves PostgreSQL
/// running if it is paused or if the stop of its unit was interrupted. The stop of a primary also waits for an
/// archive_command that hangs.
/// </summary>
internal sealed record StopLeftoverServer : NodeStep
{
    // The shutdown checkpoint writes all dirty buffers at the speed of the disk. Then the archiver finishes its current
    // work. A server that is killed loses no commit: it recovers by itself if its data is put back.
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_limit = s_patience + TimeSpan.FromMinutes(3);

    /// <summary>The fact with the last checkpoint of the stopped server. It shows later whether it has run.</summary>
    public const string CheckpointFact = "stopped.checkpoint";

    public required string Data { get; init; }
    public required string Bin { get; init; }
    public required string User { get; init; }

    public static StopLeftoverServer Plan(INode node, string data, string bin, string user, string why) => new()
    {
        Id = $"stop-leftover-{node.Name}",
        Node = node.Name,
        What = $"Verify that no PostgreSQL runs on {data}, and stop one that does",
        Why = why,
        Commands =
        [
            StandaloneServer.Stop(bin, data, user, "fast", s_patience).ToString(),
            StandaloneServer.Stop(bin, data, user, "immediate", s_patience).ToString(),
        ],
        Destructive = true,
        Idempotent = true,
        Proof = "No postgres process uses that directory.",
        Undo = "Its service starts it again.",
        TimeLimit = s_limit,
        Data = data,
        Bin = bin,
        User = user,
    };

    public override IEnumerable<Prerequisite> Needs() => [new ProgramNeeded(Node!, User, $"{Bin}/pg_ctl")];

    public override IReadOnlyList<string> AcceptedPrimaries() => [];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await ServerProcesses.ListAsync(Seen, Data, cancellation).ConfigureAwait(false) is [var first, ..] all)
        {
            return StepState.NotDone($"{all.Count} processes are running on {Data}, such as {first}");
        }

        var stopped = StepState.Done("none is running");
        return await ControlFile.ReadAsync(Seen, Bin, Data, User, cancellation).ConfigureAwait(false) is { } control
            ? stopped with { Facts = new Dictionary<string, string> { [CheckpointFact] = $"{control.Checkpoint}" } }
            : stopped;
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var fast = Stop("fast") with { AcceptedExitCodes = [0, 1] };
        if ((await Changed.RunAsync(fast, cancellation).ConfigureAwait(false)).ExitCode == 0)
        {
            return;
        }

        var text =
            $"PostgreSQL on {Node} did not stop in {s_patience.TotalMinutes:0} minutes. "
                + "It is now stopped without a checkpoint. If its data is put back, it recovers from its WAL.";
        messages?.Report(new OperationMessage(IsWarning: true, text));
        await Changed.RunAsync(Stop("immediate"), cancellation).ConfigureAwait(false);
    }

    private ChangingCommand Stop(string mode) => StandaloneServer.Stop(Bin, Data, User, mode, s_patience);
}
