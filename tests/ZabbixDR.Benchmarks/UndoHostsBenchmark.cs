namespace ZabbixDR.Benchmarks;

/// <summary>
/// Undo-ZabbixChange for 30 hosts that were deleted in 30 calls, against one host. Each has five items with values,
/// which the housekeeper has not removed yet.
/// </summary>
internal static class UndoHostsBenchmark
{
    private const int Many = 30;

    public static Task<bool> RunAsync(int rounds) => UndoMeter.RunAsync(meter => MeasureAsync(meter, rounds));

    private static async Task<bool> MeasureAsync(UndoMeter meter, int rounds)
    {
        Console.WriteLine($"undo-hosts: 1 and {Many} hosts, {rounds} pairs");
        var mistakes = new List<(string Name, string[] Hosts, string Digest)>();
        for (var run = 0; run < 2 * rounds; run++)
        {
            var count = run % 4 is 0 or 3 ? 1 : Many;
            var name = $"run{run:000}x{count}";
            mistakes.Add((name, await CreateAsync(meter, name, count), await meter.SqlAsync(Digest(name))));
        }

        await meter.MakeAsync(
            [.. mistakes.SelectMany(mistake => mistake.Hosts).Select(id => ("host.delete", $"[{id}]"))],
            mistakes.Select(mistake => mistake.Name));
        List<UndoCost> one = [], many = [];
        foreach (var (name, hosts, digest) in mistakes)
        {
            (hosts.Length == 1 ? one : many).Add(await meter.UndoAsync(name, Digest(name), digest));
        }

        UndoCost.Print("1 host", one);
        UndoCost.Print($"{Many} hosts", many);
        var time = Duel.Row("time, ratio", many.Zip(one, (ours, basis) => ours.Seconds / basis.Seconds));
        return Duel.Judge("at most three times the time of one host", time <= 3)
            & Duel.Judge("one restore", many.TrueForAll(cost => cost.Restores == 1));
    }

    private static async Task<string[]> CreateAsync(UndoMeter meter, string name, int count)
    {
        var hosts = await meter.Api.CreateHostsAsync(Enumerable.Range(1, count).Select(number => $"{name}-{number}"));
        var items = await meter.Api.CreateAsync(
            "item",
            from host in hosts
            from key in Enumerable.Range(1, 5)
            select $$"""{"hostid":"{{host}}","name":"key{{key}}","key_":"key{{key}}","type":2,"value_type":3}""");
        await meter.SqlAsync(
            $"""
            INSERT INTO history_uint (itemid, clock, value, ns)
            SELECT itemid, extract(epoch FROM now()) - n, n, 0
            FROM unnest(ARRAY[{string.Join(',', items)}]) itemid, generate_series(1, 10) n
            """);
        return hosts;
    }

    private static string Digest(string name) =>
        $"""
        SELECT md5(string_agg(concat(hosts, hosts_groups, items, history_uint), '' ORDER BY itemid, clock))
        FROM hosts JOIN hosts_groups USING (hostid) JOIN items USING (hostid) JOIN history_uint USING (itemid)
        WHERE host LIKE '{name}-%'
        """;
}
