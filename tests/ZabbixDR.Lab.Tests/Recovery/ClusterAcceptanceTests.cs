namespace ZabbixDR.Lab.Tests;

/// <summary>A cluster's recoveries stop before they put incomplete or damaged data into service.</summary>
[Collection(LabTestGroup.Name)]
public sealed class ClusterAcceptanceTests(LabFixture fixture) : RecoveryChain(fixture)
{
    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "3")]
    public async Task An_unlogged_table_fails_readiness_and_the_drill_and_a_recovery_needs_consent()
    {
        await AdoptAsync();
        await AcceptUnloggedTableAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "3")]
    public async Task A_set_in_which_a_drill_finds_lost_rows_is_used_only_if_it_is_named()
    {
        await AdoptAsync();
        await FollowAdviceAfterDrillAsync();
        await AcceptDamageOfAllBackupsAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "8")]
    public async Task Damage_and_lost_commits_stop_the_recovery_and_the_advice_leads_to_service()
    {
        await AdoptAsync();
        await RejectBackupWithoutRowsAsync();
        await RepairIndexAndStatisticsAsync();
        await StopBeforeLastCommitAsync();
    }
}
