namespace ZabbixDR.Lab.Tests;

/// <summary>States in which a plain Restore-PgPointInTime -Latest is refused. Each Next runs as printed.</summary>
public sealed class SingleServerAdviceTests(LabFixture fixture, ITestOutputHelper output)
    : SingleServerRebuildChain(fixture)
{
    private string Data => Lab.HostPaths.PostgresData;

    private string AsOwner => $"cd /; runuser -u postgres -- {Lab.HostPaths.PostgresPrograms}";

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task The_advice_has_the_parameters_that_the_recovery_needs_or_the_step_before_it()
    {
        await AdoptServerAsync();
        await MoveServerToOtherPortAsync();
        await LoseDataAfterTestRestoreAsync();
        await LoseMapOfCatalogWithPgBackRestStoppedAsync();
        await LoseDataAfterWalGapAsync();
        await DamageDataOnMountPointAsync();
    }

    private async Task MoveServerToOtherPortAsync()
    {
        await ShellAsync($"echo port = 5544 >>{Data}/postgresql.auto.conf; systemctl restart {Unit}");

        var advice = Assert.Single(Run("Get-DrScenario").As<DrScenario>());

        await ShellAsync($"sed -i '/^port = 5544/d' {Data}/postgresql.auto.conf; systemctl restart {Unit}");
        Assert.Equal("Test-DrTopology", advice.Next);
        Assert.Contains("postgres.port", advice.Note);
        await RequireServiceAsync();
    }

    private async Task LoseDataAfterTestRestoreAsync()
    {
        const string Copy = "/var/tmp/copy";
        await ShellAsync(
            $"""
            cd /; runuser -u postgres -- pgbackrest --stanza=zabbix --pg1-path={Copy} restore
            : >{Copy}/postgresql.conf; echo 'local all all peer' >{Copy}/pg_hba.conf
            {AsOwner}/pg_ctl -D {Copy} -l {Copy}/log -o "-p 5499 -c archive_mode=on \
              -c archive_command='pgbackrest --stanza=zabbix --pg1-path={Copy} archive-push %p'" start
            until {AsOwner}/psql -p 5499 -c 'SELECT txid_current()'; do sleep 1; done
            {AsOwner}/pg_ctl -D {Copy} stop; rm -r {Copy}; sleep 2
            """);
        var archived = await ArchiveWalAsync();
        await LoseDataAsync();

        var advice = Follow("is gone");

        Assert.Equal("Restore-PgPointInTime -Latest -TargetTimeline 1", advice.Next);
        Assert.Contains("test restore", advice.Decision);
        await RequireServiceAsync(lostAfter: archived);
    }

    private async Task LoseMapOfCatalogWithPgBackRestStoppedAsync()
    {
        await ShellAsync($"rm {Data}/global/pg_filenode.map; cd /; runuser -u postgres -- pgbackrest stop");

        Assert.Contains("systemctl stop", Follow("its data is damaged").Next);
        Assert.EndsWith("start", Follow("pgBackRest is stopped").Next);
        Assert.Equal("Restore-PgPointInTime -Latest", Follow("its data is damaged").Next);
        await RequireServiceAsync();
    }

    private async Task LoseDataAfterWalGapAsync()
    {
        var archived = await ArchiveWalAsync();
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        var segment = await QueryAsync("SELECT pg_walfile_name(pg_switch_wal())");
        await ArchiveWalAsync();
        await ShellAsync($"rm /mnt/backup/pgbackrest/archive/zabbix/*/*/{segment}-*");
        await LoseDataAsync();

        var advice = Follow("is gone");

        Assert.Equal("Restore-PgPointInTime -Latest -StopAtWalGap", advice.Next);
        Assert.Matches($"^what was committed after .*{segment}.*kept in memory", advice.Loses);
        await RequireServiceAsync(lostAfter: archived);
    }

    private async Task DamageDataOnMountPointAsync()
    {
        await ShellAsync($"systemctl stop {Unit}; mount --bind {Data} {Data}; rm {Data}/global/pg_control");

        var advice = Follow("is gone");

        Assert.Equal("Restore-PgPointInTime -Latest -InPlace", advice.Next);
        Assert.Contains("it is a mount point", advice.Decision);
        await RequireServiceAsync();
    }

    private Task<string> LoseDataAsync() => ShellAsync(
        $"systemctl kill --signal=KILL {Unit}; systemctl stop {Unit}; find {Data} -mindepth 1 -delete");

    private DrScenario Follow(string title)
    {
        var scenario = Run("Get-DrScenario").As<DrScenario>()[0];
        var text = System.Text.Json.JsonSerializer.Serialize(scenario);
        output.WriteLine(text);
        Assert.True(scenario.Title.Contains(title, StringComparison.Ordinal), text);
        Run(scenario.Next!);
        return scenario;
    }
}
