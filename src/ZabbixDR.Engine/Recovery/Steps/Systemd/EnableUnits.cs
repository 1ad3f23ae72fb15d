using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>Starts units, now and at each boot.</summary>
internal sealed record EnableUnits : NodeStep
{
    public required IReadOnlyList<string> Units { get; init; }

    /// <param name="id">The beginning of the step's id.</param>
    /// <param name="node">The node.</param>
    /// <param name="units">The units.</param>
    public static EnableUnits Plan(string id, INode node, IReadOnlyList<string> units) => new()
    {
        Id = $"{id}-{node.Name}",
        Node = node.Name,
        What = $"Start {string.Join(", ", units)} at each boot",
        Why = "They were enabled on the old host. A new one would come back from a reboot without them.",
        Commands = [Enable(units).ToString()],
        Idempotent = true,
        Proof = "systemd reports none of them as disabled.",
        Undo = $"systemctl disable {string.Join(' ', units)}",
        TimeLimit = TimeSpan.FromMinutes(3),
        Units = [.. units],
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        // One that runs only once, and has ended, is inactive. So its state does not count.
        var show = new ObservingCommand("systemctl", ["show", "--property=UnitFileState", "--value", "--", .. Units]);
        var shown = (await Seen.RunAsync(show, cancellation).ConfigureAwait(false)).Lines;
        var states = Units.Zip(shown.Where(line => line.Length > 0), (unit, state) => $"{unit} is {state}");
        return new StepState(!shown.Contains("disabled"), string.Join(", ", states));
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(Enable(Units) with { TimeLimit = TimeLimit }, cancellation);

    private static ChangingCommand Enable(IReadOnlyList<string> units) =>
        AsRoot("systemctl", ["--quiet", "enable", "--now", .. units]);
}
