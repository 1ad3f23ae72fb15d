using System.Text.Json;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>pgBackRest's repository: the archive's files, and the backups that runs have taken.</summary>
/// <remarks>The form of info is that of PgBackRest/Recorded, with the fields that the engine requires.</remarks>
internal sealed class SimulatedRepository(SimulatedDeployment world)
{
    public const string Archive = "archive/zabbix-cluster/17-1";

    private readonly List<(string Label, int Timeline, string Run)> _backups = [];

    /// <summary>The paths of the archive's files, below <see cref="Archive"/>.</summary>
    public SortedSet<string> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>The timeline of the newest backup, from which Patroni builds a replica.</summary>
    public int NewestTimeline => _backups is [.., var newest] ? newest.Timeline : 1;

    /// <summary>The exit code and the message with which each backup fails; null if backups work.</summary>
    public (int Code, string Text)? BackupError { get; set; }

    public bool HasBackup => _backups.Count > 0;

    private bool IsRecovering => world.Nodes.Any(node => node.Works.Values.Any(work => work.Serves is not null));

    public static string Segment(int timeline, int number) =>
        $"{timeline:X8}00000000/{timeline:X8}00000000{number:X8}-{new string('a', 40)}.gz";

    public CommandResult Read(string[] arguments) => arguments switch
    {
        [.., "repo-ls", "backup"] => SimulatedLooks.Ok(),
        // The acceptance test needs a segment. Other readers would compare it with a server, which is not simulated.
        [.., "repo-ls", "archive/zabbix-cluster"] when IsRecovering =>
            SimulatedLooks.Ok($$$"""{"17-1/{{{Segment(1, 0)}}}":{"type":"file","size":1,"time":1}}"""),
        // Before an undo, the engine looks for newer timelines. No run that can be undone has archived one.
        [.., "repo-ls", "backup/zabbix-cluster" or "archive/zabbix-cluster"] => SimulatedLooks.Ok("{}"),
        [.., "repo-get", var file] when file.EndsWith(".history", StringComparison.Ordinal) => SimulatedLooks.Ok(),
        [.., "info"] => SimulatedLooks.Ok(Info()),
        [.., var filter, "repo-ls", Archive] => SimulatedLooks.Ok(string.Concat(
            Named(filter["--filter=^".Length..]).Select(file => file.Split('/')[0] + "\n").Distinct())),
        [.., "repo-ls", var folder] => SimulatedLooks.Ok(JsonSerializer.Serialize(
            Named(folder[(Archive.Length + 1)..])
                .ToDictionary(file => file.Split('/')[1], _ => new { type = "file", size = 1, time = 1 }))),
        _ => throw new UnknownToSimulationException($"pgbackrest {ShellQuoting.Quote(arguments)}"),
    };

    /// <summary>repo-rm, file by file.</summary>
    public CommandResult Remove(string path)
    {
        foreach (var file in Named(path[(Archive.Length + 1)..]))
        {
            world.Life.Point();
            Files.Remove(file);
            var digits = file[..8];
            if (!world.Nodes.Any(node => node.Files.All.Any(copy => copy.Key.EndsWith(file, StringComparison.Ordinal)
                && copy.Key.Contains(".foreign-", StringComparison.Ordinal))))
            {
                world.Violate($"{file} was removed from the archive without a copy");
            }

            if (file.EndsWith(".history", StringComparison.Ordinal) && Named(digits).Count > 0)
            {
                world.Violate($"{file} was removed before its WAL, which readiness then cannot report");
            }
        }

        return SimulatedLooks.Ok();
    }

    /// <summary>What copy-timeline.sh does as a transient unit, phase by phase.</summary>
    public IReadOnlyList<Action> CopyPhases(SimulatedNode node, string folder, string digits, string to) =>
    [
        .. Named(digits).Select(Action (file) => () => node.Files.Write($"{to}/{file}", "")),
        () => node.Files.Write($"{to}/{digits}.complete", ""),
        () => node.Files.Write($"{folder}/result", "result exited 0 2\n"),
    ];

    /// <summary>What pgbackrest backup does as a transient unit, phase by phase.</summary>
    public IReadOnlyList<Action> BackupPhases(SimulatedNode node, string folder, string[] arguments)
    {
        if (!world.Patroni.Primaries.Contains(node.Name))
        {
            world.Violate($"a backup was started on {node.Name}, which is no primary");
        }

        if (BackupError is var (code, text))
        {
            return
            [
                () => node.Files.Write(
                    $"{folder}/output", $"2026-12-01 00:00:00.000 P00  ERROR: [{code:000}]: {text}\n"),
                () => node.Files.Write($"{folder}/result", $"result exited {code} 2\n"),
            ];
        }

        var label = $"20261201-00000{_backups.Count}F";
        var run = arguments.Single(one => one.StartsWith("--annotation=", StringComparison.Ordinal)).Split('=')[^1];
        var timeline = SimulatedPostgres.In(node)!.Timeline;
        return
        [
            () => Files.Add(Segment(timeline, 3)),
            () => _backups.Add((label, timeline, run)),
            () => node.Files.Write(
                $"{folder}/output", $"2026-12-01 00:00:00.000 P00   INFO: new backup label = {label}\n"),
            () => node.Files.Write($"{folder}/result", "result exited 0 2\n"),
        ];
    }

    private List<string> Named(string start) =>
        [.. Files.Where(file => file.StartsWith(start, StringComparison.Ordinal))];

    private string Info() =>
        $$$"""
        [{"name":"zabbix-cluster","status":{"code":0,"message":"ok"},
        "repo":[{"key":1,"status":{"code":0,"message":"ok"}}],
        "db":[{"id":1,"repo-key":1,"system-id":7,"version":"17"}],
        "backup":[{{{string.Join(',', _backups.Select(Describe))}}}]}]
        """;

    private static string Describe((string Label, int Timeline, string Run) set) =>
        $$$"""
        {"label":"{{{set.Label}}}","type":"full","annotation":{"{{{BackupRequest.RunAnnotation}}}":"{{{set.Run}}}"},
        "archive":{"start":"{{{set.Timeline:X8}}}0000000000000003","stop":"{{{set.Timeline:X8}}}0000000000000003"},
        "backrest":{"version":"2.55.1"},"database":{"id":1,"repo-key":1},"timestamp":{"start":1,"stop":2},
        "info":{"size":1,"delta":1,"repository":{"size":1,"delta":1}} }
        """;
}
