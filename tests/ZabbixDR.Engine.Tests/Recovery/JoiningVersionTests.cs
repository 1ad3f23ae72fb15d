using ZabbixDR.Engine.Recovery.Site;

namespace ZabbixDR.Engine.Tests.Recovery;

public sealed class JoiningVersionTests
{
    [Theory]
    [InlineData("3.6.14", "3.7.1,3.7.1", "etcd 3.7: its etcd 3.6 cannot join the cluster")]
    [InlineData("3.6.14", "3.7.1,3.6.2", null)]
    [InlineData("3.6.1", "3.6.14", null)]
    [InlineData("3.7.1", "3.6.14", null)]
    [InlineData("unknown", "3.6.14", null)]
    public void Only_a_minor_version_below_the_clusters_is_refused(string own, string running, string? lacking) =>
        Assert.Equal(
            lacking, JoiningVersion.Lacking($"etcd Version: {own}\nGo Version: go1.26.3\n", running.Split(',')));
}
