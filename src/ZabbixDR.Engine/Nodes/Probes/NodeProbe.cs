namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>Checks whether a node accepts the login, and reads its host name, uptime and operating system.</summary>
public static class NodeProbe
{
    // One command, so that a slow network is crossed only once. In a container, /proc/uptime is that of the host. The
    // age of process 1 is the node's own uptime.
    private const string Script =
        "read -r name </proc/sys/kernel/hostname || name=$(uname -n); echo \"$name\"; "
        + "read -r up _ </proc/uptime; read -r first </proc/1/stat || first=hidden; "
        + "echo \"$up\"; echo \"${first##*) }\"; exec cat /etc/os-release";

    // proc_pid_stat(5): starttime is field 22, in clock ticks (100 a second for programs). The script removes the first
    // two fields.
    private const int StartTimeField = 22 - 3;
    private const double TicksPerSecond = 100;

    // A running service would look as if it had ended.
    private const string HiddenProcesses = "/proc hides the processes of other users from the login user (hidepid). "
        + "Name one of its groups in the mount option gid of /proc.";

    /// <summary>
    /// Probes the node. A node that cannot be reached or refuses the login is an answer, not an exception.
    /// </summary>
    public static async Task<DrNode> LookAsync(INode node, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        try
        {
            var command = new ObservingCommand("sh", "-c", Script) { IsQuick = true };
            var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
            if (lines[2] == "hidden")
            {
                return Describe(node.Definition, NodeState.Refused, HiddenProcesses, clock.Elapsed);
            }

            var firstStart = Number(lines[2].Split(' ')[StartTimeField]) / TicksPerSecond;
            return Describe(node.Definition, NodeState.Reachable, null, clock.Elapsed) with
            {
                HostName = lines[0],
                Uptime = TimeSpan.FromSeconds(Math.Floor(Number(lines[1]) - firstStart)),
                OperatingSystem = OsRelease.Parse(lines.Skip(3)).PrettyName,
            };
        }
        catch (DrException failure) when (failure.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout)
        {
            return Describe(node.Definition, NodeState.Unreachable, failure.Message, clock.Elapsed);
        }
        catch (DrException failure) when (failure.Kind is DrErrorKind.Authentication)
        {
            return Describe(node.Definition, NodeState.Refused, failure.Message, clock.Elapsed);
        }
    }

    private static DrNode Describe(DrTopologyNode node, NodeState state, string? reason, TimeSpan elapsed) => new()
    {
        Name = node.Name,
        Site = node.Site,
        Roles = node.Roles,
        Address = node.Address,
        State = state,
        Reason = reason,
        Elapsed = elapsed,
    };

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
