using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Settings;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class AppliedRetentionTests
{
    private const string Guard = "[global]\nrepo1-retention-full=9999999\nrepo1-retention-diff=9999999\n";

    private static readonly RepositorySettings s_keeping =
        new() { Type = RepositoryType.Posix, Path = "/backup", RetentionFull = 2, RetentionMonthly = 12 };

    [Theory]
    [InlineData(Guard, true, 2, null)]
    [InlineData(Guard + "repo1-retention-archive=1", true, 2, 1)]
    [InlineData(Guard + "repo1-retention-archive-type=diff", true, 2, null)]
    [InlineData(Guard, false, Retention.Unlimited, null)]
    [InlineData("[global]\nrepo1-retention-full=5", true, 5, null)]
    public void The_topology_supplies_the_retention_only_where_the_file_has_the_guard(
        string file, bool keeps, int full, int? archive)
    {
        var applied = AppliedRetention.Of(
            s_keeping with { RetentionKeep = keeps, RetentionDiff = 3 }, PgBackRestFile.Parse(file, "main").Retention);

        Assert.Equal((full, archive), (applied.Full, applied.Archive));
    }

    [Theory]
    [InlineData(Guard)]
    [InlineData(Guard + "repo1-retention-archive=2")]
    public void The_guard_agrees_with_a_topology_that_keeps_backups(string file) =>
        Assert.Equal([CheckStatus.Pass, CheckStatus.Pass], Compare(file).Select(check => check.Status));

    [Fact]
    public void A_missing_guard_is_not_called_a_value_of_the_topology_file()
    {
        var check = Compare("[global]\nrepo1-retention-full=2")[0];

        Assert.Equal((CheckStatus.Fail, "9999999", "2"), (check.Status, check.Expected, check.Actual));
        Assert.StartsWith("the topology keeps backups", check.Finding, StringComparison.Ordinal);
    }

    private static List<DrCheck> Compare(string file) =>
        [.. RetentionComparison.Of("a", s_keeping, PgBackRestFile.Parse(file, "main"))];
}
