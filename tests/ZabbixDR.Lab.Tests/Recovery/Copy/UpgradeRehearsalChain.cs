namespace ZabbixDR.Lab.Tests;

/// <summary>A drill rehearses the upgrade from Zabbix 6.0 to 7.0, on either layout.</summary>
public abstract class UpgradeRehearsalChain(LabFixture fixture) : RecoveryChain(fixture)
{
    private protected ZabbixReleases Releases => new(Lab);

    protected async Task<string> QueryAsync(string sql) => await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", sql);

    protected async Task RehearseAsync(string node)
    {
        var program = await Releases.UnpackAsync(node, folder: "/root/zabbix-new");
        var drill = $"Invoke-PgBackRestBackup Incr | Invoke-PgRestoreDrill -Immediate -Skip Amcheck -Node {node}";
        Refuse($"{drill} -ZabbixProgram /opt/none", "DrillPlaceMissing", "it has no program /opt/none");

        await QueryAsync("CREATE VIEW inventory AS SELECT host, lastaccess FROM hosts");
        Refuse($"{drill} -ZabbixProgram {program} -OutVariable failed", "ZabbixRehearsalFailed", "06010097", "view");
        var failed = Assert.Single(Run("$failed").As<PgRestoreDrill>());
        Assert.False(failed.Passed);
        Assert.Equal((6000000, 6010097), (failed.Zabbix!.SchemaBefore, failed.Zabbix.FailedPatch));
        Assert.Contains("inventory depends on column lastaccess", failed.Zabbix.SqlError, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Pass, Assert.Single(Run("Test-DrReadiness recovery.drill").As<DrCheck>()).Status);

        await QueryAsync("DROP VIEW inventory");
        var good = Assert.Single(Run($"{drill} -ZabbixProgram {program}").As<PgRestoreDrill>());
        Assert.EndsWith("runs and stores values", good.Checks[^1].Finding, StringComparison.Ordinal);
        Assert.Equal((6000000, ZabbixReleases.NewSchema), (good.Zabbix!.SchemaBefore, good.Zabbix.SchemaAfter));
        Assert.True(good.Zabbix is { UpgradeDuration.Ticks: > 0, WalWritten: > 1 << 20, DatabaseGrowth: > 0 });

        Assert.Equal("6000000", await QueryAsync("SELECT mandatory FROM dbversion"));
        await RequireServiceAsync();
    }
}

[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class ClusterRehearsalTests(LabFixture fixture) : UpgradeRehearsalChain(fixture)
{
    [Fact]
    public async Task An_upgrade_is_rehearsed_on_the_standby_while_both_servers_run()
    {
        await Releases.BecomeOldAsync();
        await AdoptAsync();
        await RehearseAsync("pg-siteB");
    }
}

[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "single")]
public sealed class SingleServerRehearsalTests(LabFixture fixture) : UpgradeRehearsalChain(fixture)
{
    private const string Host = "zabbix";
    private const string Settings = "/etc/zabbix/zabbix_server.conf";

    [Fact]
    public async Task An_upgrade_is_rehearsed_with_TimescaleDB_and_only_the_installed_server_counts_for_the_backup()
    {
        await Releases.BecomeOldAsync();
        await UseTimescaleAsync();
        Discover();
        await ProtectAsync("/mnt/backup/pgbackrest -RepositorySite external");
        await RehearseAsync(Host);

        const string Drill = "Invoke-PgRestoreDrill -Latest -Skip Amcheck -StartZabbix";
        Assert.Equal("6.0.14", Assert.Single(Run(Drill).As<PgRestoreDrill>()).Zabbix!.Version);

        await ShellAsync($"echo CacheSize=60G >>{Settings}");
        Refuse(Drill, "DrillPlaceMissing", "of memory available");
        await ShellAsync($"echo CacheSize=128K >>{Settings}");
        Refuse(Drill, "RestoreDrillFailed", "please increase CacheSize");
        await ShellAsync($"sed -i '/^CacheSize/d; /^AllowUnsupported/d' {Settings}");
        Refuse(Drill, "RestoreDrillFailed", "PostgreSQL 17");
        Assert.Contains("drill.zabbix-start", Findings("recovery.drill"), StringComparison.Ordinal);
    }

    private async Task UseTimescaleAsync()
    {
        var package = Assert.Single(Directory.GetFiles(ExtensionPackages.Folder, "*timescaledb*.deb"));
        File.Copy(package, Lab.HostFile(Host, "/var/tmp/extension.deb"));
        await ShellAsync(
            "systemctl stop zabbix-server; dpkg-deb -x /var/tmp/extension.deb /; "
            + "pg_conftool set shared_preload_libraries timescaledb; systemctl restart postgresql@17-main");
        await QueryAsync(
            """
            CREATE EXTENSION timescaledb;
            SELECT create_hypertable(name::regclass, 'clock', chunk_time_interval => 86400, migrate_data => true)
            FROM unnest('{history, history_uint, history_log, history_text, history_str, trends, trends_uint}'::text[])
                name;
            UPDATE config SET db_extension = 'timescaledb', hk_history_global = 1, hk_trends_global = 1
            """);
        await Releases.StartAsync(Host);
    }

    private Task<CommandOutcome> ShellAsync(string line) => Lab.ExecCheckedAsync(Host, "sh", "-ec", line);
}
