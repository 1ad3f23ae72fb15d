namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class ClusterSettingsTests(LabFixture fixture) : UserSettingsChain(fixture)
{
    [Fact]
    public Task Leftover_settings_neither_stop_nor_bloat_a_recovery() => RecoverWithLeftoverSettingsAsync();

    [Fact]
    public Task Values_come_back_with_pgaudit() => RestoreValuesWithPgauditAsync();

    protected override Task BeginAsync()
    {
        Run($"Connect-DrDeployment {Lab.TopologyFile}; Invoke-PgBackRestBackup Full");
        return Task.CompletedTask;
    }

    protected override async Task RestartAsync()
    {
        foreach (var server in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            Run($"Connect-DrDeployment {Lab.TopologyFile}; Restart-PatroniMember {server.Name} -IncludeLeader");
        }

        await Lab.WaitHealthyAsync();
    }

    // The standby goes first, or it would be promoted.
    protected override async Task StopAsync()
    {
        foreach (var server in Lab.Plan.WithRole(LabPlan.PostgresRole).OrderBy(host => host.Name == Primary))
        {
            await Lab.ExecCheckedAsync(server.Name, "systemctl", "stop", "patroni");
        }
    }
}
