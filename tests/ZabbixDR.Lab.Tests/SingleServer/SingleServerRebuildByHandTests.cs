namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The runbook is exported once. Then each disaster happens, with no reset between them, and only the printed commands
/// recover from it.
/// </summary>
[Trait(TestRun.GenerationTrait, "single")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "4")]
public sealed class SingleServerRebuildByHandTests(LabFixture fixture, ITestOutputHelper output)
    : SingleServerRebuildChain(fixture)
{
    private const string ZabbixFile = "/etc/zabbix/zabbix_server.conf";
    private RunbookAnswers _answers = null!;

    private string Folder => Path.GetDirectoryName(TopologyFile)!;

    private string Zabbix => Lab.Plan.WithRole(LabPlan.ZabbixRole).First().Name;

    [Fact]
    public async Task The_printed_commands_recover_from_each_disaster_and_every_confirmed_row_is_accounted_for()
    {
        BeginBackups();
        Run($"Backup-DrConfiguration; Export-DrRunbook {Folder}/runbook -WarningAction Stop");
        _answers = await RunbookAnswers.ReadAsync(Lab);
        _answers.ArchiveKey = (await File.ReadAllTextAsync(Path.Combine(Folder, "configuration.key"))).Trim();
        _answers.DamagedFile = ZabbixFile;

        await DeleteDataAsync();
        await DamageDatabaseAsync();
        await Section("backups-fail").UntilAsync();
        await LoseDatabaseHostAsync();

        await Lab.ExecCheckedAsync(
            Zabbix, "sh", "-c", $"echo DBName=wrong >>{ZabbixFile}; systemctl stop zabbix-server");
        await WithArchiveAsync("configuration-damaged", "Compare the file", Zabbix);
        await RequireServiceAsync();
        if (Zabbix != Host)
        {
            await Lab.ReplaceAsync(Zabbix);
            await WithArchiveAsync("host-lost", "Unpack the archive", Zabbix);
            await RequireServiceAsync();
        }
    }

    private async Task DeleteDataAsync()
    {
        await Task.Delay(TimeSpan.FromSeconds(2));
        await QueryAsync("ALTER SYSTEM SET work_mem = '5MB'");
        var (kept, tags) = (Rows.Count, await QueryAsync("SELECT count(*) FROM item_tag"));
        _answers.Target = DateTimeOffset.UtcNow;
        await QueryAsync("DROP TABLE item_tag");

        await Section("data-deleted").UntilAsync();

        await RequireServiceAsync(lostAfter: kept);
        await RequireNoRecoverySettingAsync();
        Assert.Equal(tags, await QueryAsync("SELECT count(*) FROM item_tag"));
        Assert.Equal("5MB", await QueryAsync("SHOW work_mem"));
    }

    // Two segments are not archived: a complete one, and the one that was being written.
    private async Task DamageDatabaseAsync()
    {
        await ShellAsync("runuser -u postgres -- pgbackrest stop");
        await QueryAsync("CREATE TABLE unarchived (); SELECT pg_switch_wal()");
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        await ShellAsync($"systemctl kill --signal=KILL {Unit}; rm -r {Lab.HostPaths.PostgresData}/base");
        await ShellAsync("runuser -u postgres -- pgbackrest start");

        await Section("database-damaged").UntilAsync();

        await RequireServiceAsync();
        await RequireNoRecoverySettingAsync();
    }

    private async Task LoseDatabaseHostAsync()
    {
        var archived = await ArchiveWalAsync();
        await Lab.ReplaceAsync(Host);

        await Section("everything-lost", Host).UntilAsync();

        await RequireServiceAsync(lostAfter: archived);
        await RequireNoRecoverySettingAsync();
        await Lab.KillAsync(Host);
        await Lab.StartAsync(Host);
        await RequireServiceAsync();
    }

    // The page says in words where to copy the archive.
    private async Task WithArchiveAsync(string section, string step, string host)
    {
        var archive = Directory.GetFiles(Path.Combine(Folder, "zabbix-config"), "zabbix-config-*.enc").Single();
        File.Copy(archive, Lab.HostFile(Host, "/root/config.enc"), overwrite: true);
        var typist = Section(section, host);
        await typist.UntilAsync(step);
        if (host != Host)
        {
            File.Copy(Lab.HostFile(Host, "/root/config.tar.gz"), Lab.HostFile(host, "/root/config.tar.gz"));
        }

        await typist.UntilAsync();
    }

    private Typist Section(string name, params string[] newHosts) => new(
        (host, argv, limit, input) => Lab.ExecAsync(host, argv, limit, input),
        File.ReadAllText(Path.Combine(Folder, "runbook", $"{name}.md")),
        _answers.Answer,
        output.WriteLine)
    {
        NewHosts = newHosts,
        Limit = TimeSpan.FromMinutes(2),
    };
}
