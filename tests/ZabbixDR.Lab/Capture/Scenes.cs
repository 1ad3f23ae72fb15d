namespace ZabbixDR.Lab;

/// <summary>What happens on the lab for the manual's sample output, and which page shows which command.</summary>
internal sealed class Scenes(TwoSiteLab lab, string module, Phases phases, CancellationToken cancellation)
{
    private const string Start = "docs/guide/getting-started.md";
    private const string Steps = "docs/guide/single-steps.md";
    private const string SiteLost = "docs/recovery/site-lost.md";
    private const string Failover = "Invoke-DrFailover -To B -Fenced A";
    private const string HostsScript = "tests/ZabbixDR.Lab/Capture/change-hosts.ps1";

    private readonly Terminal _terminal = new(lab, module, cancellation);

    public static OrderedDictionary<string, Func<Scenes, Task>> Parts { get; } = new()
    {
        ["start"] = scenes => scenes.GetStartedAsync(),
        ["data"] = scenes => scenes.DeleteDataAsync(),
        ["point-in-time"] = scenes => scenes.RecoverDatabaseAsync(),
        ["etcd"] = scenes => scenes.LoseEtcdDataAsync(),
        ["site"] = scenes => scenes.LoseSiteAsync(),
        ["rebuild"] = scenes => scenes.RebuildSiteAsync(),
    };

    /// <summary>Makes the deployment ready, as the demo does.</summary>
    public Task PrepareAsync()
    {
        DemoTopology.Write(lab);
        return phases.RunAsync("settings and first backups", () => _terminal.TypeAsync(
            $"& '{Repository.In(Demo.PrepareScript)}'",
            "Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration"));
    }

    private async Task GetStartedAsync()
    {
        await ShowAsync("Invoke-PgBackRestBackup -Type Full", Steps);
        await ShowAsync("Invoke-PgRestoreDrill", Steps);
        await ShowAsync("Test-DrReadiness -Summary", Start);
        await _terminal.TypeAsync("Export-DrReport ./report.html");
        await Prerequisites.EnsureBrowserAsync(phases, cancellation);
        await phases.RunAsync("picture of the report", () => new ExternalCommand(
            "chromium", "--headless", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--window-size=1000,1100",
            "--disable-background-networking", $"--user-data-dir={lab.Folder}/browser",
            $"--screenshot={Repository.In("docs/guide/report.png")}", $"file://{lab.OperatorFolder}/report.html")
        {
            Limit = TimeSpan.FromMinutes(2),
        }.RunCheckedAsync(cancellation));
    }

    private async Task DeleteDataAsync()
    {
        await lab.Edge.StartAsync(phases, cancellation);
        await InZabbixAsync("Create");
        await InZabbixAsync("Delete");
        await ShowAsync("Find-PgRecoveryTarget -After 5m -User Admin -ArchiveWal", "docs/recovery/data-deleted.md");
        await ShowAsync("Restore-ZabbixHost web01", "docs/recovery/restore-host.md");

        await InZabbixAsync("Disable");
        await ShowAsync(
            "$mistake = Find-PgRecoveryTarget -After 5m -User Admin -All -ArchiveWal", "docs/recovery/undo-change.md");

        await lab.QueryAsync(await lab.LeaderAsync(cancellation), "zabbix", $"DROP TABLE {Demo.Table}", cancellation);
        await ShowAsync(
            "$mistake = Find-PgRecoveryTarget -After 5m -ExcludeHousekeeping -ArchiveWal",
            "docs/recovery/restore-table.md");
    }

    private async Task RecoverDatabaseAsync()
    {
        await lab.Edge.StartAsync(phases, cancellation);
        await InZabbixAsync("Create");
        await InZabbixAsync("Delete");
        await ShowAsync(
            "$mistake = Find-PgRecoveryTarget -After 5m -Name web01 -ArchiveWal", "docs/recovery/point-in-time.md");
        await lab.Edge.StopAsync(cancellation);
        await lab.WaitHealthyAsync(cancellation: cancellation);
    }

    private async Task LoseEtcdDataAsync()
    {
        var data = $"{lab.HostPaths.EtcdData}/member";
        await Task.WhenAll(lab.Plan.WithRole(LabPlan.EtcdRole).Select(member => lab.ExecCheckedAsync(
            member.Name,
            ["sh", "-c", """systemctl kill -s KILL etcd; systemctl stop etcd; rm -r "$0" """, data],
            cancellation: cancellation)));
        await ShowAsync("Restore-EtcdSnapshot -Fresh", "docs/recovery/etcd-data-lost.md");
        await lab.WaitHealthyAsync(cancellation: cancellation);
    }

    private async Task LoseSiteAsync()
    {
        await lab.KillAsync("A", cancellation);

        // By then the standby has noticed, as it has when a person looks.
        await Task.Delay(TimeSpan.FromSeconds(30), cancellation);
        await ShowAsync("Get-DrScenario", "README.md", SiteLost);
        await ShowAsync(Failover, "README.md");
    }

    private async Task RebuildSiteAsync()
    {
        // Without the part before this one, the site still runs.
        if (lab.IsRunning("pg-siteA"))
        {
            await lab.KillAsync("A", cancellation);
            await phases.RunAsync("failover", () => _terminal.TypeAsync(Failover));
        }

        await phases.RunAsync("new hosts at site A", () => lab.ReplaceAsync("A", cancellation));
        await ShowAsync("Restore-DrSite A", "docs/recovery/host-lost.md");
        await lab.WaitHealthyAsync(cancellation: cancellation);
        await ShowAsync("Invoke-DrSwitchback A", SiteLost);
    }

    private Task<string> InZabbixAsync(string action) => _terminal.TypeAsync(
        $"& '{Repository.In(HostsScript)}' {action} {lab.Plan.Host("zbx-siteA").Address}");

    private Task ShowAsync(string firstCommand, params string[] pages) => phases.RunAsync(firstCommand, async () =>
    {
        var blocks = pages.Select(page => new ConsoleBlock(Repository.In(page), firstCommand)).ToList();
        var screen = await _terminal.TypeAsync(blocks[0].Commands);
        blocks.ForEach(block => block.Replace(screen));
    });
}
