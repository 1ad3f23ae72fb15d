using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>Recoveries from kept sets, after the later WAL and the history files have expired.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "8")]
public sealed class KeptSetRecoveryTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Second = "/mnt/backup/second";

    private static readonly string[] s_twoRepositories =
    [
        "  repository:\n    type: posix\n    path: /mnt/backup/pgbackrest\n    site: external\n",
        "  repositories:\n    1: { type: posix, path: /mnt/backup/pgbackrest }\n"
            + $"    2: {{ type: posix, path: {Second} }}\n",
    ];

    private LabPgBackRest BackRest => new(Lab);

    [Fact]
    public async Task Kept_sets_serve_each_recovery_and_outlive_the_loss_of_every_host()
    {
        var (full, incremental) = await KeepAndPassAsync();
        var pipeFull = $"Get-PgBackRestBackup -Label {full}";
        await OnServersAsync("rm -f /var/lib/zabbixdr/*drill-zabbix-cluster.json");

        await ExpectAsync($"({pipeFull} | Invoke-PgRestoreDrill -Skip Amcheck, Checksums).Passed", "True");
        await ExpectAsync($"(Invoke-PgRestoreDrill -BackupSet {incremental} -Skip Amcheck, Checksums).Passed", "True");
        await ExpectAsync("(Invoke-PgRestoreDrill -NextKeptSet -Skip Amcheck, Checksums).Passed", "True");
        await ExpectAsync("(Test-DrReadiness recovery.kept-drill).Finding", "3 of 3 kept backups have passed");
        await OnServersAsync("test ! -e /var/lib/zabbixdr/drill-zabbix-cluster.json");
        await TypeAsync($"{pipeFull} | Restore-PgTable kept -NewName of_full");
        await TypeAsync($"Restore-PgTable kept -NewName of_incremental -Immediate -BackupSet {incremental}");
        Assert.Equal("100", await QueryAsync("SELECT count(*) FROM of_full"));
        Assert.Equal("200", await QueryAsync("SELECT count(*) FROM of_incremental"));
        var advice = $"-Immediate -BackupSet {full} -Repository 2";
        await ExpectErrorAsync($"{pipeFull} | Restore-PgPointInTime -Latest", advice);
        await ExpectErrorAsync($"Restore-PgPointInTime ({pipeFull}).StoppedAt.AddSeconds(3)", advice);

        var abandoned = await TimelineAsync();
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites) await Lab.ReplaceAsync(site);
        await ExpectErrorAsync($"Restore-DrCluster -BackupSet {full}", advice);
        var said = await TypeAsync($"(Restore-DrCluster {advice}).ToDo");

        Assert.Contains("Install-DrSchedule", said, StringComparison.Ordinal);
        await RequireRecoveredAsync(rows: 100, abandoned);
        await ExpectAsync("'for replicas: ' + (Get-PgBackRestBackup -Latest).Repository", "for replicas: 1");
        await OnServersAsync("test $(grep -c '^repo[12]-retention-.*=9999999$' /etc/pgbackrest/pgbackrest.conf) = 4");
        await BackRest.RunAsync(await Lab.LeaderAsync(), "--stanza=zabbix-cluster", "expire");
        await TypeAsync("Install-PgBackRestConfiguration -Merge; Backup-DrConfiguration");
        await PassRetentionAsync();

        // The timeline of this set is in the cluster's history no more.
        abandoned = await TimelineAsync();
        var recover = $"Get-PgBackRestBackup -Label {incremental} | Restore-PgPointInTime";
        await ExpectAsync($"({recover}).Impact", "of commits lost");

        await RequireRecoveredAsync(rows: 200, abandoned);
        await TypeAsync("Invoke-PatroniSwitchover");
        await PassRetentionAsync();
        await BackRest.ArchiveWalAsync(await Lab.LeaderAsync());
        await ExpectAsync("(Invoke-PgRestoreDrill -Latest -Skip Amcheck, Checksums).Passed", "True");
        await ExpectAsync($"({pipeFull} | Test-PgRecoveryTarget).IsReachable", "True");
        await ExpectNoFailureAsync("Test-DrReadiness recovery.timeline");
    }

    // The archive before the kept sets is older than the setting that keeps them.
    private async Task<(string Full, string Incremental)> KeepAndPassAsync()
    {
        await Lab.ExecCheckedAsync("pg-siteA", "install", "-d", "-o", "postgres", "-g", "postgres", Second);
        await ConnectAsync(Fixture.TopologyWith(s_twoRepositories));
        await TypeAsync("Install-PgBackRestConfiguration -Merge; Initialize-PgBackRestStanza; Backup-DrConfiguration");
        await ConnectAsync(Fixture.TopologyWith([.. s_twoRepositories, "full: 2\n", "full: 1\n    keep: true\n"]));
        await TypeAsync("Install-PgBackRestConfiguration -Merge");
        await QueryAsync("CREATE TABLE kept AS SELECT generate_series(1, 100) n");
        var full = await TypeAsync("(Invoke-PgBackRestBackup Full -Repository 2 -Keep 3>$null 6>$null).Label");
        await QueryAsync("INSERT INTO kept SELECT generate_series(101, 200)");
        await BackRest.ArchiveWalAsync(await Lab.LeaderAsync());
        await SwitchOverAsync();
        var incremental = await TypeAsync("(Invoke-PgBackRestBackup Incr -Repository 1 -Keep 3>$null 6>$null).Label");
        await QueryAsync("DELETE FROM kept");
        await SwitchOverAsync();
        await SwitchOverAsync();
        await PassRetentionAsync();
        await TypeAsync("Backup-DrConfiguration");

        var histories = await Lab.ExecCheckedAsync("pg-siteA", "find", "/mnt/backup/", "-name", "0*.history");
        Assert.Equal(
            [$"{await TimelineAsync():X8}.history"],
            histories.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Path.GetFileName).Distinct());
        return (full, incremental);
    }

    private async Task SwitchOverAsync()
    {
        await TypeAsync("Invoke-PatroniSwitchover");
        await Lab.WaitHealthyAsync();
    }

    private async Task PassRetentionAsync()
    {
        await TypeAsync("Invoke-PgBackRestBackup Full -Repository 1; Invoke-PgBackRestBackup Full -Repository 2");
        await BackRest.RunAsync(await Lab.LeaderAsync(), "--stanza=zabbix-cluster", "expire");
        await ExpectAsync("'new: ' + @(Get-PgBackRestBackup | Where-Object -Not IsPastRetention).Count", "new: 2");
        await ExpectAsync("'kept: ' + @(Get-PgBackRestBackup | Where-Object KeptAs -eq Protected).Count", "kept: 2");
    }

    // The recovery begins one timeline, and Patroni's promotion may begin another. Neither may have been used before.
    private async Task RequireRecoveredAsync(int rows, int abandoned)
    {
        await Lab.WaitHealthyAsync();
        Assert.Equal($"{rows}", await QueryAsync("SELECT count(*) FROM kept"));
        Assert.InRange(await TimelineAsync(), abandoned + 1, abandoned + 2);
        await OnServersAsync(
            $"test -z \"$(find /mnt/backup/ {Lab.HostPaths.PostgresData}/pg_wal/ -type f -empty "
            + "'(' -name '*.history' -o -name RECOVERYHISTORY ')')\"");
    }

    private async Task<int> TimelineAsync() => int.Parse(
        (await QueryAsync("SELECT pg_walfile_name(pg_current_wal_lsn())"))[..8],
        NumberStyles.HexNumber,
        CultureInfo.InvariantCulture);

    private async Task<string> QueryAsync(string query) =>
        await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", query);
}
