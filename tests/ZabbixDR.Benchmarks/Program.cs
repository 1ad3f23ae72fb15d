using System.Globalization;
using System.Management.Automation;
using System.Reflection;
using ZabbixDR.Benchmarks;
using ZabbixDR.Lab;

// The engine that is measured is the one that ships: it is found as where the module is imported.
var loader = Assembly.LoadFrom(Path.Combine(Path.GetDirectoryName(Repository.StagedModule)!, "ZabbixDR.Loader.dll"));
((IModuleAssemblyInitializer)Activator.CreateInstance(
    loader.GetType("ZabbixDR.Loader.ModuleInitializer", throwOnError: true)!)!).OnImport();

// A candidate is a whole process: this program, started again by itself.
switch (args)
{
    case [SnapshotBenchmark.Child, var topology, var folder]:
        return await SnapshotBenchmark.SaveAsync(topology, folder);
    case [NodeBenchmark.Child, var topology, var what]:
        return await NodeBenchmark.ReachAsync(topology, what);
    case [NodeBenchmark.Running, var topology, var rounds, var commands]:
        return await NodeBenchmark.ReachRunningAsync(
            topology, int.Parse(rounds, CultureInfo.InvariantCulture), commands);
    case [InfoBenchmark.Child, var file]:
        return InfoBenchmark.Read(file);
    case [ImportBenchmark.Child, .. var manifest]:
        return ImportBenchmark.Import(manifest is [var path] ? path : null);
}

if (args is ["--help"] or ["-h"])
{
    Console.WriteLine("""
        Measures the figures of docs/reference/benchmarks.md. Run as root. import and edit need no lab.
        snapshot, snapshot-status and info need the lab's root tree (ZabbixDR.Lab up, once). readiness, report,
        first-command, configuration, recovery, distance, history, undo, undo-hosts, undo-values, search, wal-search,
        failover, site, cluster and ssh need a lab that is up: default, or the one that ZABBIXDR_LAB names. history,
        failover, site, cluster, the searches and those of undo reset it. undo-values needs the generation reference.
        readiness-single also needs a lab with the name and the generation single. host-files is the first part
        of configuration, and runs on a lab of any generation. replay, replay-s3 and replay-growth need the generation
        single, and reset the lab. size needs the labs tenth and full, filled by up --large, and runs only if named.

          --only A[,B]     those only; all by default
          --rounds N       how many pairs of runs; 5 by default, and one before that is thrown away
          --gib N          recovery: how much the database is made to grow first; not at all by default
          --rows N         history and undo-values: how many values come back; 10000000 by default
          --history N      undo: how many MB of history the database gets; 5000 by default
          --module PATH    undo and host-files: the ZabbixDR.psd1 of another build to compare with
          --checkout PATH  edit: another checkout to compare with, after dotnet restore
          --wal N          the searches and replays: how many MB of WAL they read; 2000 by default. The searches
                           also read a tenth of it, and replay-growth half of it and five times as much
          --steps A[,B]    size: only the rows whose names contain one of these texts
          --xfs            recovery: the data is moved to XFS first, which has reflinks
        """);
    return 0;
}

var only = Option("--only")?.Split(',');
var pairs = int.Parse(Option("--rounds") ?? "5", CultureInfo.InvariantCulture);
var gibibytes = int.Parse(Option("--gib") ?? "0", CultureInfo.InvariantCulture);
var rows = int.Parse(Option("--rows") ?? "10000000", CultureInfo.InvariantCulture);
var wal = int.Parse(Option("--wal") ?? "2000", CultureInfo.InvariantCulture);
var history = int.Parse(Option("--history") ?? "5000", CultureInfo.InvariantCulture);
var onXfs = args.Contains("--xfs");
var good = true;
foreach (var (name, run) in new (string, Func<int, Task<bool>>)[]
{
    ("snapshot", SnapshotBenchmark.RunAsync),
    ("snapshot-status", StatusBenchmark.RunAsync),
    ("readiness", ReadinessBenchmark.RunAsync),
    ("readiness-single", ReadinessBenchmark.SingleServerAsync),
    ("report", ReadinessBenchmark.ReportAsync),
    ("first-command", ReadinessBenchmark.FirstCommandAsync),
    ("configuration", ConfigurationBenchmark.RunAsync),
    ("host-files", rounds => ConfigurationBenchmark.HostFilesAsync(rounds, Option("--module"))),
    ("import", ImportBenchmark.RunAsync),
    ("recovery", rounds => RecoveryBenchmark.RunAsync(rounds, lab => new DataDeleted(lab, gibibytes, onXfs))),
    ("replay", rounds => ReplayBenchmark.LocalAsync(rounds, wal)),
    ("replay-s3", rounds => ReplayBenchmark.DistantAsync(rounds, wal)),
    ("replay-growth", rounds => ReplayBenchmark.GrowthAsync(rounds, wal)),
    ("distance", DistanceBenchmark.RunAsync),
    ("history", rounds => HistoryBenchmark.RunAsync(rounds, rows)),
    ("undo", rounds => UndoBenchmark.RunAsync(rounds, history, Option("--module"))),
    ("undo-hosts", UndoHostsBenchmark.RunAsync),
    ("undo-values", rounds => UndoValuesBenchmark.RunAsync(rounds, rows)),
    ("search", rounds => SearchBenchmark.RunAsync(rounds, wal)),
    ("wal-search", rounds => WalSearchBenchmark.RunAsync(rounds, wal)),
    ("failover", rounds => RecoveryBenchmark.RunAsync(rounds, lab => new QuorumLost(lab))),
    ("site", rounds => RecoveryBenchmark.RunAsync(rounds, lab => new SiteReplaced(lab))),
    ("cluster", rounds => RecoveryBenchmark.RunAsync(rounds, lab => new EverythingLost(lab))),
    ("size", _ => SizeBenchmark.RunAsync(Option("--steps")?.Split(','))),
    ("info", InfoBenchmark.RunAsync),
    ("ssh", NodeBenchmark.RunAsync),
    ("edit", rounds => ContributorBenchmark.EditAsync(rounds, Option("--checkout"))),
})
{
    if (only?.Contains(name, StringComparer.OrdinalIgnoreCase) ?? name != "size")
    {
        try
        {
            good &= await run(pairs);
        }
        catch (Exception error) when (error is InvalidOperationException or LabException)
        {
            Console.Error.WriteLine($"{name} could not be measured: {error.Message}");
            return 2;
        }
    }
}

return good ? 0 : 1;

string? Option(string name)
{
    var at = Array.IndexOf(args, name);
    return at >= 0 && at + 1 < args.Length ? args[at + 1] : null;
}
