using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>systemd can start a unit: it exists, is valid, and is not masked.</summary>
internal sealed record UnitNeeded(string Node, string Unit) : Prerequisite(Node)
{
    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var shown = await UnitProperties.ReadAsync(deployment.Nodes.Get(Node!), Unit, "LoadState", cancellation)
            .ConfigureAwait(false);
        if (shown["LoadState"] is not "loaded" and var state)
        {
            throw UnitCannotStart(state);
        }
    }

    /// <error>A systemd unit that the plan starts is missing or masked.</error>
    private DrException UnitCannotStart(string state) => DrException.Refusal(
        DrErrorKind.Precondition,
        Node,
        $"Checking {Unit}",
        $"systemd reports it as {state}, and a step of the plan starts it",
        "Install or unmask the unit, or correct its name in the topology file.");
}
