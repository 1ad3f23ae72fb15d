using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class OlderProgramsPresentTests
{
    [Theory]
    [InlineData(true, "install postgresql-15,")]
    [InlineData(false, "install postgresql15-server and postgresql15-contrib,")]
    public void The_warning_names_the_set_and_the_package(bool isDebian, string advice)
    {
        var layout = isDebian ? PlatformLayout.Debian : PlatformLayout.RedHat;

        var check = Evaluate(new NodeAnswer<InstalledVersions>("a", new(layout, [16])));

        Assert.Equal(CheckStatus.Warn, check.Status);
        Assert.Contains("20240101-010000F", check.Finding, StringComparison.Ordinal);
        Assert.Contains(advice, check.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void One_node_with_the_programs_is_enough_and_a_silent_node_may_have_them()
    {
        var silent = new NodeAnswer<InstalledVersions>(
            "a", null, DrException.Of(DrErrorKind.Timeout, "a", "Asking", "no answer", "Wait."));

        Assert.Equal(CheckStatus.Pass, Evaluate(silent, new("b", new(PlatformLayout.Debian, [15]))).Status);
        Assert.Equal(CheckStatus.Error, Evaluate(silent, new("b", new(PlatformLayout.Debian, []))).Status);
    }

    [Theory]
    [InlineData("/usr/pgsql-17/bin", "/usr/pgsql-", "/bin")]
    [InlineData("/opt/pg/17.4/bin", "/opt/pg/", "/bin")]
    [InlineData("/srv/2017/pg17/bin", "/srv/2017/pg", "/bin")]
    [InlineData("/usr/local/pgsql/bin", null, null)]
    public void The_version_is_found_in_a_path(string path, string? before, string? after)
    {
        var parts = PostgresPrograms.Around(path, 17);

        Assert.Equal((before, after), (parts?.Before, parts?.After));
    }

    private static DrCheck Evaluate(params NodeAnswer<InstalledVersions>[] nodes) =>
        OlderProgramsPresent.Evaluate(15, ["20240101-010000F"], nodes);
}
