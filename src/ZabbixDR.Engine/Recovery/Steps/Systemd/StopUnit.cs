using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>Stops a service.</summary>
internal sealed record StopUnit : NodeStep
{
    /// <summary>A line for scripts, which fails if the service in $unit runs.</summary>
    public const string RequireStopped =
        """case $(systemctl show --property=ActiveState --value "$unit") in inactive|failed) ;; """
        + """*) echo "$unit runs" >&2; exit 1 ;; esac""";

    /// <summary>The time limit. systemd waits 90 s by default, and then kills the service.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public required string Unit { get; init; }

    public static StopUnit Plan(INode node, string unit, string why) => new()
    {
        Id = $"stop-{node.Name}",
        Node = node.Name,
        What = $"Stop {unit}",
        Why = why,
        Commands = [Command(unit).ToString()],
        Destructive = true,
        Idempotent = true,
        Proof = "systemd reports the unit as inactive or failed, without a main process.",
        Undo = $"systemctl start {unit}",
        TimeLimit = Limit,
        Unit = unit,
    };

    public override string Stops() => Unit;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        return new StepState(report.IsDown, $"{Unit} is {report.ActiveState}");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(Command(Unit), cancellation);

    /// <summary>The command that stops a service. It does nothing if the service is stopped.</summary>
    public static ChangingCommand Command(string unit) => AsRoot("systemctl", "stop", unit) with { TimeLimit = Limit };
}
