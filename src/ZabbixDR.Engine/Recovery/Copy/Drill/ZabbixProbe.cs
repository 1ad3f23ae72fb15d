namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>Finds out whether a node can run a Zabbix server in a drill.</summary>
internal static partial class ZabbixProbe
{
    private static readonly string s_script =
        $"{NodeScript.Read("isolate-zabbix.sh")}\n{NodeScript.Read("try-zabbix.sh")}";

    /// <summary>Runs the program with -V in the isolation. Returns the trial, or why the node cannot run it.</summary>
    public static async Task<(ZabbixTrial? Trial, PlaceProblem? Problem)> TryAsync(
        ZabbixTrial trial, INode node, CancellationToken cancellation)
    {
        string[] arguments = [trial.Program, $"{trial.Memory}", trial.Postgres.SocketDirectory];
        var command = new ObservingCommand("sh", ["-c", s_script, "sh", .. arguments])
        {
            User = "root",
            Title = $"a script that tries {trial.Program} in an isolated unit",
        };
        return Evaluate(trial, (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines);
    }

    /// <summary>Evaluates the output of try-zabbix.sh.</summary>
    public static (ZabbixTrial? Trial, PlaceProblem? Problem) Evaluate(ZabbixTrial trial, IReadOnlyList<string> lines)
    {
        const string OtherNode = "Or run the drill on another node, such as a spare host with the role scratch.";
        var said = string.Join(' ', lines.Skip(2).Where(line => line != "isolated")).Trim();
        return lines switch
        {
            ["found", var path, "isolated", var first, ..] when Release().Match(first) is { Success: true } release =>
                (trial with { Program = path, Version = release.Groups[1].Value }, null),
            ["found", _, "isolated", ..] => (null, new(
                $"{trial.Program} does not run there as a Zabbix server ({said})",
                "Name a zabbix_server for PostgreSQL that any account may run, and install the libraries that it "
                + $"needs. {OtherNode}")),
            ["missing", ..] => (null, new(
                $"it has no program {trial.Program}",
                "For -ZabbixProgram, unpack the server's package on the drill's node, with dpkg -x or rpm2cpio. For "
                + "-StartZabbix or the schedule, mask the unit zabbix-server there, and install the version that "
                + "production has. Do not install a newer version on a node that runs Zabbix.")),
            ["memory", var available, ..] => (null, new(
                $"it has {ByteSize.ToText(long.Parse(available, CultureInfo.InvariantCulture))} of memory available, "
                + $"and a second Zabbix server needs {ByteSize.ToText(trial.Memory)}",
                $"Free some memory there. {OtherNode}")),
            _ => (null, new(
                $"it cannot isolate a Zabbix server ({said})",
                "Run the drill on a host or a virtual machine whose systemd can give a unit a private network.")),
        };
    }

    [GeneratedRegex(@"^zabbix_server \(Zabbix\) (\S+)")]
    private static partial Regex Release();
}
