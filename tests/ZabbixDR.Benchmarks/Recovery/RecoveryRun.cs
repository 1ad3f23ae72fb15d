using System.Diagnostics;
using System.Globalization;
using ZabbixDR.Lab;
using ZabbixDR.Lab.Tests;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// One disaster and one recovery from it, while a client writes. The clock starts with the first command. The operator
/// is logged in by then: to each host with ssh, or with the module, which has shown the scenario.
/// </summary>
internal sealed class RecoveryRun(Disaster disaster, ConfirmedRows rows)
{
    /// <summary>The lab of a single server begins without archiving.</summary>
    public const string BeginArchiving =
        "Install-PgBackRestConfiguration; Initialize-PgBackRestStanza -SkipCheck; Enable-PgWalArchiving -Restart";

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(0.5);

    // How long Zabbix and the client may take to write once the last command has ended.
    private static readonly TimeSpan s_afterwards = TimeSpan.FromMinutes(5);

    private TwoSiteLab Lab => disaster.Lab;

    private string Runbook => Path.Combine(Lab.OperatorFolder, "benchmark-runbook");

    public static async Task<RecoveryTimes> MeasureAsync(Disaster disaster, bool byHand)
    {
        RecoveryTimes times;
        await disaster.Lab.WaitHealthyAsync();
        await using (var rows = await ConfirmedRows.BeginAsync(disaster.Lab, s_pause))
        {
            times = await new RecoveryRun(disaster, rows).RunAsync(byHand);
        }

        Console.WriteLine(
            $"  {(byHand ? "by hand" : "ZabbixDR")}: Zabbix writes after {times.Served:0.0} s, "
            + $"{times.Outage:0.0} s without writes, {times.Whole:0.0} s in all"
            + (times.ZabbixDown > 0 ? $", Zabbix down for {times.ZabbixDown:0.0} s" : ""));
        await disaster.CleanUpAsync();
        return times;
    }

    private async Task<RecoveryTimes> RunAsync(bool byHand)
    {
        await using var shell = await OperatorShell.OpenAsync(Lab, Repository.StagedModule, Lab.TopologyFile, default);
        shell.Limit = Disaster.Limit;

        var first = Lab.Plan.Generation.IsSingle ? BeginArchiving : "Save-EtcdSnapshot";
        const string Backups = "Backup-DrConfiguration; Invoke-PgBackRestBackup Full";
        (await shell.TypeAsync($"Export-DrRunbook '{Runbook}' -Force; {first}; {Backups}")).OrThrow();
        var (answers, primary) = (await RunbookAnswers.ReadAsync(Lab), await Lab.LeaderAsync());
        await disaster.CauseAsync(shell);
        answers.Target = disaster.Target;
        return byHand ? await ByHandAsync(answers, primary) : await WithModuleAsync(shell);
    }

    private async Task<RecoveryTimes> WithModuleAsync(OperatorShell shell)
    {
        var clock = Stopwatch.StartNew();
        (await shell.TypeAsync("Get-DrScenario")).OrThrow();
        var scenario = clock.Elapsed.TotalSeconds;
        return await TimeAsync(async () => (await shell.TypeAsync(disaster.Command)).OrThrow()) with
        {
            Scenario = scenario,
        };
    }

    private async Task<RecoveryTimes> ByHandAsync(RunbookAnswers answers, string primary)
    {
        await using var ssh = new SshShells(Lab);
        await ssh.LogInAsync();
        var page = await File.ReadAllTextAsync(Path.Combine(Runbook, $"{disaster.Section}.md"));
        var typist = new Typist(ssh.RunAsync, page, answers.Answer, _ => { })
        {
            Primary = primary,
            NewHosts = disaster.NewHosts,
            Limit = Disaster.Limit,
        };
        var archive = Directory.GetFiles(Path.Combine(Lab.OperatorFolder, "zabbix-config"), "*.tar.gz").Max();
        return await TimeAsync(async () =>
        {
            // The page says in words where to copy the archive.
            foreach (var host in disaster.NewHosts)
            {
                await ssh.CopyAsync(archive!, host, "/root/config.tar.gz");
            }

            await typist.UntilAsync(disaster.EndsBefore);
        });
    }

    private async Task<RecoveryTimes> TimeAsync(Func<Task> recover)
    {
        using var stop = new CancellationTokenSource();
        var (clock, outageBefore) = (Stopwatch.StartNew(), rows.Outage);
        var began = Stopwatch.GetElapsedTime(0);
        rows.LongestGap = TimeSpan.Zero;
        var (condition, rowsBefore) = (disaster.IsRecovered(DateTimeOffset.UtcNow), rows.Count);
        var served = WhenAsync(() => HoldsAsync(condition));
        var firstRow = WhenAsync(() => Task.FromResult(rows.Count > rowsBefore));
        try
        {
            await recover();
            var whole = clock.Elapsed.TotalSeconds;
            if (!await rows.GrowsAsync(s_afterwards) || !await served.EndsWithinAsync(s_afterwards))
            {
                throw new InvalidOperationException("Zabbix or the client does not write after the recovery");
            }

            // An outage that is too short to be counted must not be reported as none.
            var gaps = rows.Outage > outageBefore ? rows.Outage - outageBefore : rows.LongestGap;
            var outage = disaster.StopsWrites ? await firstRow : gaps.TotalSeconds;
            var stopped = disaster.StopsZabbix ? (await ReadZabbixStopAsync() - began).TotalSeconds : await served;
            return new(await served, outage, whole) { ZabbixDown = await served - stopped };
        }
        finally
        {
            await stop.CancelAsync();
        }

        async Task<double> WhenAsync(Func<Task<bool>> holds)
        {
            while (!await holds())
            {
                await Task.Delay(s_pause, stop.Token);
            }

            return clock.Elapsed.TotalSeconds;
        }
    }

    // The hosts share the monotonic clock with this process.
    private async Task<TimeSpan> ReadZabbixStopAsync()
    {
        string[] show = ["systemctl", "show", "--value", "--property=ActiveExitTimestampMonotonic", "zabbix-server"];
        var answers = await Task.WhenAll(
            Lab.Plan.WithRole(LabPlan.ZabbixRole).Select(host => Lab.ExecCheckedAsync(host.Name, show)));
        return TimeSpan.FromMicroseconds(answers.Min(one => long.Parse(one.Output, CultureInfo.InvariantCulture)));
    }

    private async Task<bool> HoldsAsync(string condition)
    {
        var servers = Lab.Plan.WithRole(LabPlan.PostgresRole).Where(host => Lab.IsRunning(host.Name));
        var query = $"SELECT NOT pg_is_in_recovery() AND {condition}";
        var asking = servers.Select(host => Lab.TryQueryAsync(host.Name, "zabbix", query, default));
        return (await Task.WhenAll(asking)).Any(answer => answer.Output.Trim() == "t");
    }
}
