using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>The watchdog that resets a node when its Patroni does not feed it any more.</summary>
internal static class PatroniWatchdog
{
    // It asks for all processes: a question with a process id would be another one each time, and a login user that may
    // only observe has a fixed list of them. A process that ends meanwhile makes find exit with 1.
    private static readonly ObservingCommand s_command =
        new("find", "/proc", "-maxdepth", "3", "-regextype", "posix-extended", "!", "-regex",
            "/proc(/[0-9]+(/fd(/.*)?)?)?", "-prune", "-o", "-lname", "/dev/watchdog*", "-printf", "%h %l\\n")
        {
            User = "root",
            AcceptedExitCodes = [0, 1],
            Title = "find processes that use a watchdog",
            Question = "watchdogs",
        };

    /// <summary>The question for login users that may only observe.</summary>
    public static ObservingQuestion Question { get; } = new(s_command, new Dictionary<string, string>());

    /// <summary>Finds the watchdog device that a process holds open.</summary>
    /// <param name="process">The process id of Patroni.</param>
    /// <returns>The path of the device; null if the process holds none.</returns>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<string?> FindAsync(INode node, int process, CancellationToken cancellation)
    {
        var files = string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/fd ");
        var found = await node.RunAsync(s_command, cancellation).ConfigureAwait(false);
        return found.Lines.FirstOrDefault(line => line.StartsWith(files, StringComparison.Ordinal))?[files.Length..];
    }
}
