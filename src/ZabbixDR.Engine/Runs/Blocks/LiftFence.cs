using System.Text.Json.Serialization;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Runs.Blocks;

/// <summary>Removes the fence of a service, and leaves its start to the user.</summary>
internal sealed record LiftFence : NodeStep, ILiftsBlock
{
    public required string Unit { get; init; }

    /// <summary>Whether a reboot must not start the service either.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool DisablesUntilStart { get; init; }

    /// <summary>Whether its start also enables a unit that was not enabled before, as on a new host.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool EnablesAlways { get; init; }

    /// <summary>
    /// The primary, if a server that fits its schema stays enabled. Scripts may count on a reboot to start that one.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? UnlessFits { get; init; }

    /// <summary>The step for a Zabbix server that only the user may start.</summary>
    public static LiftFence UntilStart(INode node, string unit, bool enablesAlways = false) => Plan(node, unit) with
    {
        Commands = [.. ServiceBlock.DisableCommands(unit), .. ServiceBlock.LiftCommands(unit)],
        DisablesUntilStart = true,
        EnablesAlways = enablesAlways,
    };

    public static LiftFence Plan(INode node, string unit) => new()
    {
        Id = Named("unfence", node, unit),
        Node = node.Name,
        What = $"Unblock {unit}, and leave it stopped",
        Why = "You start it when its packages fit the recovered data (-LeaveZabbixStopped).",
        Commands = [.. ServiceBlock.LiftCommands(unit)],
        Idempotent = true,
        Proof = "The block does not exist.",
        Undo = "Nothing to undo: nothing starts.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = unit,
    };

    public override IEnumerable<(string? Node, string Text)> ToDo() => DisablesUntilStart
        ? [(Node, "Zabbix stays stopped. If it is newer than the database, a reboot does not start it either, because "
            + $"its start upgrades the schema. To start it, now and at each boot: systemctl enable --now {Unit}")]
        : [];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        (await ServiceBlock.LookAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsLifted
            ? StepState.Done($"{Unit} can be started")
            : StepState.NotDone($"{ServiceBlock.PathFor(Unit)} exists, or systemd still applies it");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (DisablesUntilStart && !await FitsAsync(cancellation).ConfigureAwait(false))
        {
            await ServiceBlock.DisableUntilStartAsync(Changed, Unit, EnablesAlways, cancellation).ConfigureAwait(false);
        }

        await ServiceBlock.LiftAsync(Changed, Unit, cancellation).ConfigureAwait(false);
    }

    private async Task<bool> FitsAsync(CancellationToken cancellation)
    {
        var (fit, _) = await DrException.TryAsync(async () => UnlessFits is not null
            && await ZabbixVersion.ReadAsync(Deployment.Postgres, Deployment.Nodes.Get(UnlessFits), cancellation)
                .ConfigureAwait(false) is { } schema
            ? await SchemaFit.ReadAsync(Seen, Unit, schema, cancellation).ConfigureAwait(false)
            : null).ConfigureAwait(false);
        return fit is { Fits: true };
    }
}
