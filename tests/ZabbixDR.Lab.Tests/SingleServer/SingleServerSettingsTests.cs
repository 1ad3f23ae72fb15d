namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "single")]
[Trait("Category", "Extended")]
public sealed class SingleServerSettingsTests(LabFixture fixture) : UserSettingsChain(fixture)
{
    private string Unit => SingleServerSetup.UnitOf(Lab.Plan.Generation);

    [Fact]
    public Task Leftover_settings_neither_stop_nor_bloat_a_recovery() => RecoverWithLeftoverSettingsAsync();

    [Fact]
    public Task A_recovery_passes_limits_that_were_higher_for_a_while() => RecoverAcrossHigherLimitsAsync();

    [Fact]
    public async Task Values_come_back_with_pgaudit_and_a_crash_is_reported_as_one()
    {
        await RestoreValuesWithPgauditAsync();
        await ReportCrashOfProductionAsync();
    }

    protected override Task BeginAsync()
    {
        Discover();
        return ProtectAsync("/mnt/backup/pgbackrest -RepositorySite external");
    }

    protected override async Task RestartAsync()
    {
        await Lab.ExecCheckedAsync(Primary, "systemctl", "restart", Unit);
        await RequireServiceAsync();
    }

    protected override Task StopAsync() => Lab.ExecCheckedAsync(Primary, "systemctl", "stop", Unit);
}
