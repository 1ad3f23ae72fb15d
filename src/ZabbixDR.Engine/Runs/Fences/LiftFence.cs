using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Runs.Fences;

/// <summary>Removes the fence of a service, and leaves its start to the user.</summary>
internal sealed record LiftFence : NodeStep, ILiftsFence
{
    public required string Unit { get; init; }

    public static LiftFence Plan(INode node, string unit) => new()
    {
        Id = Named("unfence", node, unit),
        Node = node.Name,
        What = $"Remove the fence of {unit}, and leave it stopped",
        Why = "You start it when its packages fit the recovered data (-LeaveZabbixStopped).",
        Commands = [.. UnitFence.LiftCommands(unit)],
        Idempotent = true,
        Proof = "The fence does not exist.",
        Undo = "Nothing to undo: nothing starts.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = unit,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        (await UnitFence.LookAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsLifted
            ? StepState.Done($"{Unit} can be started")
            : StepState.NotDone($"{UnitFence.PathFor(Unit)} exists, or systemd still applies it");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        UnitFence.LiftAsync(Changed, Unit, cancellation);
}
