namespace ZabbixDR.Lab.Tests;

/// <summary>The rebuilds that the chain of recoveries does not have. These tests also hold with two hosts.</summary>
[Trait(TestRun.GenerationTrait, "single")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "4")]
public sealed class SingleServerRebuildTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string ZabbixFile = "/etc/zabbix/zabbix_server.conf";

    private string Zabbix => Lab.Plan.WithRole(LabPlan.ZabbixRole).First().Name;

    [Fact]
    public async Task Each_host_comes_back_at_a_new_address_and_a_server_with_data_is_refused()
    {
        BeginBackups();
        Run("Backup-DrConfiguration");
        Refuse("Restore-DrCluster", "DeploymentNotLost", "takes writes");

        await RebuildOnNewHostAsync(atNewAddress: true);

        if (Zabbix != Host)
        {
            Run("Backup-DrConfiguration");
            ConnectToNewHost(await Lab.ReplaceAtNewAddressAsync(Zabbix));
            Run($"Restore-DrSite -Node {Zabbix}");
            await RequireServiceAsync();
        }
    }

    // The instance of Debian's package does not answer where the topology says, if the two ports differ.
    [Fact]
    public async Task The_first_run_is_planned_although_the_lost_server_had_another_port()
    {
        BeginBackups();
        Run("Backup-DrConfiguration");
        await Lab.ReplaceAsync(Host);
        await ShellAsync(
            $"[ ! -d /etc/postgresql/17 ] || {{ pg_conftool set port 5440; systemctl restart {Unit}; }}");
        ConnectToNewHost();

        Assert.Contains($"Stop {Unit} and block it", Preview("Restore-DrCluster"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rebuild_reaches_a_time_and_then_the_end_of_a_set_and_a_surviving_host_keeps_its_files()
    {
        BeginBackups();
        Run("Backup-DrConfiguration; Invoke-PgBackRestBackup Full");
        var set = Run("Get-PgBackRestBackup").As<PgBackRestBackup>().MaxBy(one => one.StoppedAt)!;
        await Task.Delay(TimeSpan.FromSeconds(2));
        await QueryAsync("CREATE TABLE after_set ()");
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await Task.Delay(TimeSpan.FromSeconds(2));
        await QueryAsync("CREATE TABLE after_target ()");
        await Lab.ExecCheckedAsync(Zabbix, "sh", "-c", $"echo Timeout=7 >>{ZabbixFile}");
        await ArchiveWalAsync();

        await Lab.ReplaceAsync(Host);
        ConnectToNewHost();
        Refuse($"Restore-DrSite -Node {Host}", "DatabaseNotServing", "Restore-DrCluster");
        Run($"Restore-DrCluster -TargetTime '{target:O}'");

        await RequireServiceAsync(lostAfter: kept);
        await RequireNoRecoverySettingAsync();
        Assert.Equal("after_set", await QueryAsync("SELECT relname FROM pg_class WHERE relname LIKE 'after%'"));
        var file = (await Lab.ExecCheckedAsync(Zabbix, "cat", ZabbixFile)).Output;
        Assert.Equal(Zabbix != Host, file.Contains("Timeout=7", StringComparison.Ordinal));

        await Lab.ReplaceAsync(Host);
        ConnectToNewHost();
        Run($"Restore-DrCluster -Immediate -BackupSet {set.Label}");

        await Lab.WaitHealthyAsync();
        await RequireNoRecoverySettingAsync();
        Assert.Equal("", await QueryAsync("SELECT relname FROM pg_class WHERE relname LIKE 'after%'"));
    }
}
