using ZabbixDR.Engine.Nodes.Units;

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
        string[] pattern = [$"*{program.Replace('_', '?')}*.service"];
        var shown = await UnitProperties.ReadAsync(node, pattern, "Id,ActiveState,ExecStart", cancellation)
            .ConfigureAwait(false);
        return shown.Select(unit => Parse(unit, program)).OfType<RunningService>().MinBy(one => one.Unit.Length);
    }

    /// <summary>The absolute path among the arguments that has this extension; null if there is none.</summary>
    public string? File(string extension) => Arguments.LastOrDefault(
        argument => argument.StartsWith('/') && argument.EndsWith(extension, StringComparison.Ordinal));

    private static RunningService? Parse(UnitProperties unit, string program)
    {
        var words = (unit["ExecStart"].Split(" ; argv[]=").ElementAtOrDefault(1) ?? "").Split(" ; ")[0].Split(' ', '=');
        var index = Array.FindIndex(words, word => UnixPath.Name(word) is var name
            && (name == program || name == $"{program}_pgsql"));
        return index >= 0 && unit["ActiveState"] == "active"
            ? new RunningService(unit["Id"], words[(index + 1)..])
            : null;
    }
}
