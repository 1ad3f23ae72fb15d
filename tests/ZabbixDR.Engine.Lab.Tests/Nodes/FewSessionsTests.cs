using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

/// <summary>A node whose sshd allows fewer sessions on a connection than are asked for at once.</summary>
[Collection(EngineLabTestGroup.Name)]
public sealed class FewSessionsTests(EngineLabFixture fixture)
{
    private const string Host = "zbx-siteA";
    private const string Setting = "/etc/ssh/sshd_config.d/00-few-sessions.conf";

    [Fact]
    public async Task Commands_run_although_open_sessions_fill_the_first_connection()
    {
        await fixture.ShellAsync(Host, $"echo MaxSessions 2 > {Setting}; systemctl restart ssh");
        try
        {
            await using var nodes = fixture.NewNodes();
            var node = EngineLabFixture.Changing(nodes, Host);
            await using var first = await node.ConverseAsync(new ObservingCommand("cat"), CancellationToken.None);
            await using var second = await node.ConverseAsync(new ObservingCommand("cat"), CancellationToken.None);
            var command = new ChangingCommand("sh", "-c", "sleep 1; echo 1");

            var results = await Task.WhenAll(
                Enumerable.Range(0, 9).Select(_ => node.RunAsync(command, CancellationToken.None)));

            Assert.All(results, result => Assert.Equal("1\n", result.Output));
        }
        finally
        {
            await fixture.ShellAsync(Host, $"rm {Setting}; systemctl restart ssh");
        }
    }
}
