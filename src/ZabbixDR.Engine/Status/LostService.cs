using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Status;

/// <summary>A service does not answer although its host does.</summary>
internal static class LostService
{
    // After a start, a service finds the others, and PostgreSQL recovers and rewinds.
    private static readonly TimeSpan s_joining = TimeSpan.FromMinutes(1);

    // With more automatic restarts than these, it is not just starting.
    private const int UsualRestarts = 2;

    /// <summary>Whether a service or its host has just started.</summary>
    public static bool IsNew(DeploymentState state, string node, NodeRole role) =>
        state.Node(node).Uptime < s_joining
        || (state.Node(node).Service(role) is { IsStopped: false, Restarts: <= UsualRestarts, Age: var age }
            && age < s_joining);

    /// <summary>Completes a scenario with the way to get the service back.</summary>
    public static DrScenario Of(Situation now, string node, NodeRole role, DrScenario scenario)
    {
        var state = now.State;
        var start = NextCommand.Systemctl(state, node, "start", role);
        return state.Node(node).Service(role) switch
        {
            { ActiveState: "inactive" } => scenario with { Next = start },
            { ActiveState: "failed", Unit: var unit } => scenario with
            {
                Decision = $"If it fails again, find the cause on {node}: journalctl -u {unit}",
                Next = start,
            },
            _ when IsNew(state, node, role) => scenario with
            {
                Alone = $"{node} has just started, and joins by itself within about a minute",
                Next = NextCommand.Watch,
            },
            null => scenario with
            {
                Decision = $"Get access to {node}, and find out why its service does not answer.",
                Next = $"Test-DrNode {NextCommand.Names(node)}",
            },
            var service => scenario with
            {
                Decision = $"{service.Unit} on {node} is {service.ActiveState}, but it does not work. Find the cause.",
                Next = NextCommand.Sudo(state, node, "journalctl", "--no-pager", "-n", "50", "-u", service.Unit),
            },
        };
    }
}
