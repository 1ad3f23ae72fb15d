using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>The data is that of a real Zabbix 6.0, and the host gets the lab's newer packages.</summary>
[Trait("Category", "Extended")]
public sealed class SingleServerNewerZabbixTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string Kept = "Get-PgBackRestBackup | Where-Object KeepReason -like 'before-upgrade*'";

    private ZabbixReleases Releases => new(Lab);

    [Fact]
    [Trait(TestMethod.MinutesTrait, "4")]
    public async Task A_rebuild_upgrades_only_with_consent_and_its_backup_rolls_the_upgrade_back()
    {
        await BeginWithOldZabbixAsync();
        await ReplaceHostAsync();
        Refuse("Restore-DrCluster", "ZabbixWouldUpgrade", "-UpgradeSchema", "Nothing was changed");
        var plan = Assert.Single(Run("New-DrPlan { Restore-DrCluster -UpgradeSchema }").As<DrPlan>());

        var runs = Run("Restore-DrCluster -UpgradeSchema");

        var upgrade = $"from 6.0 to {ZabbixReleases.New}";
        Assert.Contains(plan.Observed, fact => fact.Value.Contains(upgrade, StringComparison.Ordinal));
        Assert.Contains(runs.Warnings, text => text.Contains(upgrade, StringComparison.Ordinal));
        var kept = Assert.Single(Run(Kept).As<PgBackRestBackup>());
        Assert.Contains(runs.As<DrRun>()[^1].ToDo, task => task.Contains(kept.Label, StringComparison.Ordinal));
        await RequireValueAsync($"{ZabbixReleases.NewSchema}");
        Run("1..2 | ForEach-Object { Invoke-PgBackRestBackup Full }");

        Run($"{Kept} | Restore-PgPointInTime -LeaveZabbixStopped");

        await RequireStoppedAfterRebootAsync();
        await Releases.InstallAsync(Host, ZabbixReleases.Old);
        await ShellAsync("systemctl start zabbix-server");
        await RequireValueAsync("6000000");
        await RebootAsync();
        await RequireValueAsync("6000000");
        Assert.Equal("", await ShellAsync("systemctl show --value -p DropInPaths zabbix-server"));

        Run("Restore-PgPointInTime -Latest -LeaveZabbixStopped");
        Assert.Equal("enabled", await ShellAsync("systemctl is-enabled zabbix-server"));
    }

    [Fact]
    [Trait(TestMethod.MinutesTrait, "2")]
    public async Task A_Zabbix_that_a_rebuild_leaves_stopped_upgrades_only_when_it_is_started_by_hand()
    {
        await BeginWithOldZabbixAsync();
        await ReplaceHostAsync();

        var run = Run("Restore-DrCluster -LeaveZabbixStopped").As<DrRun>()[^1];

        await RequireStoppedAfterRebootAsync();
        var advice = Assert.Single(run.ToDo, task => task.Contains("systemctl", StringComparison.Ordinal));
        await ShellAsync(advice[advice.IndexOf("systemctl", StringComparison.Ordinal)..]);
        await RequireValueAsync($"{ZabbixReleases.NewSchema}");
    }

    [Fact]
    [Trait(TestMethod.MinutesTrait, "2")]
    public async Task No_restart_and_no_rollback_starts_a_newer_server_that_the_unit_has_got_meanwhile()
    {
        const string DropIn = "/etc/systemd/system/zabbix-server.service.d/new.conf";
        await BeginWithOldZabbixAsync();
        var program = await Releases.UnpackAsync(Host);
        await ShellAsync(
            $@"printf '[Service]\nExecStart=\nExecStart={program} -f\n' | install -Dm644 /dev/stdin {DropIn}; "
            + "systemctl daemon-reload");

        await ShellAsync("echo '#' >>/etc/zabbix/zabbix_server.conf");
        Refuse(
            "Restore-DrConfiguration -Path /etc/zabbix/zabbix_server.conf -RestartService", "StepFailed",
            "It was not restarted");
        Run("Get-DrRun | Where-Object Status -eq Failed | Stop-DrRun");
        var said = Run(
            "try { Restore-PgPointInTime -Latest -StopFirst -ErrorAction Stop } catch { \"$_\" }").Output[^1];

        await RequireStoppedAfterRebootAsync();
        await ShellAsync($"rm {DropIn}; systemctl daemon-reload");
        Run(Assert.Single(Regex.Matches($"{said}", @"(?<=resume with: )Resume-DrRun [\w-]+")).Value);
        await RequireValueAsync("6000000");
    }

    private async Task BeginWithOldZabbixAsync()
    {
        await Releases.BecomeOldAsync();
        BeginBackups();
        ChangeTopology(text => text.Replace("    full: 2\n", "    full: 2\n    keep: true\n"));
        Run("Install-PgBackRestConfiguration -Merge; Backup-DrConfiguration");
        await ArchiveWalAsync();
    }

    private async Task ReplaceHostAsync()
    {
        await Lab.KillAsync(Host);
        await Lab.ReplaceAsync(Host);
        ConnectToNewHost();
    }

    private async Task RebootAsync()
    {
        await ShellAsync("systemctl stop zabbix-server");
        await Lab.KillAsync(Host);
        await Lab.StartAsync(Host);
        await Lab.ExecAsync(Host, "systemctl", "is-system-running", "--wait");
    }

    private async Task RequireStoppedAfterRebootAsync()
    {
        await RebootAsync();
        Assert.Equal("0", await ShellAsync("systemctl show --value -p ExecMainPID zabbix-server"));
        await WaitForAsync("SELECT mandatory = 6000000 FROM dbversion");
    }

    private async Task RequireValueAsync(string schema)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await WaitForAsync($"SELECT count(*) > 0 FROM history WHERE clock > {now}");
        Assert.Equal(schema, await QueryAsync("SELECT mandatory FROM dbversion"));
    }

    private Task WaitForAsync(string query) => Wait.UntilAsync(
        query,
        TimeSpan.FromMinutes(3),
        async stop => (await Lab.TryQueryAsync(Host, "zabbix", query, stop)).Output.Trim() == "t" ? null : "not yet",
        default);
}
