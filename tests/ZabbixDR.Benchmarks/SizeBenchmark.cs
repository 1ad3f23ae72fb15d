using System.Globalization;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>Each command once on the lab <c>tenth</c>, and once on the lab <c>full</c>. It uses both up.</summary>
internal static class SizeBenchmark
{
    // The goals, as multiples of the time at a tenth of the size.
    private const int One = 2;
    private const int All = 11;

    private const int MostMebibytes = 500;
    private const int LongestWait = 2;

    public static async Task<bool> RunAsync(string[]? named)
    {
        var (small, large) = (new SizeMeter(TwoSiteLab.Open("tenth")), new SizeMeter(TwoSiteLab.Open("full")));
        Console.WriteLine("| | a tenth | full | ratio | goal | memory | writes wait |\n|---|---|---|---|---|---|---|");
        var isMet = true;
        foreach (var (name, goal, measure) in Steps().Where(step => named?.Any(step.Name.Contains) is not false))
        {
            var (tenth, full) = (await measure(small), await measure(large));
            var ratio = full.Seconds / tenth.Seconds;
            isMet &= ratio <= goal && full.Mebibytes <= MostMebibytes && !(full.Wait > LongestWait);
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {tenth.Seconds:0.0} s | {full.Seconds:0.0} s | {ratio:0.0} | {goal} "
                + $"| {full.Mebibytes:0} MiB | {full.Wait:0.0' s'} |"));
        }

        return Duel.Judge($"each goal, {MostMebibytes} MiB, and waits of {LongestWait} s", isMet);
    }

    private static IEnumerable<Step> Steps() =>
    [
        Plain("Get-DrStatus", One),
        Plain("Get-DrScenario", One),
        Plain("Get-PgBackRestBackup", All),
        Plain("Get-PgRecoveryWindow", All),
        Plain("Get-DrRun", All),
        Plain("Test-DrReadiness", All),
        new("`Export-DrReport`", All, meter => meter.TimeAsync(
            $"Export-DrReport '{meter.Lab.OperatorFolder}/report.html' -Force")),
        Plain("Test-PgRecoveryTarget -Latest", One),
        Mistake("one deleted host: search", One, "host", "host = 'host-00007'"),
        Undo("one deleted host: restore", One, "Restore-ZabbixHost"),
        Mistake("a deleted template: search", One, "template", "host = 'template-2'"),
        new("a deleted template: preview", One, meter =>
            meter.TimeAsync("$found | Undo-ZabbixChange -Preview", meter.Search)),
        Undo("a deleted template: undo", One, "Undo-ZabbixChange"),
        Mistake("the deleted switch: search", All, "host", "host = 'switch'"),
        Undo("the deleted switch: restore", All, "Restore-ZabbixHost"),
        Mistake("each tenth host deleted: search", All, "host", "host LIKE 'host-%0'"),
        Undo("each tenth host deleted: restore", All, "Restore-ZabbixHost -All"),
        Plain("Invoke-PgRestoreDrill -Latest", All),
        new("`Restore-PgPointInTime`", All, RecoverAsync),
        new("`Restore-DrCluster`", All, RebuildAsync),
    ];

    private static Step Plain(string command, int goal) => new($"`{command}`", goal, meter => meter.TimeAsync(command));

    private static Step Mistake(string name, int goal, string kind, string condition) => new(name, goal, async meter =>
    {
        await meter.DeleteAsync(kind, condition);
        return await meter.TimeAsync($"{meter.Search}; $found");
    });

    private static Step Undo(string name, int goal, string command) => new(name, goal, meter =>
        meter.RequireRightAsync(() => meter.TimeBesideWritesAsync($"$found | {command}", meter.Search)));

    private static async Task<SizeCost> RecoverAsync(SizeMeter meter)
    {
        await meter.DeleteAsync("host", "host = 'host-00008'");
        return await meter.RequireRightAsync(
            () => meter.TimeAsync("$found | Restore-PgPointInTime -Exclusive", meter.Search));
    }

    private static async Task<SizeCost> RebuildAsync(SizeMeter meter)
    {
        var right = await meter.ChecksumAsync();
        await meter.TimeAsync("Backup-DrConfiguration; Test-PgBackRestStanza");
        await meter.Lab.KillAsync(LargeLab.Host);
        await meter.Lab.ReplaceAsync(LargeLab.Host);
        var cost = await meter.TimeAsync("Restore-DrCluster");
        return await meter.ChecksumAsync() == right ? cost : throw new InvalidOperationException("rows have changed");
    }

    private sealed record Step(string Name, int Goal, Func<SizeMeter, Task<SizeCost>> MeasureAsync);
}
