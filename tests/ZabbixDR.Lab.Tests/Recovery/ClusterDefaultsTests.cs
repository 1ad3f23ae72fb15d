namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class ClusterDefaultsTests(LabFixture fixture) : RecoveryChain(fixture)
{
    [Fact]
    [Trait(TestMethod.MinutesTrait, "6")]
    public async Task Both_recoveries_take_back_only_the_mistake()
    {
        await AdoptAsync();
        await RecoverBusyZabbixAsync();

        await RebuildBusyZabbixAsync(async () =>
        {
            await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
            foreach (var site in Lab.Plan.Sites)
            {
                await Lab.ReplaceAsync(site);
            }
        });

        foreach (var host in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            Assert.Equal("", (await Lab.ExecCheckedAsync(host.Name, "find", "/etc", "-name", ".zabbixdr-2*")).Output);
        }
    }

    [Fact]
    [Trait(TestMethod.MinutesTrait, "2")]
    public async Task A_switchover_of_an_asynchronous_cluster_needs_a_connected_standby_and_loses_nothing()
    {
        const string Receiver = "pkill -$0 -u postgres -f 'postgres: .*walreceiver'";
        var leader = await Lab.LeaderAsync();
        var standby = Lab.Plan.WithRole(LabPlan.PostgresRole).First(host => host.Name != leader).Name;
        Run($"Connect-DrDeployment {Lab.TopologyFile}; Set-PatroniConfiguration -SynchronousMode Off");
        await Lab.ExecCheckedAsync(standby, "sh", "-c", Receiver, "STOP");
        await Lab.QueryAsync(leader, "zabbix", "SELECT pg_terminate_backend(pid, 9000) FROM pg_stat_replication");

        Refuse("Invoke-PatroniSwitchover", "CandidateMayLackCommits");
        await Lab.ExecCheckedAsync(standby, "sh", "-c", Receiver, "CONT");
        await ScenarioAsync("Everything runs");
        Run("Invoke-PatroniSwitchover");

        await RequireServiceAsync();
        var cluster = Assert.Single(Run("Get-PatroniCluster").As<PatroniCluster>());
        Assert.Equal((standby, PatroniSynchronousMode.Off), (cluster.Leader, cluster.SynchronousMode));
    }
}
