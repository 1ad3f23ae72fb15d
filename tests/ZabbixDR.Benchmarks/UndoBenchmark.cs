using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// Undo-ZabbixChange for 1,000 hosts against 100. The change updates each host and five of its items, and deletes five
/// more with their values. On a lab that is up, which is reset afterwards.
/// </summary>
internal sealed class UndoBenchmark(TwoSiteLab lab, string leader, string state)
{
    private const int Few = 100;
    private const int Many = 1000;
    private const int FirstId = 9_000_000;

    public static async Task<bool> RunAsync(int rounds)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        var state = Directory.CreateTempSubdirectory("zabbixdr-benchmark-").FullName;
        try
        {
            return await new UndoBenchmark(lab, await lab.LeaderAsync(), state).MeasureAsync(rounds);
        }
        finally
        {
            Directory.Delete(state, recursive: true);
            await lab.ResetAsync();
        }
    }

    private async Task<bool> MeasureAsync(int rounds)
    {
        await SqlAsync(
            $"""
            INSERT INTO hosts (hostid, host, name, status)
            SELECT {FirstId} + n, 'host' || n, 'host' || n, 1 FROM generate_series(1, {Many}) n;
            INSERT INTO items (itemid, hostid, key_, type, value_type)
            SELECT hostid * 10 + n, hostid, 'key' || n, 2, 3 FROM hosts, generate_series(0, 9) n
            WHERE hostid > {FirstId};
            INSERT INTO history_uint (itemid, clock, value, ns)
            SELECT itemid, extract(epoch FROM now()) - n, n, 0 FROM items, generate_series(1, 10) n
            WHERE hostid > {FirstId};
            ANALYZE
            """);
        Console.WriteLine($"undo: {Few} and {Many} hosts, {rounds} pairs");
        var pairs = new List<(Sample Few, Sample Many)>();
        for (var round = 0; round < rounds; round++)
        {
            var first = await UndoAsync(round % 2 == 0 ? Few : Many);
            var second = await UndoAsync(round % 2 == 0 ? Many : Few);
            pairs.Add(round % 2 == 0 ? (first, second) : (second, first));
        }

        Duel.Row($"{Few} hosts, s", pairs.Select(pair => pair.Few.Elapsed.TotalSeconds));
        Duel.Row($"{Many} hosts, s", pairs.Select(pair => pair.Many.Elapsed.TotalSeconds));
        Duel.Row($"{Few} hosts, peak MiB", pairs.Select(pair => pair.Few.PeakMemory / 1048576.0));
        Duel.Row($"{Many} hosts, peak MiB", pairs.Select(pair => pair.Many.PeakMemory / 1048576.0));
        var time = Duel.Row("time, ratio", pairs.Select(pair => pair.Many.Elapsed / pair.Few.Elapsed));
        var memory = Duel.Row("memory, ratio", pairs.Select(pair => 1.0 * pair.Many.PeakMemory / pair.Few.PeakMemory));
        return Duel.Judge("time and memory grow no faster than the change", Math.Max(time, memory) <= Many / Few);
    }

    private async Task<Sample> UndoAsync(int hosts)
    {
        await ModuleCandidate.Of(lab, state, "Invoke-PgBackRestBackup Incr").RunAsync();
        var own = $"hostid BETWEEN {FirstId + 1} AND {FirstId + hosts}";
        var xid = await SqlAsync(
            $"""
            BEGIN;
            UPDATE hosts SET description = 'wrong' WHERE {own};
            UPDATE items SET history = '1d' WHERE {own} AND itemid % 10 < 5;
            DELETE FROM items WHERE {own} AND itemid % 10 >= 5;
            SELECT txid_current();
            COMMIT;
            DELETE FROM history_uint WHERE itemid % 10 >= 5 AND itemid / 10 BETWEEN {FirstId + 1} AND {FirstId + hosts}
            """);
        await ModuleCandidate.Of(lab, state, "New-PgRestorePoint benchmark").RunAsync();
        return await ModuleCandidate.Of(
            lab,
            state,
            $"$undo = Undo-ZabbixChange {xid}; "
                + $"if ($undo.Reverted -ne {hosts * 6} -or $undo.Values -ne {hosts * 50}) {{ throw \"$undo\" }}")
            .RunAsync();
    }

    private async Task<string> SqlAsync(string script) => (await lab.ExecCheckedAsync(
        leader,
        [.. lab.Psql, "-q", "-d", "zabbix"],
        TimeSpan.FromMinutes(10),
        $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; {script}")).Output.Trim();
}
