using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>Starts a service without waiting for it: an etcd member is up only once a majority is.</summary>
internal sealed record StartUnit : NodeStep
{
    public required string Unit { get; init; }

    public static StartUnit Plan(INode node, string unit, string why) => new()
    {
        Id = $"start-{node.Name}",
        Node = node.Name,
        What = $"Start {unit}",
        Why = why,
        Commands = [Start(unit).ToString()],
        Idempotent = true,
        Proof = "systemd reports the unit as active or activating.",
        Undo = $"systemctl stop {unit}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = unit,
    };

    public override IEnumerable<Prerequisite> Needs() => [new UnitNeeded(Node!, Unit)];

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        return new StepState(report.IsUp, $"{Unit} is {report.ActiveState}");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        StartAgainAsync(Unit, cancellation);

    private static ChangingCommand Start(string unit) => AsRoot("systemctl", "start", "--no-block", unit);
}
