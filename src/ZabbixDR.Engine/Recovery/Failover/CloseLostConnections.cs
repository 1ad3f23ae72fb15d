namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Closes a server's connections to lost servers. Without a quorum, Patroni stops the old primary, and PostgreSQL waits
/// for its dead standby until wal_sender_timeout is over, 60 s by default. A signal to the walsender makes the wait
/// even longer. Some kernels cannot close connections: the failover then waits.
/// </summary>
internal sealed record CloseLostConnections : NodeStep
{
    private const string Script =
        """
        command -v ss >/dev/null || exit 0
        for lost; do ss -K dst "$lost" >/dev/null 2>&1 || :; done
        """;
    private bool _isTried;

    public required IReadOnlyList<string> Lost { get; init; }

    /// <param name="node">The node of a server that is left.</param>
    /// <param name="lost">The nodes of the lost servers. They must be fenced.</param>
    public static CloseLostConnections Plan(INode node, IEnumerable<INode> lost)
    {
        string[] addresses = [.. lost.Select(server => server.Definition.Address)];
        return new CloseLostConnections
        {
            Id = $"close-connections-{node.Name}",
            Node = node.Name,
            What = "Close the connections to the lost servers",
            Why = "A primary that stops waits for its dead standby until wal_sender_timeout expires (60 s by default).",
            Commands = [.. addresses.Select(address => $"ss -K dst {address}")],
            Preparatory = true,
            Idempotent = true,
            Proof = "The command was run. If the kernel cannot close connections, the failover takes longer.",
            Undo = "Nothing to undo: the other ends do not exist any more.",
            TimeLimit = TimeSpan.FromMinutes(1),
            Lost = addresses,
        };
    }

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(
        _isTried ? StepState.Done("they are closed") : StepState.NotDone("they may be open"));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var close = AsRoot("sh", ["-c", Script, "zabbixdr", .. Lost]) with { Title = What };
        await Changed.RunAsync(close, cancellation).ConfigureAwait(false);
        _isTried = true;
    }
}
