using System.Diagnostics;
using System.Globalization;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// Find-PgRecoveryTarget against archive-get and pg_waldump by hand, and against itself in a tenth of the WAL. On a lab
/// that is up, which is reset afterwards.
/// </summary>
internal sealed class WalSearchBenchmark(TwoSiteLab lab, string leader, string state)
{
    // As Zabbix writes: 100 values in a transaction. After each 100 of them, the housekeeper deletes those of an item.
    private const string WriteValues =
        """
        SET synchronous_commit = off;
        DO $$ DECLARE start pg_lsn := pg_current_wal_insert_lsn(); n bigint := 0; base bigint := {0}; BEGIN
            WHILE pg_current_wal_insert_lsn() - start < {1} LOOP
                n := n + 1;
                INSERT INTO history_uint SELECT base + n / 100 * 100 + i, n, i, 0 FROM generate_series(0, 99) i;
                COMMIT;
                IF n % 100 = 0 THEN DELETE FROM history_uint WHERE itemid = base + n - 100; COMMIT; END IF;
            END LOOP;
        END $$
        """;

    // Arguments: the segments. What follows it is the search.
    private const string Fetch =
        """
        set -e; export LC_ALL=C; d=$(mktemp -d -p /var/tmp); trap 'rm -r "$d"' EXIT; cd "$d"; first=$1
        for last; do
            pgbackrest --stanza=zabbix-cluster --no-archive-async --log-level-console=off archive-get "$last" "$d/$last"
        done
        """;

    public static async Task<bool> RunAsync(int rounds, int megabytes)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        var state = Directory.CreateTempSubdirectory("zabbixdr-benchmark-").FullName;
        try
        {
            return await new WalSearchBenchmark(lab, await lab.LeaderAsync(), state).MeasureAsync(rounds, megabytes);
        }
        finally
        {
            Directory.Delete(state, recursive: true);
            await lab.ResetAsync();
        }
    }

    private async Task<bool> MeasureAsync(int rounds, int megabytes)
    {
        // The search begins a minute before its period. The pause keeps the other WAL out of the short search.
        await SqlAsync("CREATE TABLE mistake AS SELECT generate_series(1, 10000) n");
        var (first, start) = (await ArchiveAsync() + 1, DateTimeOffset.UtcNow);
        await WriteAsync(10_000_000, megabytes * 900_000L);
        await ArchiveAsync();
        await Task.Delay(TimeSpan.FromSeconds(62));
        var late = DateTimeOffset.UtcNow;
        await WriteAsync(20_000_000, megabytes * 100_000L);
        var xid = await SqlAsync("WITH gone AS (DELETE FROM mistake WHERE n % 2 = 0) SELECT txid_current()");
        var (last, end) = (await ArchiveAsync(), DateTimeOffset.UtcNow);
        await SqlAsync("CHECKPOINT");

        var timeline = await SqlAsync("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)");
        string[] segments =
            [.. Enumerable.Range(first, last - first + 1).Select(n => $"{timeline}{n / 256:X8}{n % 256:X8}")];
        var file = await SqlAsync("SELECT '1663/' || replace(pg_relation_filepath('mistake'), 'base/', '')");
        var dump = $"{lab.HostPaths.PostgresPrograms}/pg_waldump -p . $first $last";
        Console.WriteLine($"wal-search: {segments.Length} segments, {rounds} pairs");
        var table = await CompareAsync("-Table mistake", $"{dump} --relation {file} | grep -c DELETE");
        var all = await CompareAsync("", $"{dump} -r Heap | grep -c DELETE");
        var tenths = new List<Sample>();
        for (var round = 0; round < rounds; round++)
        {
            tenths.Add(await SearchAsync(late, end, "", xid));
        }

        var pairs = all.Ours.Zip(tenths).ToList();
        var time = Duel.Row("each GB, ratio", pairs.Select(one => one.First.Elapsed / one.Second.Elapsed / 10));
        var peak = Duel.Row("memory, ratio", pairs.Select(one => (double)one.First.PeakMemory / one.Second.PeakMemory));
        return Duel.Judge("with -Table, at most 1.3 times the time by hand", table.Ratio <= 1.3)
            & Duel.Judge("without a filter, at most the time by hand", all.Ratio <= 1)
            & Duel.Judge("in ten times the WAL, at most 1.2 for each GB and in memory", Math.Max(time, peak) <= 1.2);

        async Task<(double Ratio, List<Sample> Ours)> CompareAsync(string filter, string byHand)
        {
            var (theirs, ours) = (new List<TimeSpan>(), new List<Sample>());
            for (var turn = 0; turn < 2 * rounds; turn++)
            {
                if (turn % 4 is 0 or 3)
                {
                    ours.Add(await SearchAsync(start, end, filter, xid));
                    continue;
                }

                var clock = Stopwatch.StartNew();
                string[] command = ["runuser", "-u", "postgres", "--", "sh", "-c", $"{Fetch}\n{byHand}", "sh"];
                await lab.ExecCheckedAsync(leader, [.. command, .. segments], TimeSpan.FromMinutes(20));
                theirs.Add(clock.Elapsed);
            }

            Duel.Row("by hand, s", theirs.Select(time => time.TotalSeconds));
            Duel.Row($"{$"search {filter}".TrimEnd()}, s", ours.Select(one => one.Elapsed.TotalSeconds));
            return (Duel.Row("time, ratio", ours.Zip(theirs, (one, time) => one.Elapsed / time)), ours);
        }
    }

    // The time is that of the command, in a PowerShell that has imported the module.
    private async Task<Sample> SearchAsync(DateTimeOffset after, DateTimeOffset before, string filter, string xid)
    {
        var command = $"$time = Measure-Command {{ $found = Find-PgRecoveryTarget '{after:O}' '{before:O}' {filter} "
            + $"-WarningAction Ignore }}; if ({xid} -notin $found.Xid) {{ throw 'not found' }}; $time.Ticks";
        var sample = await ModuleCandidate.Of(lab, state, command).RunAsync();
        var ticks = long.Parse(sample.Output.Trim().Split('\n')[^1], CultureInfo.InvariantCulture);
        return sample with { Elapsed = TimeSpan.FromTicks(ticks) };
    }

    private Task<string> WriteAsync(long firstItem, long bytes) =>
        SqlAsync(WriteValues.Replace("{0}", $"{firstItem}").Replace("{1}", $"{bytes}"));

    // Returns the number of the segment that it has ended.
    private async Task<int> ArchiveAsync()
    {
        var segment = await SqlAsync("SELECT pg_walfile_name(pg_switch_wal())");
        var isArchived = $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver";
        await Wait.UntilAsync(
            "the archiver", TimeSpan.FromMinutes(20), async _ => await SqlAsync(isArchived) == "t" ? null : segment,
            default);
        return (Convert.ToInt32(segment[8..16], 16) * 256) + Convert.ToInt32(segment[16..], 16);
    }

    private async Task<string> SqlAsync(string script) => (await lab.ExecCheckedAsync(
        leader,
        [.. lab.Psql, "-q", "-d", "zabbix"],
        TimeSpan.FromMinutes(20),
        $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; {script}")).Output.Trim();
}
