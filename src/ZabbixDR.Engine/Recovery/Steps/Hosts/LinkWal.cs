using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Puts pg_wal back on the volume that it had. A restore makes a folder of it.</summary>
internal sealed record LinkWal : NodeStep
{
    private static readonly string s_inspect = WalVolume.Script("inspect-wal-link.sh");
    private static readonly string s_link = WalVolume.Script("link-wal.sh");

    public required string Data { get; init; }

    public required string Target { get; init; }

    /// <summary>Patroni's unit, which is stopped meanwhile; null for a server that has not been started.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether the WAL in the target is deleted: it is that of data which the run has overwritten.</summary>
    public bool Discards { get; init; }

    private string User => Deployment.Topology.Postgres!.User;

    /// <summary>The step for a rebuilt host; null if pg_wal was no link.</summary>
    public static LinkWal? Plan(ServerToRecover server, IEnumerable<LayoutEntry> layout) =>
        layout.FirstOrDefault(entry => entry.Path == $"{server.DataDirectory}/pg_wal")?.Target() is { } target
            ? Plan(server.Node, server.DataDirectory, target)
            : null;

    public static LinkWal Plan(INode node, string data, string target) => new()
    {
        Id = $"link-wal-{node.Name}",
        Node = node.Name,
        What = SafeText.Of($"Move pg_wal to {target}, and link it as before"),
        Why = "The data volume may not have enough space for the WAL.",
        Commands = [SafeText.Of($"(with PostgreSQL stopped) cp -a pg_wal/* {target}; ln -s {target} pg_wal")],
        Idempotent = true,
        Proof = "pg_wal is a link.",
        Undo = "Not needed: the WAL is the same.",
        TimeLimit = TimeSpan.FromMinutes(30),
        Data = data,
        Target = target,
    };

    /// <summary>The steps for a standby that streams. Patroni has built it without the link.</summary>
    public static DrPlanStep[] OfStandby(ServerToRecover server, IEnumerable<LayoutEntry> layout, INode primary) =>
        Plan(server, layout)?.OnStandby(server.Node, server.Unit, primary) ?? [];

    /// <summary>This step on a standby that streams, and the wait until it does so again.</summary>
    public DrPlanStep[] OnStandby(INode node, string unit, INode primary) =>
    [
        this with { Unit = unit },
        WaitForReplica.Plan(node, primary, 0) with { Id = $"{Id}-wait", MayWait = MayWait },
    ];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var state = await InspectAsync(cancellation).ConfigureAwait(false);
        var isUp = Unit is null || (await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsUp;
        return state switch
        {
            "movable" => StepState.NotDone("pg_wal is in the data directory"),
            _ when !isUp => StepState.NotDone($"{Unit} is stopped"),
            "linked" => StepState.Done("pg_wal is a link"),
            _ => StepState.Incomplete($"pg_wal stays in the data directory: {SafeText.Of(state)}"),
        };
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await InspectAsync(cancellation).ConfigureAwait(false) == "movable")
        {
            if (Unit is not null)
            {
                await Changed.RunAsync(AsRoot("systemctl", "stop", Unit) with { TimeLimit = TimeLimit }, cancellation)
                    .ConfigureAwait(false);
            }

            var link = new ChangingCommand("sh", "-c", s_link, "zabbixdr", Data, Target)
            {
                User = User,
                TimeLimit = TimeLimit,
                Title = "a script that moves pg_wal",
            };
            await Changed.RunAsync(link, cancellation).ConfigureAwait(false);
        }

        if (Unit is not null)
        {
            await Changed.RunAsync(AsRoot("systemctl", "start", Unit), cancellation).ConfigureAwait(false);
        }
    }

    private async Task<string> InspectAsync(CancellationToken cancellation)
    {
        string[] arguments = ["-c", s_inspect, "zabbixdr", Data, Target, Unit ?? "", Discards ? "discards" : ""];
        var command = new ObservingCommand("sh", arguments) { User = User, Title = "a script that examines pg_wal" };
        return (await Seen.RunAsync(command, cancellation).ConfigureAwait(false)).Output.Trim();
    }
}
