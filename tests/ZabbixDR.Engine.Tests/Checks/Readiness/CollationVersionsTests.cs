using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class CollationVersionsTests
{
    private static readonly CollationVersion s_same = new("zabbix", null, "2.36", "2.36");
    private static readonly CollationVersion s_newer = s_same with { Actual = "2.41" };

    [Fact]
    public void A_standby_on_a_newer_system_fails_alone()
    {
        var rows = Rows(s_same, s_newer);

        Assert.Equal([CheckStatus.Pass, CheckStatus.Fail], rows.Select(row => row.Status));
        Assert.Equal("database zabbix: built with 2.36, the host has 2.41", rows[1].Actual);
        Assert.StartsWith(
            $"Install the same operating system release on {B}", rows[1].Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void A_primary_on_a_newer_system_is_reindexed_before_the_version_is_refreshed() =>
        Assert.Matches("REINDEX DATABASE .*REFRESH COLLATION VERSION", Rows(s_newer, s_newer)[0].Remediation);

    [Theory]
    [InlineData("zabbix", null, null, null, CheckStatus.Pass)]
    [InlineData("template1", null, "2.36", "2.41", CheckStatus.Warn)]
    [InlineData("zabbix", "german", "153.120", "153.128", CheckStatus.Fail)]
    [InlineData("zabbix", "german", "153.128", "153.128", CheckStatus.Skipped)]
    public void Only_the_database_of_Zabbix_fails_and_a_pass_needs_its_default_collation(
        string database, string? collation, string? recorded, string? actual, CheckStatus expected) =>
        Assert.Equal(expected, Rows(new(database, collation, recorded, actual), s_same)[0].Status);

    [Theory]
    [InlineData("libc6 2.36-9+deb12u4 amd64", "libc6 2.36-9+deb12u10 amd64", null)]
    [InlineData("libc6 2.36-9+deb12u4 amd64", "libc6 2.41-12 amd64", "libc6 2.36")]
    [InlineData("glibc 2.28-251.el8 x86_64", "glibc 2.34-168.el9 x86_64", "glibc 2.28")]
    [InlineData("libicu72 72.1-3 amd64", "libicu76 76.1-4 amd64", "libicu72 72.1")]
    public void A_rebuild_names_another_release_of_glibc_or_ICU(string old, string now, string? named) =>
        Assert.Equal(named, CollationLibraries.Lost([old], [now]).SingleOrDefault()?.Split(" (")[0]);

    private static List<DrCheck> Rows(CollationVersion primary, CollationVersion standby) =>
        new CollationVersions().Rows(new SampleDeployment().Where(all => all), [new(A, [primary]), new(B, [standby])]);
}
