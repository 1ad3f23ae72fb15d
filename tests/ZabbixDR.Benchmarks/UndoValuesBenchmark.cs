using System.Diagnostics;
using System.Globalization;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// The undo of dropped chunks against a plain COPY of their rows from a file, and how long a write that needs a new
/// chunk waits meanwhile.
/// </summary>
internal sealed class UndoValuesBenchmark(UndoMeter meter, int values)
{
    private const int Items = 1000;
    private const string File = "/var/tmp/values.copy";

    private readonly long _before = DateTimeOffset.UtcNow.AddDays(-2).ToUnixTimeSeconds();
    private int _day = 1;

    public static Task<bool> RunAsync(int rounds, int values) =>
        UndoMeter.RunAsync(meter => new UndoValuesBenchmark(meter, values).MeasureAsync(rounds));

    private async Task<bool> MeasureAsync(int rounds)
    {
        Console.WriteLine($"undo-values: {values} values of {Items} items in dropped chunks, {rounds} pairs");
        var undo = await DropAsync();
        var (copies, undos) = (new List<double>(), new List<double>());
        for (var turn = 0; turn < 2 * rounds; turn++)
        {
            var isOurs = turn % 4 is 0 or 3;
            (isOurs ? undos : copies).Add((await (isOurs ? meter.AfterCopyAsync(undo) : CopyAsync())).TotalSeconds);
            Console.WriteLine($"{(isOurs ? "undo" : "COPY")}: {(isOurs ? undos : copies)[^1]:0.0} s");
            await DropAgainAsync();
        }

        Duel.Row("COPY, s", copies);
        Duel.Row("undo after its copy, s", undos);
        var ratio = Duel.Row("time, ratio", undos.Zip(copies, (ours, theirs) => ours / theirs));
        Duel.Row("write alone, s", await WriteUntilAsync(Task.Delay(TimeSpan.FromSeconds(10))));
        var waits = await WriteUntilAsync(meter.RunAsync(undo));
        await DropAgainAsync();
        Duel.Row("write beside the undo, s", waits);
        return Duel.Judge("at most 1.2 times the time of COPY", ratio <= 1.2)
            & Duel.Judge($"no write waits more than 2 s (longest: {waits.Max():0.00} s)", waits.Max() <= 2);
    }

    // Writes the values as Zabbix does, in the order of time. Returns the command that undoes their drop.
    private async Task<string> DropAsync()
    {
        if (await meter.SqlAsync("SELECT count(*) FROM pg_extension WHERE extname = 'timescaledb'") == "0")
        {
            throw new InvalidOperationException("it needs TimescaleDB, which the generation reference has");
        }

        var host = (await meter.Api.CreateHostsAsync("many"))[0];
        var first = _before - (2 * 86400) - (values / Items * 60L);
        await meter.SqlAsync(
            $"""
            INSERT INTO items (itemid, hostid, key_, type, value_type, history)
            SELECT 9000000 + n, {host}, 'k' || n, 2, 3, '3650d' FROM generate_series(0, {Items - 1}) n;
            COPY (SELECT 9000000 + n % {Items}, {first} + n / {Items} * 60, n, 0 FROM generate_series(1, {values}) n)
            TO '{File}'
            """);
        await CopyAsync();
        await meter.SqlAsync("VACUUM history_uint");
        await meter.BackUpAsync();
        var since = DateTimeOffset.UtcNow;
        await DropAgainAsync();
        var until = DateTimeOffset.UtcNow;
        return $"Find-PgRecoveryTarget '{since:O}' '{until:O}' -Table history_uint -ArchiveWal | Undo-ZabbixChange";
    }

    private async Task<TimeSpan> CopyAsync()
    {
        var clock = Stopwatch.StartNew();
        await meter.SqlAsync($"COPY history_uint FROM '{File}'");
        return clock.Elapsed;
    }

    // No run pays for the WAL and the dirty pages of the one before.
    private async Task DropAgainAsync()
    {
        if (await meter.SqlAsync("SELECT count(*) FROM history_uint WHERE itemid >= 9000000") != $"{values}")
        {
            throw new InvalidOperationException("not all values are there");
        }

        await meter.SqlAsync($"SELECT drop_chunks('history_uint', {_before}); CHECKPOINT");
        await meter.SettleAsync();
    }

    // Each write is for another day, so each needs a chunk.
    private async Task<List<double>> WriteUntilAsync(Task end)
    {
        var seconds = new List<double>();
        while (!await end.EndsWithinAsync(TimeSpan.FromSeconds(1)))
        {
            var clock = DateTimeOffset.UtcNow.AddDays(++_day).ToUnixTimeSeconds();
            var wait = await meter.SqlAsync(
                $"BEGIN; INSERT INTO history_uint VALUES (1, {clock}, 0, 0); "
                + "SELECT extract(epoch FROM clock_timestamp() - now()); COMMIT");
            seconds.Add(double.Parse(wait, CultureInfo.InvariantCulture));
        }

        await end;
        return seconds;
    }
}
