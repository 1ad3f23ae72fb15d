using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Tests.Checks;

public sealed class ReadinessSummaryTests
{
    private static readonly DateTimeOffset s_until = new(2027, 3, 31, 23, 59, 59, TimeSpan.Zero);

    [Theory]
    [InlineData(DrReadinessVerdict.Ready, CheckStatus.Pass, CheckStatus.Skipped)]
    [InlineData(DrReadinessVerdict.ReadyWithWarnings, CheckStatus.Pass, CheckStatus.Warn)]
    [InlineData(DrReadinessVerdict.Unknown, CheckStatus.Warn, CheckStatus.Error)]
    [InlineData(DrReadinessVerdict.NotReady, CheckStatus.Error, CheckStatus.Fail)]
    [InlineData(DrReadinessVerdict.Unknown, CheckStatus.Skipped)]
    [InlineData(DrReadinessVerdict.Unknown)]
    public void The_worst_result_decides_and_nothing_is_not_ready(
        DrReadinessVerdict verdict, params CheckStatus[] statuses) =>
        Assert.Equal(verdict, ReadinessSummary.Of(statuses.Select(status => Check("backup.age", status))).Verdict);

    [Fact]
    public void Causes_come_before_their_effects_and_accepted_findings_stand_apart()
    {
        var summary = ReadinessSummary.Of(
        [
            Check("lock.free", CheckStatus.Warn),
            Check("recovery.point-in-time", CheckStatus.Fail),
            Check("etcd.endpoints", CheckStatus.Error),
            Check("node.room", CheckStatus.Fail) with { IsAccepted = true },
            Check("backup.exists", CheckStatus.Fail),
            Check("node.clock", CheckStatus.Pass),
        ]);

        Assert.Equal(
            ["backup.exists", "recovery.point-in-time", "etcd.endpoints", "lock.free"],
            summary.Findings.Select(check => check.Id));
        Assert.Equal("node.room", Assert.Single(summary.Accepted).Id);
        Assert.Equal(
            (2, 1, 1, 1, 1),
            (summary.FailCount, summary.ErrorCount, summary.WarnCount, summary.AcceptedCount, summary.PassCount));
    }

    [Theory]
    [InlineData(CheckStatus.Warn, CheckStatus.Warn, true)]
    [InlineData(CheckStatus.Warn, CheckStatus.Fail, false)]
    [InlineData(CheckStatus.Fail, CheckStatus.Warn, true)]
    [InlineData(CheckStatus.Fail, CheckStatus.Fail, true)]
    [InlineData(CheckStatus.Fail, CheckStatus.Error, false)]
    [InlineData(CheckStatus.Fail, CheckStatus.Pass, false)]
    [InlineData(CheckStatus.Error, CheckStatus.Error, true)]
    [InlineData(CheckStatus.Error, CheckStatus.Fail, false)]
    public void An_acceptance_hides_nothing_worse_than_it_names(CheckStatus accepted, CheckStatus found, bool counts)
    {
        var check = Acceptances.Apply(Check("backup.age", found), Accepting(accepted), s_until);

        Assert.Equal((found, counts), (check.Status, check.IsAccepted));
    }

    [Fact]
    public void An_acceptance_holds_to_the_end_of_its_day_and_then_says_that_it_has_ended()
    {
        var (check, settings) = (Check("backup.age", CheckStatus.Fail), Accepting(CheckStatus.Fail));

        var last = Acceptances.Apply(check, settings, s_until.AddMilliseconds(999));
        var ended = Acceptances.Apply(check, settings, s_until.AddSeconds(1));

        Assert.Equal((true, "found", "new storage"), (last.IsAccepted, last.Finding, last.AcceptedReason));
        Assert.True(ReadinessSummary.Of([last]).IsReady);
        Assert.Equal("found (its acceptance expired on 2027-03-31: new storage)", ended.Finding);
        Assert.False(ReadinessSummary.Of([ended]).IsReady);
    }

    [Theory]
    [InlineData("backup.age", "a", true)]
    [InlineData("backup.age", "b", false)]
    [InlineData("backup.age", null, false)]
    [InlineData("backup.exists", "a", false)]
    public void An_acceptance_is_for_its_check_and_its_nodes(string id, string? node, bool counts)
    {
        var check = Check(id, CheckStatus.Fail) with { Node = node };

        Assert.Equal(counts, Acceptances.Apply(check, Accepting(CheckStatus.Fail, "a"), s_until).IsAccepted);
    }

    private static DrCheck Check(string id, CheckStatus status) =>
        new() { Id = id, Status = status, Finding = "found" };

    private static ReadinessSettings Accepting(CheckStatus status, params string[] nodes) =>
        new() { Accepted = [new AcceptedFinding("backup.age", status, "new storage", s_until) { Nodes = nodes }] };
}
