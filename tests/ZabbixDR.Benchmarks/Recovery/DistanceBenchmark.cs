using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>A point-in-time recovery from a management host 80 ms away against the same from a near one.</summary>
internal static class DistanceBenchmark
{
    private const double Goal = 1.2;
    private static readonly TimeSpan s_far = TimeSpan.FromMilliseconds(80);

    public static async Task<bool> RunAsync(int rounds)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        var disaster = new DataDeleted(lab, gibibytes: 0, onXfs: false);
        await lab.WaitHealthyAsync();
        await disaster.SetUpAsync();
        Console.WriteLine($"{disaster.Name} at {s_far.TotalMilliseconds} ms: {rounds} pairs");

        var pairs = new List<(RecoveryTimes Near, RecoveryTimes Far)>();
        for (var round = 1; round <= rounds; round++)
        {
            var isFarFirst = round % 2 == 1;
            var (first, second) = (await MeasureAsync(disaster, isFarFirst), await MeasureAsync(disaster, !isFarFirst));
            pairs.Add(isFarFirst ? (second, first) : (first, second));
        }

        Console.WriteLine($"{"",-28} {"min",9} {"median",9} {"max",9}");
        return Compare("the whole recovery", times => times.Whole) & Compare("without writes", times => times.Outage);

        bool Compare(string what, Func<RecoveryTimes, double> seconds)
        {
            Console.WriteLine(what);
            Duel.Row("  near, s", pairs.Select(pair => seconds(pair.Near)));
            Duel.Row("  far, s", pairs.Select(pair => seconds(pair.Far)));
            var ratio = Duel.Row("  ratio", pairs.Select(pair => seconds(pair.Far) / seconds(pair.Near)));
            return Duel.Judge($"at most {Goal:0.0} of the time from a near host", ratio <= Goal);
        }
    }

    private static async Task<RecoveryTimes> MeasureAsync(DataDeleted disaster, bool isFar)
    {
        await disaster.Lab.DelayAsync(new LinkDelay(isFar ? s_far : TimeSpan.Zero, IsOfManagementHost: true));
        try
        {
            return await RecoveryRun.MeasureAsync(disaster, byHand: false);
        }
        finally
        {
            await disaster.Lab.DelayAsync(TimeSpan.Zero);
        }
    }
}
