using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Monitoring;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.Engine.Tests.Monitoring.Reports;

namespace ZabbixDR.Engine.Tests.Monitoring;

public sealed class MetricReportTests
{
    [Fact]
    public void A_check_is_its_worst_result_with_node_and_remedy()
    {
        var report = Whole(
            Result("node.room", CheckStatus.Pass, "a", 3),
            Result("node.room", CheckStatus.Warn, "b", 3),
            Result("node.room", CheckStatus.Fail, "c", 3));

        Assert.Equal("Fail: c: as found; b: as found. Remedy: Fix it.", Value(report, "check[node.room]")?.Value);
        Assert.Equal("NotReady", Value(report, "verdict")?.Value);
        Assert.Null(report.Warning);
    }

    [Fact]
    public void A_warning_that_counts_as_a_failure_is_one_for_the_receivers()
    {
        var report = Whole(Result("patroni.failsafe", CheckStatus.Warn) with { CountsAsFail = true });

        Assert.StartsWith("Fail:", Value(report, "check[patroni.failsafe]")?.Value, StringComparison.Ordinal);
        Assert.Equal("NotReady", Value(report, "verdict")?.Value);
    }

    [Fact]
    public void An_accepted_finding_is_no_problem_and_hides_no_other()
    {
        var accepted = Result("node.room", CheckStatus.Fail, "a") with { IsAccepted = true, AcceptedReason = "soon" };
        var both = Whole(accepted with { ResultCount = 2 }, Result("node.room", CheckStatus.Warn, "b", 2));

        Assert.Matches("^Accepted: a: as found.*soon$", Value(Whole(accepted), "check[node.room]")?.Value);
        Assert.Equal("Ready", Value(Whole(accepted), "verdict")?.Value);
        Assert.StartsWith("Warn: b:", Value(both, "check[node.room]")?.Value, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CheckStatus.Pass, false)]
    [InlineData(CheckStatus.Warn, false)]
    [InlineData(CheckStatus.Fail, true)]
    public void Of_some_results_of_a_check_only_bad_news_is_sent(CheckStatus status, bool isSent)
    {
        var report = Whole(Result("node.room", status, "a", count: 2));

        Assert.Equal(isSent, Value(report, "check[node.room]") is not null);
        Assert.Null(Value(report, "verdict"));
        Assert.NotNull(report.Warning);
    }

    [Fact]
    public void A_filtered_pipeline_still_discovers_all_checks_and_sends_only_its_own()
    {
        var report = Part(Result("backup.age", CheckStatus.Pass));

        var discovered = Assert.Single(ZabbixValues.Discovery(report)).Value;
        Assert.All(
            ReadinessChecks.IdsOf(Reports.Topology),
            id => Assert.Contains($"\"{id}\"", discovered, StringComparison.Ordinal));
        Assert.Equal("zabbixdr.check[backup.age]", Assert.Single(ZabbixValues.Items(report)).Key);
    }

    [Fact]
    public void Results_of_another_command_are_refused() => Assert.Equal(
        "MetricNotOfReadiness", Assert.Throws<DrException>(() => Part(Result("s3.bucket", CheckStatus.Pass))).Id);

    [Fact]
    public void A_long_finding_leaves_space_for_the_remedy_on_one_line()
    {
        var result = Result("backup.age", CheckStatus.Fail) with { Finding = $"a\nb{new string('x', 5000)}" };

        Assert.Matches("^Fail: a bx{1,1000}…. Remedy: Fix it.$", Part(result).Checks[0].Text);
    }

    [Fact]
    public void A_figure_that_is_unknown_is_sent_as_such_and_hides_no_other_repository()
    {
        var report = Whole();

        Assert.Equal("3600", Value(report, "backup.age")?.Value);
        Assert.Equal("172800", Value(report, "window")?.Value);
        Assert.Equal(new("zabbixdr.repository.window[1]", "it hangs", true), Value(report, "repository.window[1]"));
        Assert.True(Value(report, "restore.age")?.IsUnknown);
    }

    [Fact]
    public void The_failure_of_another_receiver_is_sent_with_its_remedy()
    {
        var failure = DrException.Of(DrErrorKind.Remote, null, "Running the hook", "exit code 3", "Correct it.");

        Assert.Equal("Pass", ZabbixValues.Receivers([]).Value);
        Assert.Equal(
            "Error: Running the hook failed: exit code 3. Remedy: Correct it.",
            ZabbixValues.Receivers([failure]).Value);
    }

    [Fact]
    public void The_template_has_an_item_for_each_value()
    {
        var (template, report) = (EmbeddedText.Read("zabbixdr-template.yaml", typeof(MetricReport)), Whole());

        Assert.All(
            ZabbixValues.Discovery(report).Concat(ZabbixValues.Items(report)).Append(ZabbixValues.Receivers([])),
            value => Assert.Matches($"\n *key: '?{value.Key.Split('[')[0]}['[\n]", template));
    }

    private static SenderValue? Value(MetricReport report, string key) =>
        ZabbixValues.Items(report).SingleOrDefault(value => value.Key == $"zabbixdr.{key}");
}
