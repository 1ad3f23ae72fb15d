using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Runs.Blocks;

/// <summary>Removes the fence of a service, and starts the service on its own data.</summary>
internal sealed record UnfenceUnit : NodeStep, ILiftsBlock
{
    public required string Unit { get; init; }

    public static UnfenceUnit Plan(INode node, string unit, string why) => new()
    {
        Id = Named("unfence", node, unit),
        Node = node.Name,
        What = $"Unblock {unit} and start it",
        Why = why,
        Commands = [.. ServiceBlock.LiftCommands(unit), Start(unit).ToString()],
        Idempotent = true,
        Proof = "The block does not exist, and systemd reports the unit as active or activating.",
        Undo = $"systemctl stop {unit}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = unit,
    };

    public override IEnumerable<Prerequisite> Needs() => [new UnitNeeded(Node!, Unit)];

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (fence, report) = await ServiceBlock.ReadWithUnitAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        return fence.IsLifted
            ? new StepState(report.IsUp, $"{Unit} is {report.ActiveState}")
            : StepState.NotDone($"{ServiceBlock.PathFor(Unit)} exists, or systemd still applies it");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await StartConfBlock.LiftAsync(Changed, Unit, cancellation).ConfigureAwait(false);
        await Changed.RunAsync(ServiceBlock.LiftBefore(Unit, Start(Unit)), cancellation).ConfigureAwait(false);
    }

    private static ChangingCommand Start(string unit) => AsRoot("systemctl", "start", "--no-block", unit);
}
