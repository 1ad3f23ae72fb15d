namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class MajorUpgradeTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string UpgradeStanza = "Initialize-PgBackRestStanza -Upgrade";
    private const string Drill = "Invoke-PgRestoreDrill -Immediate";

    [ProgramFact("micromamba", "pwsh")]
    public async Task After_a_second_attempt_the_advice_leads_to_readiness_and_each_kind_of_target_is_reached()
    {
        await ConnectAsync(Lab.TopologyFile);
        var before = DateTimeOffset.UtcNow;
        await TypeAsync(Drill);
        await new LabPgBackRest(Lab).ArchiveWalAsync("pg-siteA");

        var upgrade = new MajorUpgrade(Lab);
        await upgrade.UpgradePrimaryAsync();
        await ConnectAsync(Fixture.TopologyWith(upgrade.TopologyChange));
        await TypeAsync(UpgradeStanza);
        var primary = await upgrade.UpgradePrimaryAsync();
        await AdviceAsync(UpgradeStanza);
        await ExpectAsync($"({UpgradeStanza}).Change", "Upgraded");
        await upgrade.StartStandbysAsync();
        await AdviceAsync("Invoke-PgBackRestBackup -Type Full");
        await TypeAsync("Invoke-PgBackRestBackup -Type Full; Save-EtcdSnapshot; Backup-DrConfiguration");
        await Lab.WaitHealthyAsync();

        await ExpectAsync("Get-PgBackRestBackup", "earlier database");
        await ExpectAsync("Get-PgRecoveryWindow", "earlier");
        await ExpectAsync("(Test-DrReadiness recovery.drill).Finding", "earlier database");
        await ExpectErrorAsync($"Restore-PgPointInTime '{before:O}' -WhatIf", "before a major upgrade");
        await ExpectAsync($"$null = {Drill}; (Test-DrReadiness recovery.drill).Status", "Pass");
        const string Earlier = "Get-PgBackRestBackup | Where-Object IsOfEarlierDatabase | Select-Object -First 1";
        await ExpectAsync($"({Earlier} | Invoke-PgRestoreDrill).Passed", "True");
        await ExpectAsync("(Test-DrReadiness recovery.drill).Status", "Pass");
        await ExpectNoFailureAsync("Test-DrReadiness");
        await RecoverAsync(primary);

        // This time, the attempt that is discarded has backups.
        await upgrade.UpgradePrimaryAsync();
        await ExpectErrorAsync(UpgradeStanza, $"{UpgradeStanza} -Force");
        await ExpectAsync($"({UpgradeStanza} -Force).Change", "Upgraded");
    }

    [ProgramFact("micromamba", "pwsh")]
    public async Task A_cluster_is_rolled_back_to_a_kept_backup_of_the_old_version()
    {
        string[] keep = ["    diff: 3\n", "    diff: 3\n    keep: true\n"];
        await ConnectAsync(Fixture.TopologyWith(keep));
        await TypeAsync("Install-PgBackRestConfiguration -Merge; Backup-DrConfiguration");
        await QueryAsync("CREATE TABLE marks AS SELECT 'kept' AS mark");
        await TypeAsync("$global:kept = Invoke-PgBackRestBackup Full -Keep");
        var upgrade = new MajorUpgrade(Lab);
        await upgrade.UpgradePrimaryAsync();
        await ConnectAsync(Fixture.TopologyWith([.. keep, .. upgrade.TopologyChange]));
        await TypeAsync($"Install-PgBackRestConfiguration -Merge; {UpgradeStanza}; Invoke-PgBackRestBackup Full");
        await upgrade.StartStandbysAsync();
        await TypeAsync("Backup-DrConfiguration; Save-EtcdSnapshot");
        await QueryAsync("INSERT INTO marks VALUES ('undone')");

        await ExpectErrorAsync("$kept | Restore-PgPointInTime", "Stop Zabbix, Patroni and etcd on all nodes");
        await ExpectErrorAsync("$kept | Restore-DrCluster", "Only PostgreSQL");
        await upgrade.StopAllAsync();
        await ConnectAsync(Fixture.TopologyWith(keep));
        await ExpectAsync("(Restore-DrCluster -Immediate -BackupSet $kept.Label).ToDo", "Protect-PgBackRestBackup");

        await Lab.WaitHealthyAsync();
        Assert.Equal("kept", await QueryAsync("SELECT mark FROM marks"));
        await TypeAsync("Backup-DrConfiguration; Save-EtcdSnapshot");
        await ExpectAsync("(Invoke-PgRestoreDrill).Passed", "True");
        await ExpectNoFailureAsync("Test-DrReadiness");
        await ExpectNoFailureAsync("Test-PgBackRestRepository");
    }

    private async Task RecoverAsync(string primary)
    {
        var xid = await QueryAsync("CREATE TABLE marks AS SELECT 'kept' AS mark; SELECT xmin FROM marks");
        var (time, lsn) = (DateTimeOffset.UtcNow, await QueryAsync("SELECT pg_current_wal_lsn()"));
        await TypeAsync("New-PgRestorePoint good");
        await QueryAsync("INSERT INTO marks VALUES ('undone')");
        await new LabPgBackRest(Lab).ArchiveWalAsync(primary);
        foreach (var target in new[] { $"'{time:O}'", $"-TargetXid {xid}", $"-TargetLsn {lsn}", "-Latest" })
        {
            await ExpectAsync($"(Test-PgRecoveryTarget {target}).IsReachable", "True");
        }

        await TypeAsync("Restore-PgPointInTime -TargetName good");

        Assert.Equal("kept", await QueryAsync("SELECT mark FROM marks"));
    }

    private async Task<string> QueryAsync(string sql) => await Lab.QueryAsync(await Lab.LeaderAsync(), "postgres", sql);
}
