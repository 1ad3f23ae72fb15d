using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What a data directory of PostgreSQL holds, wherever it was moved to.</summary>
/// <param name="name">What it is called in what the tests say.</param>
internal sealed class PostgresData(string name)
{
    public string Name => name;

    public int Timeline { get; set; } = 1;

    /// <summary>The rows of the outside writer. A backup has none of them.</summary>
    public HashSet<int> Rows { get; set; } = [];

    /// <summary>
    /// It is a set that was restored, and is not recovered yet: who starts it replays, to the target or to
    /// the end of the archive.
    /// </summary>
    public bool IsRestored { get; set; }

    /// <summary>It is at the target, or follows what is.</summary>
    public bool IsRecovered { get; set; }

    /// <summary>The package of a new host made it: it is another database.</summary>
    public bool IsOfPackage { get; init; }

    /// <summary>Its server was stopped in order.</summary>
    public bool IsAtRest { get; set; }

    public bool IsStandby { get; set; }

    public string Describe() =>
        $"{Name}, timeline {Timeline.ToString(CultureInfo.InvariantCulture)}"
            + (IsRestored ? ", restored" : "")
            + (IsRecovered ? ", recovered" : "");
}

/// <summary>PostgreSQL's data directories, and the servers that a run starts itself.</summary>
/// <remarks>
/// Observed on the lab: under Patroni a restored set replays to the end of the archive (PointInTimeExtendedTests, the
/// usual manual recipe); a server that has recovered begins a timeline, and so does Patroni's that takes the lead;
/// a standby is rewound (PointInTimeTests).
/// </remarks>
internal sealed class SimulatedPostgres(Action<string> violate)
{
    public const string User = "postgres";
    public const string Directory = "/var/lib/postgresql/17/main";
    public const string Bin = "/usr/lib/postgresql/17/bin";
    public const string Segment = "000000010000000000000003";
    private const string ControlFile = "global/pg_control";
    private const string Begin = "2026-11-30 12:00:00.000 UTC [1] LOG:  ";
    private bool _hasLed;

    /// <summary>Puts data into a node's data directory.</summary>
    public static void Fill(SimulatedNode node, PostgresData data)
    {
        node.Files.MakeDirectory(Directory, User, cluster: data);
        node.Files.Write($"{Directory}/{ControlFile}", "");
    }

    /// <summary>What lies in a node's data directory; null for nothing.</summary>
    public static PostgresData? In(SimulatedNode node) => node.Files.Find(Directory)?.Cluster;

    /// <summary>The server that a run has started on a data directory; null for none.</summary>
    public static SimulatedWork? OwnServer(SimulatedNode node, string data) =>
        node.Works.Values.FirstOrDefault(work => work.Serves == data);

    /// <summary>Whether psql is to reach the server of a run.</summary>
    public static bool IsOwn(string[] arguments) =>
        arguments[Array.IndexOf(arguments, "-h") + 1].StartsWith("/var/lib/zabbixdr/server-", StringComparison.Ordinal);

    /// <summary>What RestoreBackupSet's script does as a transient unit, phase by phase.</summary>
    public IReadOnlyList<Action> RestorePhases(SimulatedNode node, string folder, string data, string mark) =>
    [
        () => Restore(node, data),
        () => node.Files.Write(mark, ""),
        () => node.Files.Write($"{folder}/result", "result exited 0 2\n"),
    ];

    /// <summary>What a run's own server does once it is started; then it serves.</summary>
    public IReadOnlyList<Action> ServePhases(SimulatedNode node, string folder, string[] arguments)
    {
        var data = arguments[1];
        if (node.Deployment.Patroni.Serves(node, data))
        {
            violate($"a second server was started on {data} of {node.Name}");
        }

        var served = node.Files.Find(data)?.Cluster;
        if (served is null or { IsRestored: false, IsRecovered: false })
        {
            violate($"the run's own server was started on {node.Name} on {served?.Name ?? "nothing"}");
        }

        if (served is { IsRestored: true } && !arguments.Contains("recovery_target_action=pause"))
        {
            return [() => Log(node, folder, "starting archive recovery"), () => EndRecovery(node, served, folder)];
        }

        return served is { IsRestored: true }
            ?
            [
                () => Pause(node, folder),
                () => Log(node, folder, "database system is ready to accept read-only connections"),
            ]
            : [() => Log(node, folder, "database system is ready to accept connections")];
    }

    /// <summary>What psql prints for the statements that steps send to a run's own server.</summary>
    public static CommandResult Ask(SimulatedNode node, string[] arguments)
    {
        var server = node.Works.Values.FirstOrDefault(work => work.Serves is not null);
        if (server is null || server.Done < server.Phases.Count)
        {
            return new CommandResult(2, "", "psql: error: connection to server failed\n");
        }

        var data = node.Files.Find(server.Serves!)!.Cluster!;
        if (data.IsRestored && arguments[^1] == "SELECT pg_wal_replay_resume() WHERE pg_is_in_recovery()")
        {
            EndRecovery(node, data, server.Folder);
        }

        // Nobody owns tables of Zabbix's: the step asks nothing more then.
        return SimulatedLooks.Ok("");
    }

    /// <summary>What check-data.sh prints for intact data.</summary>
    public static CommandResult CheckData(SimulatedNode node) => SimulatedLooks.Ok(
        Ask(node, [""]) is { ExitCode: not 0 } refused
            ? $"failed checksums {refused.Error}"
            : "checksums on\ndamage []\ncontent 7000000|1|1|0\n");

    /// <summary>What a run's own server answers about its state.</summary>
    public static CommandResult State(SimulatedNode node, string data)
    {
        if (OwnServer(node, data) is not { } server || server.Done < server.Phases.Count)
        {
            return new CommandResult(1, "", "");
        }

        var served = node.Files.Find(data)!.Cluster!;
        return SimulatedLooks.Ok(served.IsRestored ? "t||\n" : $"|{served.Timeline:X8}|\n");
    }

    /// <summary>pg_ctl stop: fails where there is no server.</summary>
    public static CommandResult Stop(SimulatedNode node, string data)
    {
        if (OwnServer(node, data) is not { } server)
        {
            return new CommandResult(1, "", "pg_ctl: PID file does not exist\nIs server running?\n");
        }

        node.Works.Remove(node.Works.Single(work => work.Value == server).Key);
        node.Files.Write($"{server.Folder}/result", "result exited 0 2\n");
        if (node.Files.Find(data)?.Cluster is { } served)
        {
            served.IsAtRest = !served.IsRestored;
        }

        return SimulatedLooks.Ok();
    }

    /// <summary>pg_controldata.</summary>
    public static CommandResult Control(SimulatedNode node, string data)
    {
        if (node.Files.Find(data)?.Cluster is not { } cluster)
        {
            return new CommandResult(1, "", "pg_controldata: error: could not open file\n");
        }

        var state = cluster.IsStandby ? "shut down in recovery" : "in production";
        return SimulatedLooks.Ok(
            $"""
            Database cluster state:               {(cluster.IsAtRest ? "shut down" : state)}
            Latest checkpoint location:           0/{cluster.Rows.Count + 1:X}
            Latest checkpoint's TimeLineID:       {cluster.Timeline}
            Minimum recovery ending location:     0/0
            Min recovery ending loc's timeline:   0
            Bytes per WAL segment:                16777216

            """);
    }

    /// <summary>wal-end.sh. Each row is one commit. A later timeline begins after the rows that it has.</summary>
    public static CommandResult WalEnd(SimulatedNode node, string data)
    {
        var cluster = node.Files.Find(data)!.Cluster!;
        var last = new PgLsn(0x3000028 + (cluster.Rows.Count * 40));
        var history = Enumerable.Range(1, cluster.Timeline - 1).Select(timeline => $"history {timeline}\t{last}");
        string[] lines = cluster.IsRestored
            ? ["label"]
            : [$"timeline {cluster.Timeline}", .. history, .. SampleWal.Records(new(last.Position - 40), last)];
        return SimulatedLooks.Ok(string.Join('\n', lines));
    }

    /// <summary>Patroni starts the server of its data directory. In an empty one, it builds a replica.</summary>
    public void StartUnderPatroni(SimulatedNode node, SimulatedNode? primary)
    {
        switch (In(node))
        {
            case null when primary is not null && node.Files.Has(Directory):
                BuildReplica(node, In(primary)!);
                break;
            case { IsOfPackage: true }:
                violate($"Patroni was started on {node.Name} on the data of its package");
                break;
            case null:
                violate($"Patroni was started on {node.Name} without data");
                break;
            case { IsRestored: true }:
                violate($"Patroni replays what is to be undone on {node.Name}");
                break;
            case var data:
                data.IsAtRest = false;
                break;
        }

        if (OwnServer(node, Directory) is not null)
        {
            violate($"Patroni was started on {node.Name} beside the run's own server");
        }
    }

    /// <summary>Neither an empty directory nor the data from before an archived recovery starts by itself.</summary>
    public bool WaitsForPrimary(SimulatedNode node) =>
        node.Deployment.HasSecondFault && (In(node) is null || (_hasLed && In(node) is { IsRecovered: false }));

    /// <summary>A server takes the lead.</summary>
    public void Promote(SimulatedNode node)
    {
        var data = In(node);
        data?.IsStandby = false;
        if (_hasLed && data is not { IsRecovered: true })
        {
            violate($"{node.Name} leads with the data that was left");
        }

        if (data is { IsRecovered: true })
        {
            _hasLed = true;
            data.Timeline++;
        }
    }

    /// <summary>A standby follows another way than the one that it had.</summary>
    public static void Rewind(SimulatedNode node, SimulatedNode primary)
    {
        if (In(node) is { } data && In(primary) is { } leading)
        {
            (data.Timeline, data.IsRecovered) = (leading.Timeline, leading.IsRecovered);
            (data.Rows, data.IsStandby, leading.IsStandby) = ([.. leading.Rows], true, false);
        }
    }

    private void BuildReplica(SimulatedNode node, PostgresData primary)
    {
        var timeline = node.Deployment.Repository.NewestTimeline;
        if (timeline != primary.Timeline && !node.Deployment.HasSecondFault)
        {
            violate($"{node.Name} was built from a backup of timeline {timeline}");
        }

        Fill(node, new PostgresData($"replica on {node.Name}"));
    }

    private void Restore(SimulatedNode node, string data)
    {
        if (node.Files.Find(data)?.Cluster is { IsRestored: false } other && !node.Deployment.MayOverwrite)
        {
            violate($"the set was restored on {node.Name} over the data {other.Name}");
        }

        node.Files.Remove($"{data}/{SimulatedSingleServer.Settings}");
        node.Files.Remove($"{data}/{SimulatedSingleServer.LastWal}");
        node.Files.MakeDirectory(data, User, cluster: new PostgresData("the set") { IsRestored = true });
        node.Files.Write($"{data}/{ControlFile}", "");
    }

    private static void Pause(SimulatedNode node, string folder)
    {
        Log(node, folder, "starting point-in-time recovery to 1970-01-01 00:00:00+00");
        Log(node, folder, "recovery stopping before commit of transaction 7, time 1970-01-01 00:00:01+00");
        Log(node, folder, "pausing at the end of recovery");
    }

    private static void EndRecovery(SimulatedNode node, PostgresData data, string folder)
    {
        Log(node, folder, "selected new timeline ID: 2");
        Log(node, folder, "archive recovery complete");
        Log(node, folder, "database system is ready to accept connections");
        (data.IsRestored, data.IsRecovered, data.Timeline) = (false, true, 2);
    }

    private static void Log(SimulatedNode node, string folder, string text) =>
        node.Files.Write($"{folder}/output", $"{node.Files.Text($"{folder}/output")}{Begin}{text}\n");
}
