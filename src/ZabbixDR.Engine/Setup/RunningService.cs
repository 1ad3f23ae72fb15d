using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Setup;

/// <summary>An active systemd unit, such as patroni@17-main.service or zabbix-server-pgsql.service.</summary>
/// <param name="Unit">Its name.</param>
/// <param name="Arguments">The arguments of its program.</param>
internal sealed record RunningService(string Unit, IReadOnlyList<string> Arguments)
{
    /// <summary>Finds the unit that is named after a program and runs it; null if there is none.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<RunningService?> FindAsync(INode node, string program, CancellationToken cancellation)
    {
        var command = new ObservingCommand(
            "systemctl", "show", "--property=Id,ActiveState,ExecStart", $"*{program.Replace('_', '?')}*.service");
        var shown = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return shown.Output.Split("\n\n").Select(unit => Parse(unit.Split('\n'), program)).OfType<RunningService>()
            .MinBy(service => service.Unit.Length);
    }

    /// <summary>The absolute path among the arguments that has this extension; null if there is none.</summary>
    public string? File(string extension) => Arguments.LastOrDefault(
        argument => argument.StartsWith('/') && argument.EndsWith(extension, StringComparison.Ordinal));

    private static RunningService? Parse(string[] lines, string program)
    {
        var words = (Value(lines.SelectMany(line => line.Split(" ; ")), "argv[]=") ?? "").Split(' ', '=');
        var index = Array.FindIndex(words, word => UnixPath.Name(word) is var name
            && (name == program || name == $"{program}_pgsql"));
        return index >= 0 && lines.Contains("ActiveState=active") && Value(lines, "Id=") is { } unit
            ? new RunningService(unit, words[(index + 1)..])
            : null;

        static string? Value(IEnumerable<string> texts, string prefix) =>
            texts.FirstOrDefault(text => text.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }
}
