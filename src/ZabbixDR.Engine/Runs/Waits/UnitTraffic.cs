namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Tells whether units copy or replay data, whichever program does it.</summary>
/// <param name="prefix">The beginning of the units' names.</param>
internal sealed class UnitTraffic(INode node, string prefix)
{
    // More than the logs and heartbeats of a service that only waits.
    private const long Least = 1 << 20;
    private static readonly string s_script = EmbeddedText.Read("unit-traffic.sh");
    private Dictionary<string, long> _bytes = [];

    /// <summary>Whether a process has moved data since the last call.</summary>
    public async Task<bool> HasGrownAsync(CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", s_script, "sh", prefix)
        {
            User = "root",
            Title = "a script that reads the I/O counters of a unit",
        };
        var (read, _) = await DrException.TryAsync(() => node.RunAsync(command, cancellation)).ConfigureAwait(false);
        return read is not null && HasGrown(read.Lines);
    }

    /// <summary>Compares the script's output with its last one.</summary>
    internal bool HasGrown(IEnumerable<string> lines)
    {
        var before = _bytes;
        _bytes = lines.Select(line => line.Split(' '))
            .ToDictionary(fields => fields[0], fields => long.Parse(fields[1], CultureInfo.InvariantCulture));
        return _bytes.Any(now => before.TryGetValue(now.Key, out var bytes) && now.Value - bytes >= Least);
    }
}
