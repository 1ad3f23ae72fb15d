using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Blocks;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Stops the run if somebody has started one of the fenced servers. It could become the primary, with the old data.
/// </summary>
internal sealed record VerifyServersStopped : RunStep
{
    /// <summary>Patroni's unit on each node.</summary>
    public required IReadOnlyDictionary<string, string> Units { get; init; }

    /// <summary>The pg_controldata command of each node, that of the recovered server first.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Control { get; init; }

    /// <param name="target">The recovered server.</param>
    /// <param name="others">The other servers.</param>
    public static VerifyServersStopped Plan(ServerToRecover target, IReadOnlyList<ServerToRecover> others) => new()
    {
        Id = "verify-stopped",
        What = $"Verify that PostgreSQL is still stopped on {string.Join(", ", others.Select(one => one.Node.Name))}",
        Why = "They must not become the primary. With synchronous replication, Patroni's keys in etcd prevent that. "
            + "Otherwise it is prevented only while they are stopped.",
        Commands = ["(systemd) ActiveState of Patroni, and its block", "(PostgreSQL) whether it answers"],
        Idempotent = true,
        Proof = "Each Patroni is stopped and blocked from starting, and nothing listens on PostgreSQL's socket there.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Units = others.ToDictionary(other => other.Node.Name, other => other.Unit),
        Control = others.Prepend(target).ToDictionary(
            server => server.Node.Name,
            IReadOnlyList<string> (server) => [$"{server.BinDirectory}/pg_controldata", "-D", server.DataDirectory]),
    };

    public override IEnumerable<string?> OtherNodes() => Units.Keys;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(Units.Select(one => RequireStoppedAsync(one.Key, one.Value, cancellation)))
            .ConfigureAwait(false);
        var missing = Units.Keys.Where((_, index) => !answers[index]).ToList();
        await RequireNoneHasLedAsync(missing, cancellation).ConfigureAwait(false);
        return StepState.Done(missing.Count == 0
            ? "all of them are stopped"
            : $"{string.Join(", ", missing)}: no answer. The run stopped it earlier, and its block survives a reboot.");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;

    // A server that somebody let lead meanwhile has archived a timeline of the same number as the recovered one.
    // PostgreSQL would then not start on the recovered data.
    private async Task RequireNoneHasLedAsync(List<string> missing, CancellationToken cancellation)
    {
        var timelines = await Task.WhenAll(Control.Where(one => !missing.Contains(one.Key)).Select(ReadAsync))
            .ConfigureAwait(false);
        var (_, recovered) = timelines[0];
        foreach (var (name, timeline) in timelines.Skip(1).Where(other => other.Timeline >= recovered && recovered > 0))
        {
            throw ServerHasLed(name, $"its data is on timeline {timeline}, and the recovered data on {recovered}");
        }

        async Task<(string Name, int Timeline)> ReadAsync(KeyValuePair<string, IReadOnlyList<string>> one)
        {
            // A replica may have no data yet.
            var look = new ObservingCommand(one.Value[0], [.. one.Value.Skip(1)])
            {
                User = "root",
                AcceptedExitCodes = [0, 1],
            };
            var said = await RunNodes.Observe(one.Key).RunAsync(look, cancellation).ConfigureAwait(false);
            return (one.Key, ControlFile.Parse(said)?.End.Timeline ?? 0);
        }
    }

    /// <error>Another server was the primary during the run, and has newer data.</error>
    private static DrException ServerHasLed(string node, string evidence) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Checking that no other server has been the primary in the meantime",
        evidence,
        "Somebody started it, and it has the newest data now.")
        .EndingRun();

    // Returns false if the host may be off. One that is only slow may run a server, so its failure stops the step.
    private async Task<bool> RequireStoppedAsync(string name, string unit, CancellationToken cancellation)
    {
        if (RunNodes.Unfenced([name]) is [])
        {
            return false;
        }

        var node = RunNodes.Observe(name);
        var asking = ServerState.ReadAsync(Deployment.Postgres, node, cancellation);
        var reading = ServiceBlock.ReadWithUnitAsync(node, unit, cancellation);
        await Task.WhenAll(asking, reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (reading.Exception?.InnerException is DrException { MayBeOff: true })
        {
            return false;
        }

        var ((fence, report), server) = (await reading.ConfigureAwait(false), await asking.ConfigureAwait(false));
        var fenced = fence.Holds ? "in place" : "gone";
        var seen = $"{unit} is {report.ActiveState}, its block is {fenced}, PostgreSQL {server.Evidence}";
        if (server.IsWritable)
        {
            throw ServerHasLed(name, seen);
        }

        return fence.Holds && report.IsDown && server.IsStopped ? true : throw ServerStartedMeanwhile(node, unit, seen);
    }

    /// <error>A server that the run had stopped was started on the old data.</error>
    private static DrException ServerStartedMeanwhile(INode node, string unit, string seen) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Checking that the other servers are still stopped",
        seen,
        $"Somebody started it on the old data. Stop it (systemctl stop {unit}, and check that PostgreSQL ends). "
            + $"Block it again ({ServiceBlock.PathFor(unit)}, AssertPathExists=! of its own path; "
            + "systemctl daemon-reload). Then resume the run.");
}
