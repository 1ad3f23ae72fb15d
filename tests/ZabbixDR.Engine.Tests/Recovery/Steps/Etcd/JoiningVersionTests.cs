using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Etcd;

public sealed class JoiningVersionTests
{
    [Theory]
    [InlineData("3.6.14", "3.7.1,3.7.1", "its etcd 3.6 cannot join a cluster of etcd 3.7")]
    [InlineData("3.6.14", "3.7.1,3.6.2", null)]
    [InlineData("3.6.1", "3.6.14", null)]
    [InlineData("3.7.1", "3.6.14", null)]
    [InlineData("unknown", "3.6.14", null)]
    public void Only_a_minor_version_below_the_clusters_is_refused(string own, string running, string? finding)
    {
        var refusal = Record.Exception(
            () => JoiningVersion.Require("etcd-2", $"etcd Version: {own}\nGo Version: go1.26.3\n", running.Split(',')));

        Assert.Equal(finding, refusal is null ? null : Assert.IsType<DrException>(refusal).Finding.Split(": ")[^1]);
    }
}
