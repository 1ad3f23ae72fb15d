using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Recovery.Targets;
using static ZabbixDR.Engine.Tests.Recovery.Targets.ArchivedCluster;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

/// <summary>Targets on a timeline whose later WAL is missing or not archived yet.</summary>
public sealed class BeforeGapTests
{
    private const string Recovery = "before 2026-03-14 12:04:30+00";

    // The first commit of timeline 2 is in segment 8.
    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    public async Task A_time_is_reached_although_the_WAL_of_a_later_failover_is_missing(long lost)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 7).Set("old", 1, 1, 1)
            .Fork(1, 7, 2).Write(2, 8, 8, 8).Lose(2, lost).Set("new", 2, 12, 12).Leads(2, 16);

        var verdict = await JudgeAsync(cluster, 3.5);

        Assert.Equal(("old", 2), (verdict.Path?.Set.Label, verdict.Path?.Timeline));
    }

    // A recovery at 12:20 went back to 12:04.
    [Theory]
    [InlineData(2.5, false)]
    [InlineData(7.5, true)]
    [InlineData(21.5, false)]
    public async Task A_time_that_a_recovery_has_undone_is_ambiguous(double minute, bool isAmbiguous)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 10).Set("old", 1, 1, 1)
            .Fork(1, 4, 2, Recovery).Write(2, 5, 20, 10).Lose(2, 9).Set("new", 2, 12, 27).Leads(2, 15);

        var verdict = await JudgeAsync(cluster, minute);

        Assert.Equal((isAmbiguous, isAmbiguous ? null : "old"), (verdict.IsAmbiguous, verdict.Path?.Set.Label));
    }

    // Timeline 1 reaches the time too, with the same data.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_time_before_a_recovery_whose_WAL_is_missing_is_not_ambiguous(bool hasNewSet)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 10).Set("old", 1, 1, 1)
            .Fork(1, 4, 2, Recovery).Write(2, 5, 20, 10).Lose(2, 4).Leads(2, 15);

        var verdict = await JudgeAsync(hasNewSet ? cluster.Set("new", 2, 12, 27) : cluster, 2.5);

        Assert.Equal(("old", 2), (verdict.Path?.Set.Label, verdict.Path?.Timeline));
    }

    [Theory]
    [InlineData(4, 2.5, false)]
    [InlineData(4, 7.5, true)]
    [InlineData(1, 7.5, true)]
    public async Task Before_a_recovery_has_archived_any_WAL_only_the_undone_times_are_ambiguous(
        long fork, double minute, bool isAmbiguous)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 10).Set("old", 1, 1, 1)
            .Fork(1, fork, 2, Recovery).Lose(2, fork).Leads(2, fork);

        var verdict = await cluster.JudgeAsync(RecoveryTarget.To(At(minute), exclusive: false), isArchiving: true);

        Assert.Equal((isAmbiguous, isAmbiguous ? null : "old"), (verdict.IsAmbiguous, verdict.Path?.Set.Label));
        Assert.DoesNotContain("0001", verdict.Reason, StringComparison.Ordinal);
    }

    // Segment 1 of timeline 1 makes the set consistent, but only that of timeline 2 leads on to segment 2.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_timeline_that_begins_where_the_set_ends_needs_its_first_segment(bool stopsAtGap)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 1).Set("old", 1, 1, 1)
            .Fork(1, 1, 2).Write(2, 2, 2, 5).Lose(2, 1).Leads(2, 7);

        var verdict = await cluster.JudgeAsync(RecoveryTarget.Latest, stopsAtGap: stopsAtGap);

        Assert.Null(verdict.Path);
        Assert.Contains("000000020000000000000001", verdict.Reason, StringComparison.Ordinal);
        Assert.Matches("^Take a full backup first.* -Immediate -BackupSet old", verdict.Remedy);
    }

    [Fact]
    public async Task Readiness_names_the_gap_although_an_abandoned_timeline_reaches_further()
    {
        var read = await new ArchivedCluster().Write(1, 1, 1, 10).Set("old", 1, 1, 1)
            .Fork(1, 4, 2, Recovery).Write(2, 5, 20, 3).Lose(2, 6).Leads(2, 8).ReadAsync();

        var check = RecoveryWindowCurrent.Evaluate(1, read.Windows);

        Assert.Contains("000000020000000000000006 is missing", check.Finding, StringComparison.Ordinal);
    }

    // The old primary committed until 12:16 by its clock, and the new one from 12:07 on.
    [Fact]
    public async Task A_time_that_the_clocks_of_two_primaries_both_passed_is_refused()
    {
        var cluster = new ArchivedCluster().Write(1, 1, 1, 1).Set("old", 1, 1, 1).Write(1, 2, 12, 5)
            .Fork(1, 7, 2).Write(2, 7, 7, 20).Lose(2, 20).Set("new", 2, 23, 23).Leads(2, 27);

        var verdict = await JudgeAsync(cluster, 9);

        Assert.Contains("the clocks of the servers differed", verdict.Reason, StringComparison.Ordinal);
    }

    private static Task<RecoveryVerdict> JudgeAsync(ArchivedCluster cluster, double minute) =>
        cluster.JudgeAsync(RecoveryTarget.To(At(minute), exclusive: false));
}
