using System.Diagnostics;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// The site with the primary and etcd's majority loses its power. An open PowerShell asks what has happened, and
/// fails over. It resets the lab, which must have two members of etcd at site B.
/// </summary>
internal static class FailoverBenchmark
{
    private const double ScenarioGoal = 5;
    private const double RowGoal = 20;
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    public static async Task<bool> RunAsync(int rounds)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        Console.WriteLine($"failover: the loss of a site with etcd's majority, {rounds} rounds");
        var times = new List<(double Scenario, double Row)>();
        for (var round = 1; round <= rounds; round++)
        {
            times.Add(await MeasureAsync(lab));
            await lab.ResetAsync();
        }

        var scenario = Duel.Row("Get-DrScenario, s", times.Select(time => time.Scenario));
        var row = Duel.Row("to a committed row, s", times.Select(time => time.Row));
        return Duel.Judge($"the scenario within {ScenarioGoal} s", scenario <= ScenarioGoal)
            & Duel.Judge($"a committed row within {RowGoal} s of the command", row <= RowGoal);
    }

    private static async Task<(double Scenario, double Row)> MeasureAsync(TwoSiteLab lab)
    {
        await lab.WaitHealthyAsync();
        await using var shell = await OperatorShell.OpenAsync(lab, Repository.StagedModule, lab.TopologyFile, default);
        (await shell.TypeAsync("Invoke-DrSwitchback B")).OrThrow();
        await lab.WaitHealthyAsync();
        await using var rows = await ConfirmedRows.BeginAsync(lab, TimeSpan.FromSeconds(0.3));
        await lab.KillAsync("B");

        // An operator needs longer to notice than the members need to miss their leader.
        await Task.Delay(TimeSpan.FromSeconds(30));
        var clock = Stopwatch.StartNew();
        (await shell.TypeAsync("Get-DrScenario")).OrThrow();
        var scenario = clock.Elapsed.TotalSeconds;

        clock.Restart();
        var failover = shell.TypeAsync("Invoke-DrFailover -To A -Fenced B");
        var isWritten = await rows.GrowsAsync(s_limit);
        var row = clock.Elapsed.TotalSeconds;
        (await failover).OrThrow();
        return isWritten ? (scenario, row) : throw new InvalidOperationException("no row was committed");
    }
}
