namespace ZabbixDR.Lab;

/// <summary>What happens on the lab for the manual's sample output, and which page shows which command.</summary>
internal sealed class Scenes(TwoSiteLab lab, string module, Phases phases, CancellationToken cancellation)
{
    /// <summary>The part that runs on a single server. The others run on a cluster.</summary>
    public const string SingleServerPart = "single-server";

    private const string HostsScript = "tests/ZabbixDR.Lab/Capture/change-hosts.ps1";

    // The lab's PowerShell belongs to no package, and its storage looks like a disk of the host.
    private const string LabOnlySettings =
        $$"""

        readiness:
          accepted:
            repository.location: { status: warn, reason: the volume outlives the host, until: 2030-12-31 }
            configuration.location: { status: warn, reason: the volume outlives the host, until: 2030-12-31 }

        configuration:
          exclude: [{{OperatorShell.PowerShellOnHost}}]

        """;

    private readonly Terminal _terminal = new(lab, module, cancellation);

    // A search that begins before the archive does would warn of that. The pages search the last minute.
    private Task _archiveIsOldEnough = Task.CompletedTask;

    public static OrderedDictionary<string, Func<Scenes, Task>> Parts { get; } = new()
    {
        [SingleServerPart] = scenes => scenes.KeepBackupAsync(),
        ["start"] = scenes => scenes.GetStartedAsync(),
        ["data"] = scenes => scenes.FindMistakeAsync(),
        ["site"] = scenes => scenes.LoseSiteAsync(),
    };

    /// <summary>Makes a cluster ready, as the demo does. A single server gets only PowerShell and the module.</summary>
    public async Task PrepareAsync()
    {
        if (lab.Plan.Generation.IsSingle)
        {
            await Lifecycle.LayOutAsync(lab, cancellation);
            OperatorShell.ShareWithHost(new Volumes(lab.Paths), module);
            await lab.StartAsync(lab.Hosts, cancellation);
            await lab.WaitHealthyAsync(cancellation: cancellation);
            return;
        }

        DemoTopology.Write(lab);
        await phases.RunAsync("settings and first backups", () => _terminal.TypeAsync(
            $"& '{Repository.In(Demo.PrepareScript)}'",
            "Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration"));
        _archiveIsOldEnough = Task.Delay(TimeSpan.FromMinutes(1), cancellation);
    }

    private async Task KeepBackupAsync()
    {
        await phases.RunAsync("discovery", () => _terminal.TypeAsync("New-DrTopology ./zabbixdr.yaml -FromNode local"));
        EditTopology(text => text.Replace("\nconfiguration:\n", LabOnlySettings, StringComparison.Ordinal));
        await phases.RunAsync("set-up", () => _terminal.TypeAsync(
            "Initialize-DrDeployment /mnt/backup/pgbackrest -RepositorySite external"));

        EditTopology(text => text.Replace("{ full: 4 }", "{ full: 4, keep: true }", StringComparison.Ordinal));
        await phases.RunAsync("a retention that keeps backups", () => _terminal.TypeAsync(
            "Install-PgBackRestConfiguration -Merge; Install-DrSchedule; Backup-DrConfiguration"));
        await ShowAsync(
            "Invoke-PgBackRestBackup Full -KeepUntil 2030-06-30 -KeepReason 'Before the upgrade'",
            "docs/guide/backups.md");
    }

    private async Task GetStartedAsync()
    {
        await phases.RunAsync("restore drill", () => _terminal.TypeAsync("Invoke-PgRestoreDrill"));
        await ShowAsync("Test-DrReadiness -Summary", "docs/guide/getting-started.md");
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

    private async Task FindMistakeAsync()
    {
        await lab.Edge.StartAsync(phases, cancellation);
        await InZabbixAsync("Create");
        await _archiveIsOldEnough;
        await InZabbixAsync("Delete");
        await ShowAsync("Find-PgRecoveryTarget -After 1m -User Admin -ArchiveWal", "docs/recovery/data-deleted.md");
        await lab.Edge.StopAsync(cancellation);
    }

    private async Task LoseSiteAsync()
    {
        await lab.KillAsync("A", cancellation);

        // By then the standby has noticed, as it has when a person looks.
        await Task.Delay(TimeSpan.FromSeconds(30), cancellation);
        await ShowAsync("Get-DrScenario", "README.md", "docs/recovery/site-lost.md");
    }

    private void EditTopology(Func<string, string> edit)
    {
        var file = Path.Combine(_terminal.Folder, OperatorFolder.TopologyName);
        File.WriteAllText(file, edit(File.ReadAllText(file)));
    }

    private Task<string> InZabbixAsync(string action) => _terminal.TypeAsync(
        $"& '{Repository.In(HostsScript)}' {action} {lab.Plan.Host("zbx-siteA").Address}");

    private Task ShowAsync(string firstCommand, params string[] pages) => phases.RunAsync(firstCommand, async () =>
    {
        var blocks = pages.Select(page => new ConsoleBlock(page, firstCommand)).ToList();
        var screen = await _terminal.TypeAsync(blocks[0].Commands);
        blocks.ForEach(block => block.Replace(screen));
    });
}
