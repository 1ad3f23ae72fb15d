namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "colocated")]
[Trait("Category", "Campaign")]
public sealed class ColocatedChainTests(LabFixture fixture) : RecoveryChain(fixture)
{
    [Fact]
    public async Task Each_recovery_runs_unaided_after_discovery_and_every_confirmed_row_is_accounted_for()
    {
        var found = await AdoptAsync();
        Assert.Equal(
            Lab.Hosts.Select(host => (host.Site, host.Roles.Length)).Order(),
            found.Nodes.Select(node => (node.Site, node.Roles.Count)).Order());
        RequireNoFailure("Test-DrNode");

        await RecoverToPointInTimeAsync();
        await RestoreEtcdAsync();
        await LoseSiteBAsync(await WaitForReplicationAsync());
        await LoseEverythingAsync();
    }

    private async Task RestoreEtcdAsync()
    {
        RunReadiness();
        var snapshot = Run("(Save-EtcdSnapshot).Path").Output[0];
        await Task.WhenAll(Lab.Plan.WithRole(LabPlan.EtcdRole).Select(member => Lab.DestroyEtcdAsync(member.Name)));
        Run($"Restore-EtcdSnapshot '{snapshot}'");
        await RequireServiceAsync(site: "B");
    }

    // Replication is asynchronous: only the rows that site A has received must survive the loss of site B.
    private async Task<int> WaitForReplicationAsync()
    {
        var (count, standby) = (Rows.Count, Lab.Plan.WithRole(LabPlan.PostgresRole).Single(host => host.Site == "A"));
        await Wait.UntilAsync(
            $"row {count} on {standby.Name}",
            TimeSpan.FromMinutes(1),
            async _ => await Rows.IsOnAsync(standby.Name, count) ? null : "not yet",
            default);
        return count;
    }
}
