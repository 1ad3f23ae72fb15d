using ZabbixDR.Engine.Backups;
using static ZabbixDR.Engine.Tests.Recovery.Targets.ArchivedCluster;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

/// <summary>Production was rolled back to a kept set at minute 30. It had been on timeline 3 until minute 20.</summary>
public sealed class AfterRollbackTests
{
    [Theory]
    [InlineData(10.5, true)]
    [InlineData(18.5, true)]
    [InlineData(10.5, false)]
    [InlineData(18.5, false)]
    public async Task A_time_before_the_rollback_does_not_silently_give_the_state_of_the_kept_set(
        double minute, bool hasHosts)
    {
        var cluster = hasHosts ? RolledBack().Leads(4, 7) : RolledBack();
        cluster.IsReadable = hasHosts;

        var verdict = await cluster.JudgeAsync(
            RecoveryTarget.To(At(minute), exclusive: false), newHost: hasHosts ? null : "pg-a");

        Assert.Null(verdict.Path);
        Assert.Matches(minute > 16 ? "-TargetTimeline 3" : "-TargetTimeline 4", verdict.Remedy);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_time_after_the_rollback_is_reached_from_the_kept_set(bool hasHosts)
    {
        var cluster = hasHosts ? RolledBack().Leads(4, 7) : RolledBack();
        cluster.IsReadable = hasHosts;

        var verdict = await cluster.JudgeAsync(
            RecoveryTarget.To(At(31.5), exclusive: false), newHost: hasHosts ? null : "pg-a");

        Assert.Equal(("kept", 4), (verdict.Path?.Set.Label, verdict.Path?.Timeline));
    }

    [Theory]
    [InlineData(25, null)]
    [InlineData(31.5, 2)]
    public async Task On_new_hosts_a_time_between_a_left_timeline_and_its_recovery_needs_a_choice(
        double minute, int? timeline)
    {
        var cluster = new ArchivedCluster { IsReadable = false }.Write(1, 1, 0, 20).Set("full", 1, 2, 2)
            .Fork(1, 10, 2, "before 2026-03-14 12:09:30+00").Write(2, 10, 30, 5).Set("after", 2, 14, 35);

        var verdict = await cluster.JudgeAsync(RecoveryTarget.To(At(minute), exclusive: false), newHost: "pg-a");

        Assert.Equal(timeline, verdict.Path?.Timeline);
        Assert.Equal(timeline is null, verdict.Remedy?.Contains("-TargetTimeline 2", StringComparison.Ordinal) is true);
    }

    [Theory]
    [InlineData(true, 4)]
    [InlineData(false, null)]
    public async Task A_repository_without_a_set_since_the_rollback_does_not_undo_it(bool hasBackup, int? timeline)
    {
        var cluster = RolledBack(hasBackup);
        (cluster.LostInSecond, cluster.SetsInSecond) = ([], ["recent"]);

        Assert.Equal(timeline, (await cluster.JudgeAsync(RecoveryTarget.Latest)).Path?.Timeline);
    }

    [Fact]
    public async Task A_gap_in_the_new_timeline_is_not_intended()
    {
        var read = await RolledBack(hasBackup: false).Lose(4, 4).Leads(4, 7).ReadAsync();

        var checks = new RepositoryAudit("zabbix", read.Read.Repositories[0], [], TimeSpan.Zero, At(60)).Judge();

        Assert.Equal(CheckStatus.Fail, checks.Single(check => check.Id == "repository.wal").Status);
        Assert.False(read.Windows.Single(window => window.Timeline == 4).IsPastRetention);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(6)]
    public async Task The_expiry_of_the_first_WAL_of_the_new_timeline_is_intended(long start)
    {
        var cluster = RolledBack(hasBackup: false).Set("after", 4, start, 35).ExpireBefore("after").Leads(4, 7);
        var read = await cluster.ReadAsync();

        var checks = new RepositoryAudit("zabbix", read.Read.Repositories[0], [], TimeSpan.Zero, At(60)).Judge();

        Assert.Equal(CheckStatus.Pass, checks.Single(check => check.Id == "repository.wal").Status);
        Assert.All(read.Windows, window => Assert.Equal(!window.Sets.Contains("after"), window.IsPastRetention));
    }

    private static ArchivedCluster RolledBack(bool hasBackup = true)
    {
        var cluster = new ArchivedCluster().Write(1, segment: 1, minute: 1, count: 6).Set("kept", 1, 2, 2).Idle(1, 2)
            .Fork(1, 6, 3).Write(3, 6, 7, 14).Set("recent", 3, 14, 16).ExpireBefore("recent")
            .Fork(1, 2, 4, "reached consistency").Write(4, 2, 30, 5);
        return hasBackup ? cluster.Set("after", 4, 6, 35) : cluster;
    }
}
