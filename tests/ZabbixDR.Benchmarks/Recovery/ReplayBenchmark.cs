using System.Globalization;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// The steps of Restore-PgPointInTime that verify the target and replay the WAL, against a tuned replay by hand. On a
/// lab of the generation single, which is reset afterwards.
/// </summary>
internal sealed class ReplayBenchmark(TwoSiteLab lab, string state)
{
    private const string Host = "zabbix";
    private const double Goal = 0.8;

    // As Zabbix writes: each transaction has one value of 100 items, and 10,000 items take turns.
    private const string WriteValues =
        """
        SET synchronous_commit = off;
        DO $$ DECLARE start pg_lsn := pg_current_wal_insert_lsn(); n bigint := {0}; BEGIN
            WHILE pg_current_wal_insert_lsn() - start < {1} LOOP
                n := n + 1;
                INSERT INTO history_uint SELECT 1e7::int + n % 100 * 100 + i, n / 100, random() * 1e5, random() * 9e8
                FROM generate_series(0, 99) i;
                COMMIT;
            END LOOP;
        END $$
        """;

    // Arguments: the programs, the set, the target, the queue, and the settings. Prints the nanoseconds of the replay.
    private const string ByHand =
        """
        set -e; bin=$1 set=$2 target=$3 queue=$4; shift 4
        d=$(mktemp -d -p /var/lib/postgresql); trap 'rm -r "$d"' EXIT; cd "$d"; mkdir -m 700 data
        own="pgbackrest --stanza=zabbix --pg1-path=$d/data --lock-path=$d --spool-path=$d --log-level-console=off"
        $own --set="$set" --type=time --target="$target" --target-timeline=current --archive-mode=off restore
        touch data/postgresql.conf log; echo local all all peer >data/pg_hba.conf; sync
        get="$own --archive-async --process-max=8 --archive-get-queue-max=$queue archive-get %f %p"
        start=$(date +%s%N)
        "$bin/postgres" -D data -h '' -k "$d" -c "restore_command=$get" "$@" 2>log &
        until grep -q 'pausing at the end of recovery' log; do kill -0 $!; sleep 0.05; done
        echo $(($(date +%s%N) - start))
        kill -s QUIT $!; wait
        while pgrep -f "[-]-spool-path=$d" >/dev/null; do sleep 0.1; done
        """;

    private const string LocalRepository = "    type: posix\n    path: /mnt/backup/pgbackrest\n";

    private static readonly string s_bucket = string.Concat(new[]
    {
        "type: s3", $"endpoint: {LabS3.Host}", $"storagePort: {LabS3.Port}", $"bucket: {LabS3.Bucket}", "path: /replay",
        $"region: {LabS3.Region}", "key: file:s3-key", "keySecret: file:s3-secret", "uriStyle: path",
        $"caFile: {LabS3.CaFile}",
    }.Select(line => $"    {line}\n"));

    private string _set = "";
    private long _transaction;

    public static Task<bool> LocalAsync(int rounds, int megabytes) => OnLabAsync(async one =>
    {
        await one.BackUpAsync();
        string[] expert = ["1GB", "-c", "shared_buffers=1GB", "-c", "max_wal_size=16GB"];
        var ratio = await one.CompareAsync("local", rounds, await one.WriteAsync(megabytes), expert);
        return Duel.Judge($"at most {Goal} of the time of a tuned replay", ratio <= Goal);
    });

    public static Task<bool> DistantAsync(int rounds, int megabytes) => OnLabAsync(async one =>
    {
        await one.UseBucketAsync();
        await one.BackUpAsync();
        var target = await one.WriteAsync(megabytes);
        await one.Lab.DelayAsync(new LinkDelay(TimeSpan.FromMilliseconds(40)) { IsOfObjectStore = true });
        var ratio = await one.CompareAsync("S3 at 40 ms", rounds, target, ["256MB"]);
        return Duel.Judge($"at most {Goal} of the time of a replay that prefetches", ratio <= Goal);
    });

    /// <summary>Compares five times the WAL with half of it.</summary>
    public static Task<bool> GrowthAsync(int rounds, int megabytes) => OnLabAsync(async one =>
    {
        await one.BackUpAsync();
        var (early, late) = (await one.WriteAsync(megabytes / 2), await one.WriteAsync(megabytes * 9 / 2));
        var pairs = await InTurnAsync(rounds, () => one.RecoverAsync(late), () => one.RecoverAsync(early));
        Duel.Row($"{megabytes / 2} MB, s", pairs.Select(pair => pair.Second));
        Duel.Row($"{megabytes * 5} MB, s", pairs.Select(pair => pair.First));
        var ratio = Duel.Row("each GB, ratio", pairs.Select(pair => pair.First / pair.Second / 10));
        return Duel.Judge("in ten times the WAL, at most 1.1 for each GB", ratio <= 1.1);
    });

    private TwoSiteLab Lab => lab;

    private static async Task<bool> OnLabAsync(Func<ReplayBenchmark, Task<bool>> measure)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        if (lab.Plan.Generation.Name != "single")
        {
            throw new InvalidOperationException("it needs a lab of the generation single");
        }

        await lab.EnsureResetAsync();
        var state = Directory.CreateTempSubdirectory("zabbixdr-benchmark-").FullName;
        var topology = await File.ReadAllTextAsync(lab.TopologyFile);
        try
        {
            return await measure(new ReplayBenchmark(lab, state));
        }
        finally
        {
            Directory.Delete(state, recursive: true);
            await File.WriteAllTextAsync(lab.TopologyFile, topology);
            await lab.ResetAsync();
        }
    }

    private static async Task<List<(double First, double Second)>> InTurnAsync(
        int rounds, Func<Task<double>> first, Func<Task<double>> second)
    {
        var pairs = new List<(double, double)>();
        for (var round = 1; round <= rounds; round++)
        {
            var early = round % 2 == 1 ? (double?)null : await second();
            pairs.Add((await first(), early ?? await second()));
        }

        return pairs;
    }

    private async Task<double> CompareAsync(string name, int rounds, string target, string[] settings)
    {
        Console.WriteLine($"replay, {name}: {rounds} pairs");
        var pairs = await InTurnAsync(rounds, () => RecoverAsync(target), () => ReplayByHandAsync(target, settings));
        Duel.Row("by hand, s", pairs.Select(pair => pair.Second));
        Duel.Row("ZabbixDR, s", pairs.Select(pair => pair.First));
        return Duel.Row("ratio", pairs.Select(pair => pair.First / pair.Second));
    }

    // Each recovery begins a timeline. The next one replays the first timeline again.
    private async Task<double> RecoverAsync(string target)
    {
        await lab.ExecCheckedAsync(Host, "sync");
        var said = await RunAsync(
            $"$run = Restore-PgPointInTime '{target}' -BackupSet {_set} -TargetTimeline 1 3>$null 6>$null; "
            + "$null = Get-PgKeptData | Remove-PgKeptData; "
            + $"($run.Steps | Where-Object Step -in verify-target, recover-{Host}).Elapsed.Ticks -join ' '");
        if (said.Split(' ').Select(ticks => TimeSpan.FromTicks(Number(ticks)).TotalSeconds).ToList()
            is not [var verify, var replay])
        {
            throw new InvalidOperationException($"the run has other steps: {said}");
        }

        Console.WriteLine($"  ZabbixDR: {verify:0.0} s to verify, {replay:0.0} s to replay");
        return verify + replay;
    }

    private async Task<double> ReplayByHandAsync(string target, string[] settings)
    {
        string[] command = ["runuser", "-u", "postgres", "--", "sh", "-c", ByHand, "sh"];
        var replay = await lab.ExecCheckedAsync(
            Host, [.. command, lab.HostPaths.PostgresPrograms, _set, target, .. settings], Disaster.Limit);
        var seconds = Number(replay.Output) / 1e9;
        Console.WriteLine($"  by hand: {seconds:0.0} s");
        return seconds;
    }

    private async Task UseBucketAsync()
    {
        await lab.StartS3Async();
        foreach (var (name, value) in new[] { ("s3-key", LabS3.Key), ("s3-secret", LabS3.KeySecret) })
        {
            var file = Path.Combine(lab.OperatorFolder, name);
            await File.WriteAllTextAsync(file, value);
            await new ExternalCommand("chmod", "600", file).RunCheckedAsync();
        }

        var text = await File.ReadAllTextAsync(lab.TopologyFile);
        await File.WriteAllTextAsync(lab.TopologyFile, text.Contains(LocalRepository, StringComparison.Ordinal)
            ? text.Replace(LocalRepository, s_bucket, StringComparison.Ordinal)
            : throw new InvalidOperationException("the lab's topology has another repository"));
    }

    private async Task BackUpAsync() =>
        _set = await RunAsync($"{RecoveryRun.BeginArchiving}; (Invoke-PgBackRestBackup Full).Label");

    // Returns a time after the last of these values.
    private async Task<string> WriteAsync(int megabytes)
    {
        await SqlAsync(WriteValues.Replace("{0}", $"{_transaction}").Replace("{1}", $"{megabytes * 1_000_000L}"));
        _transaction += 100_000_000;
        var target = await SqlAsync("SELECT now()");
        var segment = await SqlAsync("CREATE TABLE mistake (); DROP TABLE mistake; "
            + "CHECKPOINT; SELECT pg_walfile_name(pg_switch_wal())");
        var isArchived = $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver";
        await Wait.UntilAsync(
            "the archiver", Disaster.Limit, async _ => await SqlAsync(isArchived) == "t" ? null : segment, default);
        return target;
    }

    private async Task<string> RunAsync(string command) =>
        (await ModuleCandidate.Of(lab, state, command).RunAsync()).Output.Trim().Split('\n')[^1];

    private async Task<string> SqlAsync(string script) =>
        (await lab.ExecCheckedAsync(Host, [.. lab.Psql, "-q", "-d", "zabbix"], Disaster.Limit, script)).Output.Trim();

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
