using System.Diagnostics;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// A point-in-time recovery while a client writes, on a lab that is up. It can run another tool's recovery in turn.
/// </summary>
internal static class RecoveryBenchmark
{
    private const string Target = "TARGET";
    private static readonly TimeSpan s_mostOutage = TimeSpan.FromSeconds(15);

    // Several times what 20 GiB take on two cores.
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    /// <param name="rounds">How many recoveries of each tool.</param>
    /// <param name="gibibytes">How much the database is made to grow first.</param>
    /// <param name="rival">The other tool: a shell command that recovers to the time in $TARGET; null for none.</param>
    /// <param name="onXfs">Whether the data is moved to XFS first.</param>
    public static async Task<bool> RunAsync(int rounds, int gibibytes, string? rival, bool onXfs)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        var pwsh = ImportBenchmark.FindPwsh() ?? throw new InvalidOperationException("there is no pwsh on PATH");
        if (onXfs)
        {
            await XfsDisk.MoveDataAsync(lab);
        }

        await GrowAsync(lab, gibibytes);
        var size = await lab.QueryAsync(
            await lab.LeaderAsync(), "zabbix", "SELECT pg_size_pretty(pg_database_size('zabbix'))");
        Console.WriteLine($"recovery: a point-in-time recovery of {size}, {rounds} rounds");
        string[] ours =
        [
            "nsenter", $"--net=/run/netns/{lab.NetworkNamespace}", "--", pwsh, "-NoProfile", "-NonInteractive",
            "-Command",
            $"$ErrorActionPreference = 'Stop'; Import-Module '{Repository.StagedModule}'; "
                + $"Connect-DrDeployment '{lab.TopologyFile}' -WarningAction Ignore; "
                + $"Restore-PgPointInTime -TargetTime $env:{Target} -Confirm:$false",
        ];
        var (outages, served) = await MeasureAsync(lab, "Restore-PgPointInTime", ours, rounds);
        var isShort = Duel.Judge(
            $"no outage of more than {s_mostOutage.TotalSeconds:0} s", outages.All(outage => outage <= s_mostOutage));
        if (rival is null)
        {
            return isShort;
        }

        var (_, theirs) = await MeasureAsync(lab, "the rival", ["sh", "-c", rival], rounds);
        var ratios = served.Zip(theirs, (own, other) => own / other).ToList();
        Duel.Row("until Zabbix writes, against the rival", ratios);
        return Duel.Judge("Zabbix writes no later than with the rival", ratios.All(ratio => ratio <= 1)) && isShort;
    }

    private static async Task GrowAsync(TwoSiteLab lab, int gibibytes)
    {
        // A row takes a kilobyte of the table.
        const string Rows = "SELECT n, repeat(md5(n::text), 30) AS filler FROM generate_series(1, 1000000) n";
        await lab.WaitHealthyAsync();
        var leader = await lab.LeaderAsync();
        await lab.QueryAsync(leader, "zabbix", $"CREATE TABLE IF NOT EXISTS filler AS {Rows} LIMIT 0");
        string[] psql = ["runuser", "-u", "postgres", "--", "psql", "-Xqd", "zabbix", "-c"];
        for (var gibibyte = 1; gibibyte <= gibibytes; gibibyte++)
        {
            await lab.ExecCheckedAsync(leader, [.. psql, $"INSERT INTO filler {Rows}"], s_limit);
        }

        // Otherwise autovacuum writes gigabytes of WAL during the first round, which only that round has to replay.
        await lab.ExecCheckedAsync(leader, [.. psql, "VACUUM ANALYZE filler"], s_limit);
    }

    private static async Task<(List<TimeSpan> Outages, List<TimeSpan> Served)> MeasureAsync(
        TwoSiteLab lab, string name, IReadOnlyList<string> command, int rounds)
    {
        var (times, outages, served) = (new List<TimeSpan>(), new List<TimeSpan>(), new List<TimeSpan>());
        for (var round = 1; round <= rounds; round++)
        {
            await PrepareAsync(lab);
            await using var rows = await ConfirmedRows.BeginAsync(lab);
            var target = await LoseAsync(lab);
            var candidate = new Candidate(name, command)
            {
                Environment = new Dictionary<string, string> { [Target] = target },
                Limit = s_limit,
            };
            var writing = UntilZabbixWritesAsync(lab, target);
            times.Add((await candidate.RunAsync()).Elapsed);
            served.Add(await writing);
            await rows.GrowsAsync(s_limit);
            outages.Add(rows.Outage);
            if (await lab.QueryAsync(await lab.LeaderAsync(), "zabbix", "SELECT to_regclass('undone') IS NULL") != "t")
            {
                throw new InvalidOperationException($"{name} did not undo what it was to undo");
            }
        }

        Duel.Row($"{name}, s", times.Select(time => time.TotalSeconds));
        Duel.Row("  until Zabbix writes to the recovered data, s", served.Select(time => time.TotalSeconds));
        Duel.Row("  afterwards, with the closing backup, s", times.Zip(served, (all, up) => (all - up).TotalSeconds));
        Duel.Row("  without a commit, s", outages.Select(outage => outage.TotalSeconds));
        return (outages, served);
    }

    // Each server of Zabbix reports every 5 s. In the recovered data, no report is later than the target.
    private static async Task<TimeSpan> UntilZabbixWritesAsync(TwoSiteLab lab, string target)
    {
        var query = "SELECT to_regclass('undone') IS NULL "
            + $"AND EXISTS (SELECT FROM ha_node WHERE status = 3 AND to_timestamp(lastaccess - 1) > '{target}')";
        var servers = lab.Plan.WithRole(LabPlan.PostgresRole).Select(host => host.Name).ToList();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < s_limit; await Task.Delay(TimeSpan.FromSeconds(1)))
        {
            var answers = await Task.WhenAll(servers.Select(host => lab.TryQueryAsync(host, "zabbix", query, default)));
            if (answers.Any(answer => answer.Output.Trim() == "t"))
            {
                return clock.Elapsed;
            }
        }

        throw new InvalidOperationException("Zabbix does not write to the recovered data");
    }

    // A healthy cluster with a full backup.
    private static async Task PrepareAsync(TwoSiteLab lab)
    {
        foreach (var host in lab.Hosts.Where(host => host.Role == LabPlan.PostgresRole))
        {
            await lab.ExecCheckedAsync(host.Name, "sh", "-c", "rm -rf /var/lib/postgresql/17/main.before-*");
        }

        await lab.WaitHealthyAsync();
        var leader = await lab.LeaderAsync();
        string[] backup = ["runuser", "-u", "postgres", "--", "pgbackrest", "--stanza=zabbix-cluster", "--type=full"];
        await lab.ExecCheckedAsync(leader, [.. backup, "--log-level-console=off", "backup"], s_limit);
        await Task.Delay(TimeSpan.FromSeconds(1));
    }

    // Behind the target, there is something to be undone.
    private static async Task<string> LoseAsync(TwoSiteLab lab)
    {
        var leader = await lab.LeaderAsync();
        var target = await lab.QueryAsync(
            leader,
            "zabbix",
            "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.US\"+00\"')");
        await lab.QueryAsync(leader, "zabbix", "CREATE TABLE undone ()");
        return target;
    }
}
