using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// Find-PgRecoveryTarget -User over much WAL against a tenth of it, with the same change in the middle of both. On a
/// lab that is up, which is reset afterwards.
/// </summary>
internal sealed class SearchBenchmark(TwoSiteLab lab, string leader, string state)
{
    // The values of many hours are written in minutes. Without a pause, the seconds around the change would hold more
    // WAL than they do in a deployment.
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(25);

    private int _items;

    public static async Task<bool> RunAsync(int rounds, int megabytes)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        var state = Directory.CreateTempSubdirectory("zabbixdr-benchmark-").FullName;
        try
        {
            return await new SearchBenchmark(lab, await lab.LeaderAsync(), state).MeasureAsync(rounds, megabytes);
        }
        finally
        {
            Directory.Delete(state, recursive: true);
            await lab.ResetAsync();
        }
    }

    private async Task<bool> MeasureAsync(int rounds, int megabytes)
    {
        var twentieth = megabytes * 50_000L;
        var start = DateTimeOffset.UtcNow;
        var after = await WriteValuesAsync(9 * twentieth);
        await WriteValuesAsync(twentieth);
        await Task.Delay(s_pause);
        var xid = await SqlAsync(
            """
            BEGIN;
            UPDATE globalmacro SET value = 'wrong';
            INSERT INTO auditlog (auditid, username, clock, ip, action, resourcetype, resourcename, recordsetid)
            SELECT id, 'anna', extract(epoch FROM now()), '10.1.0.5', 1, 29, macro, id
            FROM globalmacro, rpad('cm', 25, '0') id LIMIT 1;
            SELECT txid_current();
            COMMIT
            """);
        await Task.Delay(s_pause);
        var little = Search(after, await WriteValuesAsync(twentieth), xid);
        var much = Search(start, await WriteValuesAsync(9 * twentieth), xid);

        Console.WriteLine($"search: {megabytes / 10} and {megabytes} MB of WAL, {rounds} pairs");
        var pairs = new List<(Sample Little, Sample Much)>();
        for (var round = 0; round < rounds; round++)
        {
            var first = await (round % 2 == 0 ? little : much).RunAsync();
            var second = await (round % 2 == 0 ? much : little).RunAsync();
            pairs.Add(round % 2 == 0 ? (first, second) : (second, first));
        }

        Duel.Row($"{megabytes / 10} MB, s", pairs.Select(pair => pair.Little.Elapsed.TotalSeconds));
        Duel.Row($"{megabytes} MB, s", pairs.Select(pair => pair.Much.Elapsed.TotalSeconds));
        var time = Duel.Row("time, ratio", pairs.Select(pair => pair.Much.Elapsed / pair.Little.Elapsed));
        return Duel.Judge("ten times the WAL takes at most twice the time", time <= 2);
    }

    private Candidate Search(DateTimeOffset after, DateTimeOffset before, string xid) => ModuleCandidate.Of(
        lab,
        state,
        $"$found = Find-PgRecoveryTarget '{after:O}' '{before:O}' -User anna -All; "
            + $"if ($found.Xid -ne {xid}) {{ throw \"found: $found\" }}");

    // Returns the time at which their WAL is archived.
    private async Task<DateTimeOffset> WriteValuesAsync(long bytes)
    {
        var start = await SqlAsync("SELECT pg_current_wal_lsn()");
        string isEnough;
        do
        {
            isEnough = await SqlAsync(
                $"""
                INSERT INTO history_uint (itemid, clock, value, ns)
                SELECT {9_000_000 + _items++}, extract(epoch FROM now()), n, n FROM generate_series(1, 50000) n;
                SELECT pg_current_wal_lsn() - '{start}'::pg_lsn >= {bytes}
                """);
        }
        while (isEnough != "t");

        var segment = await SqlAsync("SELECT pg_walfile_name(pg_switch_wal())");
        var isArchived = $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver";
        await Wait.UntilAsync(
            "the archiver", TimeSpan.FromMinutes(20), async _ => await SqlAsync(isArchived) == "t" ? null : segment,
            default);
        return DateTimeOffset.UtcNow;
    }

    private async Task<string> SqlAsync(string script) => (await lab.ExecCheckedAsync(
        leader,
        [.. lab.Psql, "-q", "-d", "zabbix"],
        TimeSpan.FromMinutes(10),
        $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; {script}")).Output.Trim();
}
