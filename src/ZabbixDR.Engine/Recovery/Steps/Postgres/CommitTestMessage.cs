using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Commits a test message on the current primary. Patroni runs again by then and may have moved the leader, so the step
/// looks for the primary itself. The message is in the WAL only and adds no row. With synchronous replication, the
/// commit needs the standby too.
/// </summary>
internal sealed record CommitTestMessage : RunStep
{
    private StepState? _result;

    public required IReadOnlyList<string> Servers { get; init; }
    public required string User { get; init; }
    public required IReadOnlyList<string> Statement { get; init; }

    /// <param name="servers">The servers, with the expected primary first.</param>
    /// <param name="postgres">The connection settings.</param>
    /// <param name="run">The run's id, which is the message.</param>
    public static CommitTestMessage Plan(IEnumerable<INode> servers, PostgresSettings postgres, string run) => new()
    {
        Id = "test-commit",
        What = "Commit a test message on the primary",
        Why = "The run has succeeded when the primary can commit, with its synchronous standby if it has one.",
        Commands = [Commit(postgres, run).Shown],
        Idempotent = true,
        Proof = "psql prints the LSN of the commit.",
        Undo = "Nothing to undo: the message is in the WAL only.",
        TimeLimit = TimeSpan.FromMinutes(2),
        Servers = [.. servers.Select(server => server.Name)],
        User = postgres.User,
        Statement = [.. Arguments(postgres, run)],
    };

    public override IEnumerable<string?> OtherNodes() => Servers;

    public override IEnumerable<Prerequisite> Needs() =>
        Servers.Select(server => new PsqlLoginNeeded(server) { IsOptional = true });

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(_result ?? StepState.NotDone("nothing was committed yet"));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        _result = RunNodes.Unfenced(Servers.Take(1)) is []
            ? StepState.Incomplete($"the primary {Servers[0]} is fenced. Run Get-DrScenario")
            : await StrictMode.FindBlockedCommitsAsync(Deployment, RunNodes, cancellation).ConfigureAwait(false);
        if (_result is not null)
        {
            return;
        }

        var command = Psql.Stored(User, Statement) with { TimeLimit = TimeLimit };
        foreach (var server in RunNodes.Unfenced(Servers))
        {
            var node = RunNodes.Observe(server);
            if ((await ServerState.ReadAsync(Deployment.Postgres, node, cancellation).ConfigureAwait(false)).IsWritable)
            {
                var committed = await RunNodes.Change(server).RunAsync(command, cancellation).ConfigureAwait(false);
                _result = StepState.Done($"{server} committed at {committed.Output.Trim()}");
                return;
            }
        }

        throw NoServerWrites();
    }

    /// <summary>The arguments of psql for a commit that adds no row.</summary>
    public static string[] Arguments(PostgresSettings postgres, string run) => Commit(postgres, run).Arguments;

    private static Psql Commit(PostgresSettings postgres, string run) =>
        Psql.OnCluster(postgres, $"SELECT pg_logical_emit_message(true, 'zabbixdr', '{run}')");

    /// <error>No server accepted the test commit.</error>
    private DrException NoServerWrites() => DrException.Of(
        DrErrorKind.Unreachable,
        null,
        What,
        $"none of {string.Join(", ", Servers)} takes writes",
        "The primary may be about to stop or to change. Check with Get-DrStatus.");
}
