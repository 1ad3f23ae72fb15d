using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The start of a Zabbix server on a drill's copy.</summary>
/// <param name="Program">The server's program on the drill's node.</param>
/// <param name="Production">How the production server starts; null if the topology has none.</param>
/// <param name="Postgres">The topology's settings.</param>
internal sealed partial record ZabbixTrial(string Program, ZabbixStartup? Production, PostgresSettings Postgres)
{
    private const string Name = "zabbix_server";
    private const long ForProcesses = 512 << 20;

    private static readonly string s_isolate = NodeScript.Read("isolate-zabbix.sh") + "\n";
    private static readonly string s_try = s_isolate + NodeScript.Read("try-zabbix.sh");
    private static readonly string s_silence = EmbeddedText.ReadAsLine("silence-zabbix.sql");

    // The server ends if one of these caches is too small. The others only slow it down, and keep their defaults.
    private static readonly string[] s_caches = ["CacheSize", "HistoryIndexCacheSize", "TrendCacheSize"];

    // One stray DBHost or Include would upgrade production, so nothing else is taken from its configuration.
    private static readonly string[] s_taken = [.. s_caches, "DBSchema", "AllowUnsupportedDBVersions"];

    /// <summary>The shell functions that <see cref="Call"/> needs.</summary>
    public static string Functions { get; } = s_isolate + NodeScript.Read("start-zabbix.sh") + "\n";

    /// <summary>The version that the program prints; null until it was tried on a node.</summary>
    public string? Version { get; init; }

    /// <summary>The most that the server may use. It holds its configuration twice while it loads it.</summary>
    public long Memory => ForProcesses + s_caches.Append("CacheSize").Sum(name => BytesOf(Production?[name]));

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

    /// <summary>Runs the program with -V in the isolation. Returns the trial, or why the node cannot run it.</summary>
    public async Task<(ZabbixTrial? Trial, PlaceProblem? Problem)> TryAsync(INode node, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", s_try, "sh", Program, $"{Memory}", Postgres.SocketDirectory)
        {
            User = "root",
            Title = $"a script that tries {Program} in an isolated unit",
        };
        return Evaluate((await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines);
    }

    /// <summary>Evaluates the output of try-zabbix.sh.</summary>
    public (ZabbixTrial? Trial, PlaceProblem? Problem) Evaluate(IReadOnlyList<string> lines)
    {
        const string OtherNode = "Or run the drill on another node, such as a spare host with the role scratch.";
        var said = string.Join(' ', lines.Skip(2).Where(line => line != "isolated")).Trim();
        return lines switch
        {
            ["found", var path, "isolated", var first, ..] when Release().Match(first) is { Success: true } release =>
                (this with { Program = path, Version = release.Groups[1].Value }, null),
            ["found", _, "isolated", ..] => (null, new(
                $"{Program} does not run there as a Zabbix server ({said})",
                "Name a zabbix_server for PostgreSQL that any account may run, and install the libraries that it "
                + $"needs. {OtherNode}")),
            ["missing", ..] => (null, new(
                $"it has no program {Program}",
                "For -ZabbixProgram, unpack the server's package on the drill's node, with dpkg -x or rpm2cpio. For "
                + "-StartZabbix or the schedule, mask the unit zabbix-server there, and install the version that "
                + "production has. Do not install a newer version on a node that runs Zabbix.")),
            ["memory", var available, ..] => (null, new(
                $"it has {ByteSize.ToText(long.Parse(available, CultureInfo.InvariantCulture))} of memory available, "
                + $"and a second Zabbix server needs {ByteSize.ToText(Memory)}",
                $"Free some memory there. {OtherNode}")),
            _ => (null, new(
                $"it cannot isolate a Zabbix server ({said})",
                "Run the drill on a host or a virtual machine whose systemd can give a unit a private network.")),
        };
    }

    /// <summary>The call of start_zabbix, quoted for a shell.</summary>
    public string Call(CopyUnit unit, StandaloneServer server)
    {
        string[] settings =
        [
            "DBHost=/drill", $"DBPort={Postgres.Port}", $"DBName={Postgres.Database}", "LogType=console",
            "PidFile=/tmp/pid", "SocketDir=/tmp", "HousekeepingFrequency=0", "ExternalScripts=/tmp/none",
            "AlertScriptsPath=/tmp/none",
            .. s_taken.Where(name => Production?[name] is not null).Select(name => $"{name}={Production![name]}"),
        ];
        return ShellQuoting.Quote(
        [
            "start_zabbix", new UnitName(unit.Id, "zabbix").Service, unit.Name.Service, Program, $"{Memory}",
            Postgres.SocketDirectory, $"{server.Folder}/.s.PGSQL.{Postgres.Port}", new Psql(server.Reached).ToString(),
            ShellQuoting.Quote(new Psql(server.Reached).ByHandForRows),
            Production is { UsesVault: false } ? Production.DatabaseUser : "",
            Production?["DBSchema"] is { } schema ? $"SET search_path = {SqlText.Identifier(schema)};" : "",
            s_silence, string.Join('\n', settings),
        ]);
    }

    private static long BytesOf(string? size) => Size().Match(size ?? "") is { Success: true } found
        ? long.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture)
            << (found.Groups[2].Value is [var unit] ? 10 * ("KMG".IndexOf(unit, StringComparison.Ordinal) + 1) : 0)
        : 0;

    [GeneratedRegex("^([0-9]{1,12})([KMG]?)$")]
    private static partial Regex Size();

    [GeneratedRegex(@"^/.*/zabbix_server[^/.]*$")]
    private static partial Regex InstalledProgram();

    [GeneratedRegex(@"^zabbix_server \(Zabbix\) (\S+)")]
    private static partial Regex Release();
}
