using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

/// <summary>sshd drops the whole connection when it receives data for a channel that both sides have closed.</summary>
[Collection(EngineLabTestGroup.Name)]
public sealed class ChannelCloseTests(EngineLabFixture fixture)
{
    [Theory]
    [InlineData("echo; exec cat >/dev/null")]
    [InlineData("head -c 1 >/dev/null")]
    public async Task A_write_while_a_channel_closes_does_not_end_the_other_commands(string script)
    {
        await using var nodes = fixture.NewNodes();
        var node = nodes.Get("zbx-siteA");
        await using var other = await node.ConverseAsync(new ObservingCommand("cat"), CancellationToken.None);
        var answer = new byte[1];
        for (byte round = 0; round < 30; round++)
        {
            var closing = await node.ConverseAsync(new ObservingCommand("sh", "-c", script), CancellationToken.None);
            using var closed = new CancellationTokenSource();
            var writing = Task.Run(() =>
            {
                while (!closed.IsCancellationRequested) closing.WriteByte(0);
            });
            _ = await closing.ReadAsync(answer);
            await closing.DisposeAsync();
            await closed.CancelAsync();
            await writing.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

            other.WriteByte(round);
            Assert.Equal((1, round), (await other.ReadAsync(answer), answer[0]));
        }
    }
}
