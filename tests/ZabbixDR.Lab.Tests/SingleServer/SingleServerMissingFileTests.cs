namespace ZabbixDR.Lab.Tests;

public sealed class SingleServerMissingFileTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    [Theory]
    [InlineData("for job in diff full full; do /usr/local/libexec/*.pgbackrest $job-backup && exit 1; done; :")]
    [InlineData("for n in 1 2; do runuser -u postgres -- pgbackrest --stanza=zabbix --type=diff backup; done")]
    [Trait("Category", "Extended")]
    public async Task After_backups_that_lack_a_file_the_advised_recovery_takes_the_intact_set(string backups)
    {
        await QueryAsync(
            "INSERT INTO history SELECT (SELECT min(itemid) FROM items), n, n, 0 FROM generate_series(1, 20000) n");
        await QueryAsync("VACUUM FREEZE history");
        await AdoptServerAsync();
        Run("Install-DrSchedule");
        var intact = Run("Get-PgBackRestBackup -Latest").As<PgBackRestBackup>()[0].Label;
        var file = await QueryAsync("SELECT pg_relation_filepath('history')");
        await ShellAsync($"systemctl stop {Unit}; rm {Lab.HostPaths.PostgresData}/{file}; systemctl start {Unit}");

        await ShellAsync(backups);

        Assert.Contains(file, Findings("backup.page-errors"), StringComparison.Ordinal);
        var scenario = Run("Get-DrScenario").As<DrScenario>()[0];
        Assert.Contains("history (file", scenario.Cause, StringComparison.Ordinal);
        Assert.Contains($"set: {intact} in", Preview(scenario.Next!), StringComparison.Ordinal);
        Run(scenario.Next!);
        await RequireServiceAsync();
        Assert.Equal("20000", await QueryAsync("SELECT count(*) FROM history WHERE clock < 30000"));
        RequireNoFailure("Test-DrReadiness backup.page-errors, cluster.checksum-failures");
    }
}
