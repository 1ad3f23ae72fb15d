namespace ZabbixDR.Lab.Tests;

/// <summary>The scenario's advice where the archive has less WAL than the servers, or more.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class ArchiveAdviceTests(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string A = "pg-siteA";
    private const string B = "pg-siteB";

    [Fact]
    public async Task A_WAL_gap_after_the_newest_backup_is_reported_until_the_advised_backup()
    {
        Run($"Connect-DrDeployment {Lab.TopologyFile}; Invoke-PgBackRestBackup Full");
        var lost = await ArchiveAsync(A);
        await ArchiveAsync(A);
        await ArchiveAsync(A);
        Assert.True(Scenario().IsHealthy);

        await Lab.ExecCheckedAsync(A, "find", "/mnt/backup/pgbackrest/archive", "-name", $"{lost}-*", "-delete");

        var scenario = Scenario();
        Assert.Contains(lost, scenario.Cause, StringComparison.Ordinal);
        Run(scenario.Next!);
        Assert.True(Scenario().IsHealthy);
    }

    [Fact]
    public async Task Without_a_quorum_the_advice_keeps_the_commits_that_only_the_archive_has()
    {
        Run($"Connect-DrDeployment {Lab.TopologyFile}; Invoke-PatroniSwitchover {B}");
        Run("Set-PatroniConfiguration -SynchronousMode Off -Setting @{ postgresql = @{ recovery_conf = $null } }");
        await Wait.UntilAsync(
            "the end of restore_command",
            TimeSpan.FromMinutes(1),
            async stop => await Lab.QueryAsync(A, "zabbix", "SHOW restore_command", stop) is [_, ..] set ? set : null,
            default);
        Run("Invoke-PgBackRestBackup Full");
        await Lab.CutAsync();
        await Lab.QueryAsync(B, "zabbix", "CREATE TABLE archived AS SELECT generate_series(1, 100)");
        await ArchiveAsync(B);
        await Lab.KillAsync("B");

        foreach (var expected in new[] { "systemctl stop patroni", "Repair-EtcdQuorum", "Restore-PgPointInTime" })
        {
            var next = Scenario().Next!;
            Assert.Contains(expected, next, StringComparison.Ordinal);
            await (next.StartsWith("ssh", StringComparison.Ordinal)
                ? Lab.ExecCheckedAsync(A, expected.Split(' '))
                : Task.FromResult(Run(next)) as Task);
        }

        Assert.Equal("100", await Lab.QueryAsync(A, "zabbix", "SELECT count(*) FROM archived"));
    }

    private DrScenario Scenario() => Run("Get-DrScenario").As<DrScenario>()[0];

    private async Task<string> ArchiveAsync(string primary)
    {
        await Lab.QueryAsync(primary, "zabbix", "SELECT pg_logical_emit_message(true, 'test', '')");
        var segment = await Lab.QueryAsync(primary, "zabbix", "SELECT pg_walfile_name(pg_switch_wal())");
        var query = $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver";
        await Wait.UntilAsync(
            "the archive",
            TimeSpan.FromMinutes(1),
            async stop => await Lab.QueryAsync(primary, "zabbix", query, stop) == "t" ? null : "not yet",
            default);
        return segment;
    }
}
