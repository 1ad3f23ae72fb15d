using System.Globalization;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// Restore-ZabbixHistory against a plain COPY of the same rows from a file into the same table, with a tenth of the
/// rows and with all. On a lab that is up, which is reset afterwards.
/// </summary>
internal sealed class HistoryBenchmark(TwoSiteLab lab, string leader, string state)
{
    private const double LeastSpeed = 0.5;
    private const double MostGrowth = 1.25;
    private const int Hours = 10;
    private const int ValuesOfItem = 1000;
    private const int FirstId = 9_000_000;
    private const string File = "/var/tmp/history.copy";
    private const string Running = "/run/history-benchmark";

    // The private memory of all of psql and PostgreSQL on the node. Shared buffers are a setting, and fill up anyway.
    private const string WatchMemory =
        $$"""
        : >{{Running}}
        while [ -e {{Running}} ]; do
            cat /proc/[0-9]*/status 2>/dev/null |
                awk '/^Name:/ { own = $2 ~ /^(psql|postgres)$/ } own && /^RssAnon:/ { sum += $2 } END { print sum }'
            sleep 0.5
        done | sort -n | tail -n 1
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);
    private readonly long _end = DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 3600 * 3600;

    /// <param name="rounds">How many pairs of runs for each size.</param>
    /// <param name="rows">The larger size.</param>
    public static async Task<bool> RunAsync(int rounds, int rows)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        var state = Directory.CreateTempSubdirectory("zabbixdr-benchmark-").FullName;
        try
        {
            var benchmark = new HistoryBenchmark(lab, await lab.LeaderAsync(), state);
            await benchmark.LoseAsync(rows / ValuesOfItem);
            var few = await benchmark.MeasureAsync(Hours / 10, rounds);
            var all = await benchmark.MeasureAsync(Hours, rounds);
            var isFast = Duel.Judge(
                $"at least {LeastSpeed:0.0} of COPY's speed with all rows (median of the pairs)",
                all.Speed >= LeastSpeed);
            return isFast & Duel.Judge(
                $"at most {MostGrowth:0.00} times the memory for ten times the rows, here and on the node",
                all.Here <= MostGrowth * few.Here && all.OnNode <= MostGrowth * few.OnNode);
        }
        finally
        {
            Directory.Delete(state, recursive: true);
            await lab.ResetAsync();
        }
    }

    // Values in the order of their time, as Zabbix writes them, and a recovery to before all of them.
    private async Task LoseAsync(int items)
    {
        await SqlAsync(
            $"""
            INSERT INTO hosts (hostid, host, status) VALUES ({FirstId}, 'benchmark', 1);
            INSERT INTO items (itemid, hostid, key_, type, value_type)
            SELECT {FirstId} + n, {FirstId}, 'key' || n, 2, 3 FROM generate_series(1, {items}) n
            """);
        await Module("Invoke-PgBackRestBackup Full; Start-Sleep 1").RunAsync();
        var target = DateTimeOffset.UtcNow;
        await SqlAsync(
            $"""
            INSERT INTO history_uint (itemid, clock, value, ns)
            SELECT {FirstId} + n, {_end} - 1 - age * {Hours * 3600 / ValuesOfItem}, random() * 1e6, random() * 9e8
            FROM generate_series({ValuesOfItem - 1}, 0, -1) age, LATERAL generate_series(1, {items} + 0 * age) n;
            INSERT INTO trends_uint (itemid, clock, num, value_min, value_avg, value_max)
            SELECT itemid, clock / 3600 * 3600, count(*), min(value), trunc(avg(value)), max(value)
            FROM history_uint WHERE itemid > {FirstId} GROUP BY 1, 2;
            VACUUM ANALYZE history_uint;
            {CopyOut(Hours / 10)};
            {CopyOut(Hours)}
            """);
        await Module($"Restore-PgPointInTime '{target:O}' -SkipHistory").RunAsync();

        // Without the journal, -After counts as the recovery's target: all values are from after it.
        Directory.Delete(Path.Combine(state, "zabbixdr", "runs"), recursive: true);
        await Task.WhenAll(
            lab.Hosts.Select(host => lab.ExecCheckedAsync(host.Name, "rm", "-rf", "/var/lib/zabbixdr/runs")));

        string CopyOut(int hours) =>
            $"COPY (SELECT * FROM history_uint WHERE itemid > {FirstId} AND clock >= {_end - (hours * 3600)} "
                + $"ORDER BY clock, itemid) TO '{File}{hours}'";
    }

    private async Task<(double Speed, double Here, double OnNode)> MeasureAsync(int hours, int rounds)
    {
        var rows = (await lab.ExecCheckedAsync(leader, "sh", "-c", $"wc -l <{File}{hours}")).Output.Trim();
        Console.WriteLine($"history: {rows} values, {rounds} pairs");
        string[] copy = Psql($"COPY history_uint FROM '{File}{hours}'");
        var program = typeof(TwoSiteLab).Assembly.Location;
        var duel = new Duel(
            new Candidate("COPY", ["dotnet", program, "exec", "--name", lab.Plan.Name, leader, "--", .. copy])
            {
                Limit = s_limit,
            },
            Module(
                $"$after = [DateTimeOffset]::FromUnixTimeSeconds({_end - (hours * 3600)}); "
                    + "$carried = Get-PgKeptData | Restore-ZabbixHistory -After $after; "
                    + $"if ($carried.Values -lt {rows}) {{ throw \"only $($carried.Values) values\" }}"))
        {
            Prepare = EmptyAsync,
            WarmsUp = false,
        };
        var pairs = await duel.FightAsync(rounds);
        Duel.Row("COPY, s", pairs.Select(pair => pair.Base.Elapsed.TotalSeconds));
        Duel.Row("Restore-ZabbixHistory, s", pairs.Select(pair => pair.Ours.Elapsed.TotalSeconds));
        return (
            Duel.Row("speed, ours / COPY's", pairs.Select(pair => pair.Base.Elapsed / pair.Ours.Elapsed)),
            Duel.Row("PowerShell, peak MiB", pairs.Select(pair => pair.Ours.PeakMemory / 1048576.0)),
            Duel.Row("on the node, peak MiB", [await PeakOnNodeAsync(duel.Ours)]));
    }

    // In a run of its own, since the watching takes time.
    private async Task<double> PeakOnNodeAsync(Candidate ours)
    {
        await EmptyAsync();
        var watching = lab.ExecCheckedAsync(leader, ["sh", "-c", WatchMemory], s_limit);
        await ours.RunAsync();
        await lab.ExecCheckedAsync(leader, "rm", Running);
        return double.Parse((await watching).Output, CultureInfo.InvariantCulture) / 1024;
    }

    // The archiver of the run before must not take the processors from the next.
    private async Task EmptyAsync()
    {
        await SqlAsync("TRUNCATE history_uint, trends_uint; CHECKPOINT");
        var waiting = $"while ls {lab.HostPaths.PostgresData}/pg_wal/archive_status | grep -q ready; do sleep 1; done";
        await lab.ExecCheckedAsync(leader, ["sh", "-c", waiting], s_limit);
        await lab.WaitHealthyAsync();
    }

    private Candidate Module(string command) => ModuleCandidate.Of(lab, state, command);

    private string[] Psql(string statement) => [.. lab.Psql, "-d", "zabbix", "-c", statement];

    private Task<CommandOutcome> SqlAsync(string script) =>
        lab.ExecCheckedAsync(leader, [.. lab.Psql, "-d", "zabbix"], s_limit, script);
}
