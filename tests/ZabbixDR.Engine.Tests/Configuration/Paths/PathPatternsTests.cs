using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Tests.Configuration.Paths;

public sealed class PathPatternsTests
{
    [Theory]
    [InlineData("/etc/zabbix", "/etc/zabbix", true)]
    [InlineData("/etc/zabbix", "/etc/zabbix/web/a\nb", true)]
    [InlineData("/etc/zabbix", "/etc/zabbix2", false)]
    [InlineData("/etc/zabbix", "/srv/etc/zabbix", false)]
    [InlineData("/etc/chrony*", "/etc/chrony.conf", true)]
    [InlineData("/etc/chrony*", "/etc/chrony/conf.d/a", true)]
    [InlineData("/etc/*.conf", "/etc/a/b.conf", false)]
    [InlineData("/etc/a.conf", "/etc/a-conf", false)]
    [InlineData("/etc/?", "/etc/ab", false)]
    [InlineData("/etc/[!ab]", "/etc/c", true)]
    [InlineData("/etc/[!ab]", "/etc/a", false)]
    [InlineData("/etc/[", "/etc/[", true)]
    public void A_pattern_means_what_it_means_to_the_shell_and_includes_what_is_below(
        string pattern, string path, bool isIncluded) =>
        Assert.Equal(isIncluded, new PathPatterns(["/other", pattern]).Include(path));

    [Fact]
    public void No_pattern_includes_nothing() => Assert.False(new PathPatterns([]).Include("/etc"));
}
