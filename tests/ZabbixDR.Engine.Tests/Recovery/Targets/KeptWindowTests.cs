using ZabbixDR.Engine.Checks.Readiness.Recovery;

namespace ZabbixDR.Engine.Tests.Recovery.Targets;

public sealed class KeptWindowTests
{
    [Fact]
    public async Task A_kept_set_has_one_window_after_the_history_files_of_its_time_have_expired()
    {
        var cluster = new ArchivedCluster().Write(1, 1, 0, 5).Set("on-1", 1, 2, 1)
            .Fork(1, 5, 2).Write(2, 6, 5, 5).Set("on-2", 2, 7, 6)
            .Fork(2, 10, 3).Write(3, 11, 10, 5)
            .Fork(3, 15, 4).Write(4, 16, 15, 5).Set("new", 4, 17, 16)
            .TrimBefore("new", "on-1", "on-2").Leads(4, 21, (3, 15));

        var windows = (await cluster.ReadAsync()).Windows;

        Assert.Equal(
            [("on-1", true, false), ("on-2", true, false), ("new", false, true)],
            windows.Select(window => (Assert.Single(window.Sets), window.IsPastRetention, window.IsCurrent)));
        Assert.All(windows.Take(2), window => Assert.Null(window.ExpiresWhen));
    }

    [Fact]
    public async Task Readiness_counts_the_window_from_the_first_set_within_the_retention_and_names_no_gap()
    {
        var windows = (await Kept().Leads(1, 11).ReadAsync()).Windows;

        var check = RecoveryWindowCurrent.Evaluate(1, windows);

        Assert.Equal((CheckStatus.Pass, "repository 1: since 2026-03-14 12:06:01Z"), (check.Status, check.Finding));
    }

    [Fact]
    public async Task Readiness_fails_if_only_the_window_of_a_kept_set_is_left()
    {
        var windows = (await Kept().Lose(1, 7).Leads(1, 11).ReadAsync()).Windows;

        var check = RecoveryWindowCurrent.Evaluate(1, windows);

        Assert.Equal(CheckStatus.Fail, check.Status);
        Assert.Contains("past the retention", check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_window_of_a_kept_set_of_an_earlier_database_says_both()
    {
        var cluster = new ArchivedCluster { Earlier = Kept().Lose(1, 7) }.Write(1, 1, 30, 3).Set("upgraded", 1, 1, 30);

        var window = (await cluster.Leads(1, 4).ReadAsync()).Windows.Single(one => one.Sets.Contains("kept"));

        Assert.Equal((PgTimelineBranch.EarlierDatabase, true), (window.Branch, window.IsPastRetention));
    }

    private static ArchivedCluster Kept() =>
        new ArchivedCluster().Write(1, 1, 0, 10).Set("kept", 1, 2, 1).Set("new", 1, 7, 6).TrimBefore("new", "kept");
}
