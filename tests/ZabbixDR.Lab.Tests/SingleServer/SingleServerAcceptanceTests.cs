namespace ZabbixDR.Lab.Tests;

/// <summary>A single server's recoveries stop before they put incomplete or damaged data into service.</summary>
public sealed class SingleServerAcceptanceTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "3")]
    public async Task An_unlogged_table_fails_readiness_and_the_drill_and_a_recovery_needs_consent()
    {
        BeginBackups();
        await AcceptUnloggedTableAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "3")]
    public async Task A_set_in_which_a_drill_finds_lost_rows_is_used_only_if_it_is_named()
    {
        BeginBackups();
        await FollowAdviceAfterDrillAsync();
        await AcceptDamageOfAllBackupsAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task Damage_and_lost_commits_stop_the_recovery_and_the_advice_leads_to_service()
    {
        BeginBackups();
        await RejectBackupWithoutRowsAsync();
        await RepairIndexAndStatisticsAsync();
        await StopBeforeLastCommitAsync();
        await CheckTablesOfGroupRoleAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task A_recovery_that_has_failed_is_not_advised_again()
    {
        const string Failed = "Get-DrRun | Where-Object Status -eq Failed";
        BeginBackups();
        await RejectBackupWithoutRowsAsync(disaster: CrashAsync, afterFailure: $"{Failed} | Undo-DrRun");
        await RejectBackupWithoutRowsAsync(
            "Restore-PgPointInTime -Latest -InPlace", CrashAsync, $"{Failed} | Stop-DrRun");
        await RejectBackupWithoutRowsAsync("Restore-DrCluster", ReplaceHostAsync, losesWal: true);
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "2")]
    public async Task A_second_rebuild_has_the_commits_that_the_first_one_has_saved()
    {
        BeginBackups();
        Run("Backup-DrConfiguration");
        await RejectBackupWithoutRowsAsync("Restore-DrCluster", CrashAsync);
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "2")]
    public async Task A_rebuild_stops_where_the_WAL_ends_before_the_last_archived_commit()
    {
        BeginBackups();
        var kept = Rows.Count;
        await DamageNextSegmentAsync();
        await ArchiveWalAsync();
        await ReplaceHostAsync();

        Refuse("Restore-DrCluster", "StepFailed", "lacks the commits");
        var run = Run(Advice("-AcceptLoss")).As<DrRun>()[0];

        await RequireServiceAsync(lostAfter: kept);
        Assert.Matches("commits lost|loss of commits", run.Impact);
    }

    private Task<string> CrashAsync() => CauseAsync("crash_server; rm $DATA/global/pg_control");

    private async Task ReplaceHostAsync()
    {
        Run("Backup-DrConfiguration");
        await Lab.KillAsync(Host);
        await Lab.ReplaceAsync(Host);
        ConnectToNewHost();
    }
}
