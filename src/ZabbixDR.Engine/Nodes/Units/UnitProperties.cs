namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>What systemctl show says about a unit. Reading it throws the errors of <see cref="INode"/>.</summary>
internal sealed class UnitProperties(IEnumerable<string> lines)
{
    // The checks ask for these, a few at a time. systemd collects all properties for each question, so one serves all.
    private static readonly string[] s_inventory =
    [
        "LoadState", "ActiveState", "UnitFileState", "MainPID", "Restart", "User", "ExecStart", "Environment",
        "EnvironmentFiles",
    ];

    private readonly ILookup<string, string> _values = lines.Select(line => line.Split('=', 2))
        .Where(parts => parts.Length == 2).ToLookup(parts => parts[0], parts => parts[1]);

    /// <summary>The main process; 0 for none.</summary>
    public int MainPid => int.TryParse(this["MainPID"], CultureInfo.InvariantCulture, out var process) ? process : 0;

    /// <summary>The first value of a property; empty if it has none.</summary>
    public string this[string name] => _values[name].FirstOrDefault("");

    public IEnumerable<string> All(string name) => _values[name];

    /// <summary>The command for properties whose names are separated by commas. It needs no privilege.</summary>
    public static ObservingCommand Command(IEnumerable<string> units, string names) =>
        new("systemctl", ["show", $"--property={names}", "--", .. units]);

    public static async Task<UnitProperties> ReadAsync(INode node, string unit, string names, CancellationToken stop) =>
        (await ReadAsync(node, [unit], names, stop).ConfigureAwait(false))[0];

    /// <summary>Reads several units with one command, in their order.</summary>
    public static async Task<UnitProperties[]> ReadAsync(
        INode node, IEnumerable<string> units, string names, CancellationToken stop)
    {
        var command = SharedReads.Current is null || names.Split(',').Except(s_inventory).Any()
            ? Command(units, names)
            : Command(units, string.Join(',', s_inventory)) with { IsSteady = true };
        return Parse((await node.RunAsync(command, stop).ConfigureAwait(false)).Output);
    }

    public static UnitProperties[] Parse(string shown) =>
        [.. shown.Split("\n\n").Select(unit => new UnitProperties(unit.Split('\n')))];
}
