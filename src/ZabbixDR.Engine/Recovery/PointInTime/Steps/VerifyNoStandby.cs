using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Verifies that a single server has no standby. One that is ahead of the target cannot follow the recovered server. It
/// would keep the undone data, and somebody might promote it later. Only the operator can rebuild it.
/// </summary>
internal sealed record VerifyNoStandby : NodeStep
{
    /// <summary>The start of the finding that makes commits wait for a standby.</summary>
    public const string Synchronous = "synchronous_standby_names";

    // A sender in the state backup serves pg_basebackup, and one with a database is a logical subscriber's.
    private const string Query =
        """
        SELECT format('%s at %s', sender.application_name, coalesce(host(sender.client_addr), 'this host'))
        FROM pg_stat_replication sender JOIN pg_stat_activity USING (pid)
        WHERE sender.state <> 'backup' AND sender.application_name <> 'pg_basebackup' AND datname IS NULL
        UNION SELECT 'replication slot ' || slot_name FROM pg_replication_slots
        WHERE slot_type = 'physical' AND NOT active ORDER BY 1
        """;

    private static readonly string s_script = NodeScript.Read("list-standbys.sh");

    public required IReadOnlyList<string> Folders { get; init; }

    public static VerifyNoStandby Plan(ServerToRecover server) => new()
    {
        Id = "verify-no-standby",
        Node = server.Node.Name,
        What = "Verify that no standby is attached",
        Why = "A standby cannot follow a server that was recovered to an earlier time, and the run cannot rebuild it.",
        Commands = ["(psql) read pg_stat_replication, pg_replication_slots and synchronous_standby_names"],
        Preparatory = true,
        Idempotent = true,
        Proof = "There is no physical WAL sender or slot, and no synchronous standby is named.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Folders = [server.BinDirectory, server.ConfigDirectory!, server.DataDirectory],
    };

    /// <summary>Lists what shows a standby, each as a noun phrase.</summary>
    public async Task<IReadOnlyList<string>> ReadAsync(INode node, PostgresSettings postgres, CancellationToken stop)
    {
        var query = Psql.ForReading(Psql.OnCluster(postgres, Query).Arguments);
        var list = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. Folders, Psql.Program, .. query])
        {
            User = postgres.User,
            Title = "a script that lists the standbys",
        };
        var printed = await node.RunAsync(list, stop).ConfigureAwait(false);
        return [.. printed.Lines.Where(line => line.Length > 0).Select(line => SafeText.Of(line))];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await ReadAsync(Seen, Deployment.Topology.Postgres!, cancellation).ConfigureAwait(false) is [_, ..] found
            ? throw StandbyAttached(Node!, found)
            : StepState.Done("there is none");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;

    /// <error>A single server has a standby, which must be rebuilt by hand after a point-in-time recovery.</error>
    public static DrException StandbyAttached(string node, IEnumerable<string> found) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Checking for standbys",
        $"the server has a standby ({string.Join("; ", found)}), which cannot follow the recovered data",
        "If you will rebuild the standby by hand afterwards, run the recovery with -AcceptStandbyRebuild.");
}
