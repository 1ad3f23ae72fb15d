using System.Net.Sockets;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

public sealed class SshErrorsTests
{
    [Theory]
    [InlineData(SocketError.HostNotFound, "its name cannot be resolved")]
    [InlineData(SocketError.NoData, "its name cannot be resolved")]
    [InlineData(SocketError.TryAgain, "this machine's DNS servers")]
    [InlineData(SocketError.ConnectionRefused, "Check that the host is up")]
    [InlineData(SocketError.ConnectionReset, "PerSourcePenalties")]
    public void A_failed_connection_has_the_advice_for_its_cause(SocketError cause, string expected)
    {
        var target = new SshTarget("pg-siteA", "host", 22, "nobody", [], [], TimeSpan.FromSeconds(1));

        var error = SshErrors.From(target, new SocketException((int)cause));

        Assert.Equal("NodeUnreachable", error.Id);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }
}
