namespace ZabbixDR.Lab.Tests;

/// <summary>Standbys that Patroni alone never brings back.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class StuckStandbyTests(LabFixture fixture) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-stuck-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await Lab.WaitHealthyAsync();
        await Lab.ExecCheckedAsync(
            "pg-siteA", "patronictl", "edit-config", "-q", "--force", "-s", "postgresql.use_pg_rewind=false");
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await Lab.ResetAsync();
    }

    [Fact]
    public async Task A_recovery_rebuilds_the_standby_and_stops_with_the_error_that_keeps_it_from_starting()
    {
        var (leader, standby) = await ServersAsync();
        await Lab.QueryAsync(leader, "zabbix", "SELECT pg_create_restore_point('stuck')");
        await Lab.QueryAsync(leader, "zabbix", "CREATE TABLE undone()");
        var file = Lab.HostPaths.PatroniFile;
        await Lab.ExecCheckedAsync(
            standby, "sed", "-i", @"s/^  parameters:$/&\n    shared_preload_libraries: absent/", file);

        var run = fixture.Session.Run("Restore-PgPointInTime -TargetName stuck -Confirm:$false");

        const string Cause = "could not access file \"absent\"";
        Assert.Matches($"{Cause}.*Waiting does not fix", run.SingleError.Exception.Message);
        Assert.Contains(run.Warnings, warning => warning.Contains("use_pg_rewind is off", StringComparison.Ordinal));

        await Lab.ExecCheckedAsync(standby, "sed", "-i", "/: absent$/d", file);
        await Lab.ExecCheckedAsync(standby, "systemctl", "restart", "patroni");
        fixture.Session.Run("Get-DrRun | Where-Object Status -eq Failed | Resume-DrRun -Confirm:$false").Require();
        Assert.Equal("t", await Lab.QueryAsync(standby, "zabbix", "SELECT to_regclass('undone') IS NULL"));
    }

    [Fact]
    public async Task A_former_primary_that_has_diverged_is_rebuilt_and_its_data_is_kept()
    {
        var (old, next) = await ServersAsync();
        fixture.Session.Run("Backup-DrConfiguration").Require();

        // The standby gets none of the last WAL.
        var sender = await Lab.QueryAsync(old, "postgres", "SELECT pid FROM pg_stat_replication");
        await Lab.ExecCheckedAsync(old, "kill", "-STOP", sender);
        await Lab.QueryAsync(old, "zabbix", "SET synchronous_commit = local; CREATE TABLE unsent()");
        await Lab.QueryAsync(old, "zabbix", "CHECKPOINT");
        await Lab.KillAsync(old);
        fixture.Session.Run($"Invoke-DrFailover {next[^1]} -Fenced {old} -Confirm:$false").Require();
        await Lab.StartAsync(old);
        await Lab.ExecCheckedAsync(
            old, "sh", "-c", "until curl -so /dev/null $0:8008; do sleep 1; done", Lab.Plan.Host(old).Address);

        fixture.Session.Run($"Restore-DrSite -Node {old} -Confirm:$false").Require();

        Assert.Equal("streaming", await Lab.QueryAsync(old, "postgres", "SELECT status FROM pg_stat_wal_receiver"));
        Assert.Contains(fixture.Session.Run("Get-PgKeptData").Require().As<PgKeptData>(), kept => kept.Node == old);
    }

    private async Task<(string Leader, string Standby)> ServersAsync() =>
        await Lab.LeaderAsync() == "pg-siteA" ? ("pg-siteA", "pg-siteB") : ("pg-siteB", "pg-siteA");
}
