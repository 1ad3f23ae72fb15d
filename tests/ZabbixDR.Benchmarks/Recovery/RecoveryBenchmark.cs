using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>A recovery with the module against the manual's procedure by hand, in alternating pairs.</summary>
internal static class RecoveryBenchmark
{
    public static async Task<bool> RunAsync(int rounds, Func<TwoSiteLab, Disaster> create)
    {
        var disaster = create(TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default"));
        var lab = disaster.Lab;
        await lab.WaitHealthyAsync();
        await disaster.SetUpAsync();
        var size = await lab.QueryAsync(
            await lab.LeaderAsync(), "zabbix", "SELECT pg_size_pretty(pg_database_size('zabbix'))");
        Console.WriteLine($"{disaster.Name}: {size}, {rounds} pairs");

        var pairs = new List<(RecoveryTimes Manual, RecoveryTimes Ours)>();
        for (var round = 1; round <= rounds; round++)
        {
            var isOursFirst = round % 2 == 1;
            var first = await RecoveryRun.MeasureAsync(disaster, byHand: !isOursFirst);
            var second = await RecoveryRun.MeasureAsync(disaster, byHand: isOursFirst);
            pairs.Add(isOursFirst ? (second, first) : (first, second));
        }

        Console.WriteLine($"{"",-28} {"min",9} {"median",9} {"max",9}");
        Duel.Row("Get-DrScenario before, s", pairs.Select(pair => pair.Ours.Scenario));
        var whole = Compare("the whole recovery", times => times.Whole);
        var outage = Compare("without writes", times => times.Outage);
        var served = Compare("until Zabbix writes", times => times.Served);
        var isMet = Duel.Judge($"at most {disaster.Goal:0.0} until Zabbix writes", served.Ratio <= disaster.Goal)
            & Duel.Judge("at most the manual's time to the end", whole.Ratio <= 1)
            & disaster.MeetsOutageGoal(outage.Ours, outage.Ratio);
        if (disaster.StopsZabbix)
        {
            var down = Compare("Zabbix is down", times => times.ZabbixDown);
            isMet &= Duel.Judge("at most 5 s, and 0.4 of the manual's", down is { Ours: <= 5, Ratio: <= 0.4 });
        }

        if (disaster.WithDefaults is { } usual)
        {
            Console.WriteLine("one run with the defaults");
            await RecoveryRun.MeasureAsync(usual, byHand: false);
        }

        return isMet;

        (double Ours, double Ratio) Compare(string what, Func<RecoveryTimes, double> seconds)
        {
            Console.WriteLine(what);
            Duel.Row("  by hand, s", pairs.Select(pair => seconds(pair.Manual)));
            var ours = Duel.Row("  ZabbixDR, s", pairs.Select(pair => seconds(pair.Ours)));
            return pairs.TrueForAll(pair => seconds(pair.Manual) > 0)
                ? (ours, Duel.Row("  ratio", pairs.Select(pair => seconds(pair.Ours) / seconds(pair.Manual))))
                : (ours, double.NaN);
        }
    }
}
