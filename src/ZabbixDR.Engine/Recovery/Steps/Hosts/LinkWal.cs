using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Puts pg_wal back on the volume that it had on the old host. A restore makes a folder of it.</summary>
internal sealed record LinkWal : NodeStep
{
    private static readonly string s_inspect = NodeScript.Read("inspect-wal-link.sh");
    private static readonly string s_link = NodeScript.Read("link-wal.sh");

    public required string Data { get; init; }

    public required string Target { get; init; }

    /// <summary>Patroni's unit, which is stopped meanwhile; null for a server that has not been started.</summary>
    public string? Unit { get; init; }

    private string User => Deployment.Topology.Postgres!.User;

    /// <summary>The step; null if pg_wal was no link.</summary>
    public static LinkWal? Plan(ServerToRecover server, IEnumerable<LayoutEntry> layout) =>
        layout.FirstOrDefault(entry => entry.Path == $"{server.DataDirectory}/pg_wal")?.Target() is not { } target
            ? null
            : new()
            {
                Id = $"link-wal-{server.Node.Name}",
                Node = server.Node.Name,
                What = SafeText.Of($"Move pg_wal to {target}, as on the old host"),
                Why = "The data volume may not have enough space for the WAL.",
                Commands = [SafeText.Of($"(with PostgreSQL stopped) cp -a pg_wal/* {target}; ln -s {target} pg_wal")],
                Idempotent = true,
                Proof = "pg_wal is a link.",
                Undo = "Not needed: the WAL is the same.",
                TimeLimit = TimeSpan.FromMinutes(30),
                Data = server.DataDirectory,
                Target = target,
            };

    /// <summary>The steps for a standby that streams. Patroni has built it without the link.</summary>
    public static DrPlanStep[] OfStandby(ServerToRecover server, IEnumerable<LayoutEntry> layout, INode primary) =>
        Plan(server, layout) is { } link
            ? [
                link with { Unit = server.Unit },
                WaitForReplica.Plan(server.Node, primary, 0) with { Id = $"{link.Id}-wait" },
            ]
            : [];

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
        var command = new ObservingCommand("sh", "-c", s_inspect, "zabbixdr", Data, Target, Unit ?? "") { User = User };
        return (await Seen.RunAsync(command, cancellation).ConfigureAwait(false)).Output.Trim();
    }
}
