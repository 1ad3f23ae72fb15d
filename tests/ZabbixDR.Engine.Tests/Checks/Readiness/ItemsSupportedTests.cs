using System.Text;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ItemsSupportedTests
{
    [Fact]
    public void The_first_items_are_named_with_their_error_and_the_rest_are_counted()
    {
        var result = ItemsSupported.Of("db", [new("web01", "Queue", "check.sh", "No such file", 3)]);

        Assert.Equal(CheckStatus.Warn, result.Status);
        Assert.EndsWith(
            "(3): web01: Queue, key check.sh (No such file); and 2 more", result.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_baseline_of_version_1_is_read()
    {
        var baseline = ItemBaseline.Parse(File.ReadAllBytes("Checks/Readiness/Recorded/items-before-rebuild-1.json"));

        Assert.NotEmpty(baseline.Run);
        Assert.InRange(baseline.Unsupported.Max(), 1, baseline.LastItem!.Value);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"LastItem":9}""")]
    [InlineData("""{"LastItem":9,"Unsupported":[],"Version":2}""")]
    public void A_damaged_or_later_baseline_says_nothing_about_the_items(string content) =>
        Assert.Null(ItemBaseline.Parse(Encoding.UTF8.GetBytes(content)).LastItem);
}
