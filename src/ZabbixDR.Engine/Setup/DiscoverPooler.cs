namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers PgBouncer on the PostgreSQL nodes.</summary>
internal static class DiscoverPooler
{
    private const string Include = "%include";

    /// <summary>The settings on the first node where it runs; null if it runs on none, or cannot be read.</summary>
    public static Task<PoolerSettings?> OrWarnAsync(
        DiscoveredDeployment found, IEnumerable<INode> nodes, CancellationToken cancellation) => found.OrWarnAsync(
        "postgres", "The pooler could not be read; add it to the file.", () => RunAsync(nodes, cancellation));

    private static async Task<PoolerSettings?> RunAsync(IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var defaults = new PoolerSettings();
        foreach (var node in nodes)
        {
            if (await RunningService.FindAsync(node, "pgbouncer", cancellation).ConfigureAwait(false) is { } service)
            {
                var file = service.File(".ini") ?? defaults.ConfigFile;
                var port = await ReadPortAsync(node, [file], cancellation).ConfigureAwait(false);
                return new PoolerSettings { Unit = service.Unit, ConfigFile = file, Port = port ?? defaults.Port };
            }
        }

        return null;
    }

    /// <summary>The last listen_port in the last file of a chain of includes; null if there is none.</summary>
    internal static async Task<int?> ReadPortAsync(INode node, string[] chain, CancellationToken cancellation)
    {
        int? port = null;
        var text = await NodeFiles.ReadTextAsync(node, chain[^1], cancellation).ConfigureAwait(false);
        foreach (var line in (text ?? "").Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith(Include, StringComparison.Ordinal)
                && line[Include.Length..].Trim() is ['/', ..] file && !chain.Contains(file))
            {
                port = await ReadPortAsync(node, [.. chain, file], cancellation).ConfigureAwait(false) ?? port;
            }
            else if (line.Split('=', StringSplitOptions.TrimEntries) is ["listen_port", var value]
                && int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            {
                port = number;
            }
        }

        return port;
    }
}
