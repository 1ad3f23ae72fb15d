namespace ZabbixDR.Lab.Tests;

[Trait("Category", "Extended")]
public sealed class ZabbixUpgradeAdviceTests(LabFixture fixture) : SingleServerChain(fixture)
{
    private const string Settings = "/etc/zabbix/zabbix_server.conf";
    private static string Newer => $"has version {ZabbixReleases.New}";

    private ZabbixReleases Releases => new(Lab);

    [Fact]
    public async Task The_advice_leads_through_a_failed_upgrade_its_rollback_and_a_second_attempt()
    {
        await Releases.BecomeOldAsync();
        await AdoptServerAsync();
        await AllowRefusedVersionAsync();

        await SqlAsync("SET ROLE zabbix; CREATE VIEW last_seen AS SELECT host, lastaccess FROM hosts");
        await InstallAsync(ZabbixReleases.New);
        Run("$before = Invoke-PgBackRestBackup Incr");
        await FailHalfwayAsync();

        Run("$before | Restore-PgPointInTime -LeaveZabbixStopped");
        var back = await DecisionAsync(Newer, "Install Zabbix 6.0");
        Assert.DoesNotContain("patch", back.Cause, StringComparison.Ordinal);
        await InstallAsync(ZabbixReleases.Old);
        await FollowNextAsync();
        Assert.Equal("6000000", await SqlAsync("SELECT mandatory FROM dbversion"));

        await InstallAsync(ZabbixReleases.New);
        await ShellAsync("systemctl disable -q zabbix-server");
        Start(await DecisionAsync(Newer, "take a backup"));
        var stopped = await DecisionAsync("stopped halfway", "Correct the error");
        await SqlAsync("DROP VIEW last_seen");
        await ShellAsync("while systemctl -q is-active zabbix-server; do sleep 0.5; done");
        Start(stopped);
        await ScenarioAsync("Everything runs");

        await InstallAsync(ZabbixReleases.Old);
        await DecisionAsync("has version 6.0", $"Install Zabbix {ZabbixReleases.New}");
        await InstallAsync(ZabbixReleases.New);
        await FollowNextAsync();
    }

    // Zabbix 6.0.14 accepts PostgreSQL up to 15.
    private async Task AllowRefusedVersionAsync()
    {
        Assert.Empty(Findings("service.programs"));
        await ShellAsync($"sed -i /^AllowUnsupportedDBVersions/d {Settings}");
        Assert.Contains("Zabbix refuses PostgreSQL", Findings("service.programs"), StringComparison.Ordinal);

        await ShellAsync("systemctl restart zabbix-server");
        Assert.Matches("up to 15.x.*AllowUnsupportedDBVersions=1", (await ScenarioAsync("does not report")).Decision);
        await ShellAsync($"echo AllowUnsupportedDBVersions=1 >/etc/zabbix/a; echo Include=/etc/zabbix/a >>{Settings}");
        Assert.Empty(Findings("service.programs"));
        await FollowNextAsync();
    }

    // A session that reads the view holds up the first patch of its table.
    private async Task FailHalfwayAsync()
    {
        var newer = await DecisionAsync(Newer, "take a backup");
        await ShellAsync(
            "systemd-run -q --uid=postgres psql zabbix -c 'BEGIN; SELECT FROM last_seen; SELECT pg_sleep(600)'");
        Start(newer);
        var running = await DecisionAsync("is upgrading the database", "Wait.");
        Assert.Contains("% of the patches", running.Title, StringComparison.Ordinal);

        await SqlAsync("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
        var stopped = await DecisionAsync("stopped halfway", "roll back");
        Assert.Matches("patch 06010097.*cannot drop column lastaccess.*DETAIL:  view last_seen", stopped.Cause);
        Assert.Contains("stopped halfway", Findings("service.programs"), StringComparison.Ordinal);
    }

    private async Task<DrScenario> DecisionAsync(string title, string decision)
    {
        var scenario = await ScenarioAsync(title);
        Assert.Contains(decision, scenario.Decision, StringComparison.Ordinal);
        Assert.Equal("Get-DrScenario", scenario.Next);
        return scenario;
    }

    private async Task FollowNextAsync()
    {
        Run((await ScenarioAsync("does not report")).Next!);
        await ScenarioAsync("Everything runs");
    }

    private async Task InstallAsync(string release)
    {
        await ShellAsync("systemctl stop zabbix-server");
        await Releases.InstallAsync(Host, release);
    }

    // systemctl reports on its standard error that it has enabled a unit.
    private void Start(DrScenario scenario) => Run($"{scenario.Note!.Split("start it with: ")[1]} 2>$null");

    private async Task<string> SqlAsync(string statement) => await Lab.QueryAsync(Host, "zabbix", statement);
}
