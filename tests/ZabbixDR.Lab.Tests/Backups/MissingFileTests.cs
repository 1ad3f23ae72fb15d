namespace ZabbixDR.Lab.Tests;

/// <summary>A server of a cluster loses the file of a table, and is backed up.</summary>
[Collection(LabTestGroup.Name)]
public sealed class MissingFileTests(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string A = "pg-siteA";
    private const string B = "pg-siteB";
    private const string OldRows = "SELECT count(*) FROM history WHERE clock < 30000";

    [Fact]
    public async Task A_set_that_lacks_a_file_is_reported_and_skipped_and_expires_nothing()
    {
        Run($"Connect-DrDeployment {Lab.TopologyFile}");
        var intact = Run("Invoke-PgBackRestBackup Full").As<PgBackRestBackup>()[0].Label;
        var leader = await Lab.LeaderAsync();
        await QueryAsync(leader, "CREATE UNLOGGED TABLE own AS SELECT 1; CREATE TABLE newest AS SELECT 1; CHECKPOINT");
        var file = await RemoveAsync(leader, "newest");

        Refuse("Invoke-PgBackRestBackup Full", "BackupLacksFiles", $"lacks the file {file},");

        Assert.Contains(file, Findings("backup.page-errors"), StringComparison.Ordinal);
        Assert.Contains($"set: {intact} in", Preview("Restore-PgPointInTime -Latest"), StringComparison.Ordinal);
        Refuse($"Reset-PatroniMember {(leader == A ? B : A)}", "BackupCannotFollow", file);
        Refuse("Remove-PgBackRestBackup", "SoundBackupsNeeded");
    }

    [Theory]
    [InlineData("systemctl start zabbixdr-lab-diff-backup || true")]
    [InlineData("runuser -u postgres -- pgbackrest --stanza=zabbix-cluster --type=diff backup")]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task The_advice_after_a_backup_of_the_damage_ends_with_every_row_on_both_servers(string backup)
    {
        await PrepareAsync(Lab.TopologyFile);
        var file = await LoseHistoryAsync(A);
        await Lab.ExecCheckedAsync(A, "sh", "-c", backup);

        Assert.Contains(file, Findings("backup.page-errors"), StringComparison.Ordinal);
        await FollowAsync($"Invoke-PatroniSwitchover {B}");
        await UntilReplayRecreatesAsync(A, file);
        Refuse($"Reset-PatroniMember {A}", "BackupCannotFollow", file);
        Refuse("Invoke-DrSwitchback A", "ServerLacksData", "history (file");
        await FollowAsync("Invoke-PgBackRestBackup");
        await FollowAsync($"Reset-PatroniMember {A}");
        await FollowAsync(null);
        await Lab.WaitHealthyAsync();
        Run("Invoke-DrSwitchback A");

        await RequireServiceAsync(site: "A");
        Assert.Equal(["20000", "20000"], await Task.WhenAll(QueryAsync(B, OldRows), QueryAsync(A, OldRows)));
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task A_repository_host_notices_the_file_and_its_next_backup_does_not_read_the_damaged_standby()
    {
        var repository = new TlsRepository(Lab);
        await PrepareAsync(await repository.StartAsync());
        var file = await LoseHistoryAsync(A);

        Assert.Contains($"lacks {file}:", await RunJobAsync(repository.Host, "diff-backup"), StringComparison.Ordinal);
        await FollowAsync($"Invoke-PatroniSwitchover {B}");
        await UntilReplayRecreatesAsync(A, file);
        Assert.EndsWith(" 0\n", await RunJobAsync(repository.Host, "full-backup"), StringComparison.Ordinal);
        await FollowAsync($"Reset-PatroniMember {A}");
        await FollowAsync(null);

        Assert.Equal("20000", await QueryAsync(A, OldRows));
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task A_backup_from_a_standby_that_lost_a_file_leads_to_the_rebuild_of_that_standby()
    {
        await QueryAsync(A, "CREATE TABLE still AS SELECT generate_series(1, 20000)");
        await QueryAsync(A, "VACUUM FREEZE still");
        await PrepareAsync(await new TlsRepository(Lab).StartAsync());
        await QueryAsync(B, "CHECKPOINT");
        var file = await RemoveAsync(B, "still");

        Refuse("Invoke-PgBackRestBackup Full", "BackupLacksFiles", file);
        await FollowAsync("Invoke-PgBackRestBackup");
        await FollowAsync($"Reset-PatroniMember {B}");
        await FollowAsync(null);

        Assert.Equal("20000", await QueryAsync(B, "SELECT count(*) FROM still"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task A_site_is_rebuilt_from_a_new_backup_and_never_from_a_damaged_primary()
    {
        await AdoptAsync();
        await QueryAsync(A, "CREATE TABLE still AS SELECT generate_series(1, 20000) n");
        await QueryAsync(A, "CREATE INDEX lost ON still (n); CHECKPOINT");
        await RemoveAsync(A, "lost");
        Refuse("Invoke-PgBackRestBackup Diff", "BackupLacksFiles");
        await Lab.ReplaceAsync(B);

        Refuse($"Restore-DrSite -Node {B}", "ServerLacksData", "lost (file", "REINDEX");
        await QueryAsync(A, "SET synchronous_commit = local; REINDEX INDEX lost");
        var plan = Run($"New-DrPlan {{ Restore-DrSite -Node {B} }}").As<DrPlan>()[0];
        Assert.Contains("lacks the file", plan.Steps[0].Why, StringComparison.Ordinal);
        Run($"Restore-DrSite -Node {B}");

        Assert.Equal("1", await QueryAsync(B, "SELECT count(*) FROM still WHERE n = 7"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task Tables_that_come_and_go_during_backups_raise_no_alarm(bool hasHost)
    {
        const string Space = "/var/lib/postgresql/space";
        var repository = new TlsRepository(Lab);
        await Task.WhenAll(new[] { B, A }.Select(
            host => Lab.ExecCheckedAsync(host, "install", "-d", "-o", "postgres", "-m", "700", Space)));
        await QueryAsync(A, $"CREATE TABLESPACE space LOCATION '{Space}'");
        await PrepareAsync(hasHost ? await repository.StartAsync() : Lab.TopologyFile);
        using var end = new CancellationTokenSource();
        var changes = Task.Run(async () =>
        {
            for (var round = 0; !end.IsCancellationRequested; round++)
            {
                var (table, kind) = ($"t{round % 20}", round % 7 == 0 ? "UNLOGGED" : "");
                var place = round % 3 == 0 ? "space" : "pg_default";
                await QueryAsync(
                    A,
                    $"DROP TABLE IF EXISTS {table}; CREATE TEMP TABLE own AS SELECT 1; "
                        + $"CREATE {kind} TABLE {table} (n int PRIMARY KEY, t text) TABLESPACE {place}; "
                        + $"INSERT INTO {table} SELECT generate_series(1, 999); "
                        + (round > 20 ? $"TRUNCATE t{(round + 9) % 20}; CHECKPOINT" : ""));
                await QueryAsync(A, $"VACUUM {table}");
            }
        });

        foreach (var type in new[] { "full", "diff", "diff", "full", "diff" })
        {
            var log = await RunJobAsync(hasHost ? repository.Host : A, $"{type}-backup");
            Assert.True(log.EndsWith(" 0\n", StringComparison.Ordinal), log[^500..]);
            RequireNoFailure("Test-DrReadiness backup.page-errors");
            Run("Invoke-PgBackRestBackup Incr");
        }

        await end.CancelAsync();
        await changes;
    }

    private async Task PrepareAsync(string topology)
    {
        const string Never = "etcd-snapshot: never, configuration: never, restore-drill: never, readiness: never";
        var file = Path.Combine(Lab.OperatorFolder, "missing-file.yaml");
        await File.WriteAllTextAsync(file, $"{await File.ReadAllTextAsync(topology)}\nschedule: {{ {Never} }}\n");
        Assert.Equal(A, await Lab.LeaderAsync());
        await QueryAsync(
            A, "INSERT INTO history SELECT (SELECT min(itemid) FROM items), n, n, 0 FROM generate_series(1, 20000) n");
        await QueryAsync(A, "VACUUM FREEZE history");
        Run($"Connect-DrDeployment {file}; Install-DrSchedule; Invoke-PgBackRestBackup Full");
    }

    private async Task<string> LoseHistoryAsync(string server)
    {
        var file = await QueryAsync(server, "SELECT pg_relation_filepath('history')");
        var control = $"runuser -u postgres -- {Lab.HostPaths.PostgresPrograms}/pg_ctl -D {Lab.HostPaths.PostgresData}";
        Run("Suspend-PatroniCluster");
        await Lab.ExecCheckedAsync(
            server, "sh", "-ec", $"cd /; {control} stop -m fast; rm {Lab.HostPaths.PostgresData}/{file}");
        Run($"Restart-PatroniMember {server} -IncludeLeader; Resume-PatroniCluster");
        await Wait.UntilAsync(
            "the synchronous standby",
            TimeSpan.FromMinutes(1),
            () => Run("Get-PatroniCluster").As<PatroniCluster>()[0].SyncStandbys.Count > 0 ? null : "there is none",
            default);
        return file;
    }

    private async Task<string> RemoveAsync(string server, string relation)
    {
        var file = await QueryAsync(server, $"SELECT pg_relation_filepath('{relation}')");
        await Lab.ExecCheckedAsync(server, "rm", $"{Lab.HostPaths.PostgresData}/{file}");
        return file;
    }

    private Task UntilReplayRecreatesAsync(string server, string file) => Wait.UntilAsync(
        "the re-created file",
        TimeSpan.FromMinutes(2),
        async _ => (await Lab.ExecAsync(server, "test", "-s", $"{Lab.HostPaths.PostgresData}/{file}")).ExitCode == 0
            ? null
            : "it is missing",
        default);

    // Zabbix's error is reported for two more minutes after its cause is gone.
    private async Task FollowAsync(string? expected)
    {
        DrScenario scenario = null!;
        await Wait.UntilAsync(
            expected ?? "a healthy deployment",
            TimeSpan.FromMinutes(3),
            () =>
            {
                scenario = Run("Get-DrScenario").As<DrScenario>()[0];
                Assert.False(scenario.IsHealthy && expected is not null, $"{expected} was not advised");
                return (expected is null ? scenario.IsHealthy : scenario.Next?.StartsWith(expected) is true)
                    ? null
                    : $"{scenario.Title}: {scenario.Cause}: {scenario.Next}";
            },
            default);
        Run(expected is null ? "" : scenario.Next!);
    }

    private async Task<string> RunJobAsync(string host, string job) =>
        (await Lab.ExecAsync(host, "/usr/local/libexec/zabbixdr-lab.pgbackrest", job)).Output;

    private Task<string> QueryAsync(string server, string query) => Lab.QueryAsync(server, "zabbix", query);
}
