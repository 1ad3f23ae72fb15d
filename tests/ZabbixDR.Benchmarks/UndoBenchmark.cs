namespace ZabbixDR.Benchmarks;

/// <summary>Undo-ZabbixChange of one macro beside much history, against no history and against another build.</summary>
internal sealed class UndoBenchmark(UndoMeter meter, int rounds)
{
    public static Task<bool> RunAsync(int rounds, int megabytes, string? module) => module switch
    {
        not null when !File.Exists(module) => throw new InvalidOperationException($"there is no file {module}"),
        _ => UndoMeter.RunAsync(meter => new UndoBenchmark(meter, rounds)
            .MeasureAsync(megabytes, module is null ? null : Path.GetFullPath(module))),
    };

    // The history is written once, so the runs without it come first.
    private async Task<bool> MeasureAsync(int megabytes, string? module)
    {
        Console.WriteLine($"undo: one macro, without and with {megabytes} MB of history, {rounds} pairs");
        List<UndoCost> small = [], large = [], other = [];
        await ChangeMacrosAsync("SMALL", "UNUSED");
        for (var round = 0; round < rounds; round++)
        {
            small.Add(await UndoAsync("SMALL", round));
        }

        await WriteHistoryAsync(megabytes);
        await ChangeMacrosAsync("LARGE", "OTHER");
        for (var round = 0; round < rounds; round++)
        {
            if (round % 2 == 0) large.Add(await UndoAsync("LARGE", round));
            if (module is not null) other.Add(await UndoAsync("OTHER", round, module));
            if (round % 2 == 1) large.Add(await UndoAsync("LARGE", round));
        }

        UndoCost.Print("no history", small);
        UndoCost.Print("history", large);
        var time = Duel.Row("time, ratio", large.Zip(small, (ours, basis) => ours.Seconds / basis.Seconds));
        var disk = Duel.Row("disk, ratio", large.Zip(small, (ours, basis) => ours.Mebibytes / basis.Mebibytes));
        var isMet = Duel.Judge("at most 1.3 of the time without history", time <= 1.3)
            & Duel.Judge("at most 1.5 of the disk space without history", disk <= 1.5);
        if (module is null)
        {
            return isMet;
        }

        UndoCost.Print("other build", other);
        var share = Duel.Row("time, ratio", large.Zip(other, (ours, basis) => ours.Seconds / basis.Seconds));
        return Duel.Judge("at most 0.25 of the other build's time", share <= 0.25) && isMet;
    }

    // Each run has a macro of its own. They all change right after one backup, so each copy replays about the same WAL.
    private async Task ChangeMacrosAsync(params string[] series)
    {
        var names = Enumerable.Range(0, rounds).SelectMany(round => series.Select(one => Name(one, round))).ToList();
        var macros = names.Select(name => $$"""{"macro":"{{Macro(name)}}","value":"right"}""");
        var made = await meter.Api.AskAsync("usermacro.createglobal", $"[{string.Join(',', macros)}]");
        var calls = made.GetProperty("globalmacroids").EnumerateArray()
            .Select(id => ("usermacro.updateglobal", $$"""{"globalmacroid":"{{id}}","value":"wrong"}"""));
        await meter.MakeAsync([.. calls], names);
    }

    private Task<UndoCost> UndoAsync(string series, int round, string? module = null)
    {
        var name = Name(series, round);
        return meter.UndoAsync(name, $"SELECT value FROM globalmacro WHERE macro = '{Macro(name)}'", "right", module);
    }

    // Four rows fill a page, and PostgreSQL would compress wider ones. Without FREEZE, the first VACUUM would write
    // each page into the WAL again.
    private async Task WriteHistoryAsync(int megabytes)
    {
        const int Text = 4;
        var item = await meter.Api.CreateTrapperItemAsync((await meter.Api.CreateHostsAsync("wide"))[0], "log", Text);
        var row = $"{item},{DateTimeOffset.UtcNow.ToUnixTimeSeconds()},%.0f,{new string('x', 1950)}";
        var size = await meter.SqlAsync(
            $"""
            BEGIN;
            TRUNCATE history_text;
            COPY history_text (itemid, clock, ns, value) FROM PROGRAM 'seq -f {row} {megabytes * 1_000_000L / 2048}'
                (FREEZE, DELIMITER ',');
            COMMIT;
            VACUUM ANALYZE history_text;
            SELECT pg_total_relation_size('history_text') / 1000000
            """);
        Console.WriteLine($"history_text has {size} MB");
    }

    private static string Name(string series, int round) => $"{series}{round:000}";

    private static string Macro(string name) => $"{{${name}}}";
}
