using System.Globalization;

namespace ZabbixDR.Benchmarks;

/// <summary>How long a write that needs a new chunk waits while dropped chunks come back.</summary>
internal static class UndoValuesBenchmark
{
    private const int Items = 1000, Values = 10_000_000;

    public static Task<bool> RunAsync() => UndoMeter.RunAsync(async meter =>
    {
        if (await meter.SqlAsync("SELECT count(*) FROM pg_extension WHERE extname = 'timescaledb'") == "0")
        {
            throw new InvalidOperationException("it needs TimescaleDB, which the generation reference has");
        }

        Console.WriteLine($"undo-values: {Values} values of {Items} items in dropped chunks of history_uint");
        var host = (await meter.Api.CreateHostsAsync("many"))[0];
        await meter.SqlAsync(
            $"""
            INSERT INTO items (itemid, hostid, key_, type, value_type)
            SELECT 9000000 + n, {host}, 'k' || n, 2, 3 FROM generate_series(0, {Items - 1}) n;
            INSERT INTO history_uint
            SELECT 9000000 + n % {Items},
                {DateTimeOffset.UtcNow.AddDays(-20).ToUnixTimeSeconds()} + n / {Items} * 60, n, 0
            FROM generate_series(1, {Values}) n
            """);
        await meter.BackUpAsync();
        var (day, since) = (1, DateTimeOffset.UtcNow);
        await meter.SqlAsync($"SELECT drop_chunks('history_uint', {since.AddDays(-2).ToUnixTimeSeconds()})");
        var alone = await WriteUntilAsync(Task.Delay(TimeSpan.FromSeconds(10)));
        var undo = meter.RunAsync(
            $"Find-PgRecoveryTarget '{since:O}' -Table history_uint -ArchiveWal | Undo-ZabbixChange");
        var beside = await WriteUntilAsync(undo);
        Console.WriteLine($"the undo took {(await undo).TotalSeconds:0} s, beside {beside.Count} writes");
        if (await meter.SqlAsync("SELECT count(*) FROM history_uint WHERE itemid >= 9000000") != $"{Values}")
        {
            throw new InvalidOperationException("not all values are back");
        }

        Duel.Row("write alone, s", alone);
        Duel.Row("write beside the undo, s", beside);
        return Duel.Judge($"no write waits more than 2 s (longest: {beside.Max():0.00} s)", beside.Max() <= 2);

        // Each write is for another day, so each needs a chunk.
        async Task<List<double>> WriteUntilAsync(Task end)
        {
            var seconds = new List<double>();
            while (await Task.WhenAny(end, Task.Delay(1000)) != end)
            {
                var wait = await meter.SqlAsync(
                    $"BEGIN; INSERT INTO history_uint VALUES (1, {since.AddDays(++day).ToUnixTimeSeconds()}, 0, 0); "
                    + "SELECT extract(epoch FROM clock_timestamp() - now()); COMMIT");
                seconds.Add(double.Parse(wait, CultureInfo.InvariantCulture));
            }

            return seconds;
        }
    });
}
