using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>The state of a service and of its main process.</summary>
/// <param name="ActiveState">systemd's ActiveState: active, activating, inactive, failed and so on.</param>
/// <param name="MainPid">The main process; 0 for none.</param>
/// <param name="IsFrozen">Whether a signal has stopped that process.</param>
internal sealed record UnitReport(string ActiveState, int MainPid, bool IsFrozen)
{
    /// <summary>Whether the service runs or is starting.</summary>
    public bool IsUp => ActiveState is "active" or "activating" or "reloading";

    /// <summary>Whether no process of the service runs.</summary>
    public bool IsDown => ActiveState is "inactive" or "failed" && MainPid == 0;

    public static async Task<UnitReport> ReadAsync(INode node, string unit, CancellationToken cancellation)
    {
        var shown = await UnitProperties.ReadAsync(node, unit, "ActiveState,MainPID", cancellation)
            .ConfigureAwait(false);
        var pid = shown.MainPid;
        var isFrozen = pid > 0 && await IsFrozenAsync(node, pid, cancellation).ConfigureAwait(false);
        return new UnitReport(shown["ActiveState"], pid, isFrozen);
    }

    private static async Task<bool> IsFrozenAsync(INode node, int pid, CancellationToken cancellation)
    {
        // ps exits with 1 if the process does not exist.
        var command = new ObservingCommand("ps", "-o", "stat=", "-p", pid.ToString(CultureInfo.InvariantCulture))
        {
            AcceptedExitCodes = [0, 1],
        };
        var state = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return state.Output.StartsWith('T');
    }
}
