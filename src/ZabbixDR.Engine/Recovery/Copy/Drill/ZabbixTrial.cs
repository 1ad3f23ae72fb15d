using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The Zabbix server that a drill starts on its copy.</summary>
/// <param name="Program">The server's program on the drill's node.</param>
/// <param name="Production">How the production server starts; null if the topology has none.</param>
/// <param name="Postgres">The topology's settings.</param>
internal sealed partial record ZabbixTrial(string Program, ZabbixStartup? Production, PostgresSettings Postgres)
{
    private const string Name = "zabbix_server";
    private const long ForProcesses = 512 << 20;

    /// <summary>The server ends if one of these is too small. Other caches only slow it down.</summary>
    public static IReadOnlyList<string> Caches { get; } = ["CacheSize", "HistoryIndexCacheSize", "TrendCacheSize"];

    /// <summary>The version that the program prints; null until it was tried on a node.</summary>
    public string? Version { get; init; }

    /// <summary>The most that the server may use. It holds its configuration twice while it loads it.</summary>
    public long Memory => ForProcesses + Caches.Append("CacheSize").Sum(name => BytesOf(Production?[name]));

    /// <summary>Reads the configuration of the first Zabbix server that answers.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>, if none does.</exception>
    public static async Task<ZabbixTrial> ReadAsync(
        DeploymentSession deployment, string? program, CancellationToken cancellation)
    {
        (ZabbixStartup? Found, DrException? Failure) read = default;
        foreach (var node in deployment.Nodes.With(NodeRole.ZabbixServer).TakeWhile(_ => read.Found is null))
        {
            var settings = deployment.SettingsOf(node, cancellation);
            read = await DrException.TryAsync(
                async () => (await settings.FindZabbixAsync().ConfigureAwait(false))?.Startup).ConfigureAwait(false);
        }

        var installed = read.Found?.Unit.Command
            .FirstOrDefault(word => InstalledProgram().IsMatch(word));
        return read.Failure is { } failure
            ? throw failure.With("The drill needs the configuration of a Zabbix server to start one.")
            : new(program ?? installed ?? Name, read.Found, deployment.Topology.Postgres!);
    }

    private static long BytesOf(string? size) => Size().Match(size ?? "") is { Success: true } found
        ? long.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture)
            << (found.Groups[2].Value is [var unit] ? 10 * ("KMG".IndexOf(unit, StringComparison.Ordinal) + 1) : 0)
        : 0;

    [GeneratedRegex("^([0-9]{1,12})([KMG]?)$")]
    private static partial Regex Size();

    [GeneratedRegex(@"^/.*/zabbix_server[^/.]*$")]
    private static partial Regex InstalledProgram();
}
