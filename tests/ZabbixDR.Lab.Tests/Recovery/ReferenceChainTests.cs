namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class ReferenceChainTests(LabFixture fixture) : RecoveryChain(fixture)
{
    [Fact]
    public async Task Each_recovery_runs_unaided_after_discovery_and_every_confirmed_row_is_accounted_for()
    {
        ProcessLimits = new()
        {
            ["Restore-PgPointInTime"] = 12_000,
            ["Invoke-DrFailover"] = 5_000,
            ["Restore-DrSite"] = 22_000,
            ["Invoke-DrSwitchback"] = 6_000,
            ["Restore-DrCluster"] = 32_000,
        };

        // With no pool open on the standby, a login of the checks would open the first one.
        await Lab.ExecCheckedAsync("pg-siteB", "systemctl", "restart", "pgbouncer");
        await AdoptAsync();
        await RefuseWithoutStandbyInTopologyAsync();
        await RecoverToPointInTimeAsync();

        // This is checked before the switchover. Patroni's /primary answers 200 before the promotion has ended, so
        // Zabbix itself may then open the pool on a standby.
        var log = await Lab.ExecCheckedAsync(
            "pg-siteB", "sh", "-c", "journalctl -q _PID=$(systemctl show -P MainPID pgbouncer)");
        Assert.Contains("process up", log.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("new connection to server", log.Output, StringComparison.Ordinal);

        // Site B has two of etcd's three members. It gets the service too.
        Run("Invoke-DrSwitchback B");
        await PoolerTests.LogInAsync(Lab, "pg-siteB", "any");
        await LoseSiteBAsync();
        KeepCopiesInRepository();
        await MoveRepositoryAsync();
        await Lab.ExecCheckedAsync("pg-siteA", "cp", "-a", "/mnt/backup/pgbackrest/zabbixdr", "/mnt/backup/moved/");
        await LoseEverythingAsync(rebuild =>
        {
            // The copies are from before the move, and so is the topology in them.
            LoseManagementHost("/mnt/backup/moved");
            ChangeTopology(text => text.Replace("/mnt/backup/pgbackrest", "/mnt/backup/moved"));
            FollowAdvice(rebuild, "/mnt/backup/moved", "/mnt/backup/pgbackrest");
            return Task.FromResult(rebuild);
        });
    }
}
