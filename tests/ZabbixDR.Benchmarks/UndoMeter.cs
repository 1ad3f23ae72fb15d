using System.Diagnostics;
using System.Globalization;
using ZabbixDR.Lab;
using ZabbixDR.Lab.Tests;

namespace ZabbixDR.Benchmarks;

/// <summary>Makes mistakes through Zabbix's API on a lab that is up, and measures their undo from outside.</summary>
internal sealed class UndoMeter(TwoSiteLab lab, string leader, string state)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    public FrontendApi Api { get; } = new(lab);

    /// <summary>Runs a benchmark, and resets the lab afterwards.</summary>
    public static async Task<bool> RunAsync(Func<UndoMeter, Task<bool>> benchmark)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        var state = Directory.CreateTempSubdirectory("zabbixdr-benchmark-").FullName;
        try
        {
            var meter = new UndoMeter(lab, await lab.LeaderAsync(), state);
            await meter.Api.StartAsync();
            return await benchmark(meter);
        }
        finally
        {
            Directory.Delete(state, recursive: true);
            await lab.ResetAsync();
        }
    }

    /// <summary>Backs up, makes the calls, and saves the transactions of each mistake for its undo.</summary>
    /// <param name="calls">The calls. Each is one transaction.</param>
    /// <param name="mistakes">For each mistake, a word that only the names of its objects contain.</param>
    public async Task MakeAsync(IReadOnlyList<(string, string)> calls, IEnumerable<string> mistakes)
    {
        await BackUpAsync();
        var since = DateTimeOffset.UtcNow;
        foreach (var batch in calls.Chunk(30))
        {
            await Api.AskAsync(batch);
        }

        var exports = mistakes.Select(word =>
            $"$found | Where-Object {{ $_.Audit.Name -like '*{word}*' }} | Export-Clixml '{FileOf(word)}' -Depth 5");
        var search = $"$found = Find-PgRecoveryTarget '{since:O}' -User Admin -All -ArchiveWal";
        await ModuleCandidate.Of(lab, state, string.Join("; ", exports.Prepend(search))).RunAsync();
    }

    /// <summary>Undoes a mistake. The query must give the right answer afterwards, and not before.</summary>
    public async Task<UndoCost> UndoAsync(string mistake, string query, string right, string? module = null)
    {
        var before = await SqlAsync(query);
        await using var calls = await PgBackRestCalls.StartAsync(lab);
        var parents = DataParents();
        var usual = parents.SelectMany(Directory.GetDirectories).ToList();
        var command = $"Import-Clixml '{FileOf(mistake)}' | Undo-ZabbixChange";
        var run = ModuleCandidate.Of(lab, state, command, module).RunAsync();
        var peak = 0L;
        while (!await run.EndsWithinAsync(TimeSpan.FromMilliseconds(500)))
        {
            peak = Math.Max(peak, await SizeAsync([.. parents.SelectMany(Directory.GetDirectories).Except(usual)]));
        }

        var restores = (await calls.ReadAsync()).Count(call => call.Split(' ').Contains("restore"));
        var cost = new UndoCost((await run).Elapsed.TotalSeconds, peak / 1024.0, restores);
        Console.WriteLine($"{mistake}: {cost.Seconds:0.0} s, {cost.Mebibytes:0} MiB, restores: {restores}");
        if (before == right || await SqlAsync(query) != right)
        {
            throw new InvalidOperationException($"{mistake} was not made, or not undone: {query}");
        }

        return peak > 0 && restores > 0 ? cost : throw new InvalidOperationException("the copy was not seen");
    }

    public async Task<string> SqlAsync(string script) => (await lab.ExecCheckedAsync(
        leader,
        [.. lab.Psql, "-q", "-d", "zabbix"],
        s_limit,
        $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; {script}")).Output.Trim();

    public async Task BackUpAsync()
    {
        // A backup waits only a minute for its WAL.
        await SettleAsync();
        await ModuleCandidate.Of(lab, state, "Invoke-PgBackRestBackup Full").RunAsync();
    }

    /// <summary>Waits until the archiver and the standby have all WAL.</summary>
    public async Task SettleAsync()
    {
        var segment = await SqlAsync("SELECT pg_walfile_name(pg_switch_wal())");
        var isArchived = $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver";
        await Wait.UntilAsync(
            "the archiver", s_limit, async _ => await SqlAsync(isArchived) == "t" ? null : segment, default);
        await lab.WaitHealthyAsync(s_limit);
    }

    /// <summary>The time of an undo from the moment at which its copy is recovered, and begins to print rows.</summary>
    public async Task<TimeSpan> AfterCopyAsync(string command)
    {
        var parents = DataParents();
        var run = RunAsync(command);
        while (!parents.SelectMany(Directory.GetDirectories).Any(HasRows))
        {
            if (await run.EndsWithinAsync(TimeSpan.FromMilliseconds(50)))
            {
                await run;
                throw new InvalidOperationException("the copy was not seen");
            }
        }

        var clock = Stopwatch.StartNew();
        await run;
        return clock.Elapsed;

        static bool HasRows(string folder) => Directory.EnumerateFiles(folder, "rows.*").Any();
    }

    public async Task<TimeSpan> RunAsync(string command) =>
        (await ModuleCandidate.Of(lab, state, command).RunAsync()).Elapsed;

    // In KiB, without the holes of sparse files. Files vanish while du reads.
    private static async Task<long> SizeAsync(string[] folders)
    {
        var du = new Candidate("du", ["sh", "-c", "du -skc \"$@\" | tail -n 1 | cut -f 1", "sh", .. folders]);
        return folders.Length == 0 ? 0 : long.Parse((await du.RunAsync()).Output, CultureInfo.InvariantCulture);
    }

    private List<string> DataParents() =>
    [
        .. lab.Plan.WithRole(LabPlan.PostgresRole)
            .Select(host => lab.HostFile(host.Name, Path.GetDirectoryName(lab.HostPaths.PostgresData)!)),
    ];

    private string FileOf(string mistake) => Path.Combine(state, $"{mistake}.xml");
}

/// <summary>The time of an undo, the peak disk space of its copies, and the number of pgBackRest's restores.</summary>
internal sealed record UndoCost(double Seconds, double Mebibytes, int Restores)
{
    public static void Print(string name, IReadOnlyList<UndoCost> runs)
    {
        Duel.Row($"{name}, s", runs.Select(run => run.Seconds));
        Duel.Row($"{name}, MiB", runs.Select(run => run.Mebibytes));
        Duel.Row($"{name}, restores", runs.Select(run => (double)run.Restores));
    }
}
