using Renci.SshNet.Common;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Tests.Nodes;

/// <summary>A conversation whose opening (a password, a secret) cannot be handed over.</summary>
public sealed class ConversationTests
{
    private static readonly ObservingCommand Cat = new("cat")
    {
        Environment = new Dictionary<string, Secret> { ["ZDR_SECRET"] = new("secret") },
    };

    [Fact]
    public async Task A_program_that_ended_before_it_took_the_opening_says_why()
    {
        var transport = new OneProcess("sh", "-c", "echo not today >&2; exit 7");

        await using var conversation = await LocalNode.Over(transport).ConverseAsync(Cat, CancellationToken.None);
        var error = await Assert.ThrowsAsync<DrException>(() => conversation.ReadAsync(new byte[1]).AsTask());

        Assert.Equal("CommandFailed", error.Id);
        Assert.Contains("exit code 7: not today", error.Message, StringComparison.Ordinal);
    }

    // HttpClient ends a request that takes too long in this way.
    [Fact]
    public async Task A_stream_that_is_closed_under_a_read_reports_no_failure_of_the_node()
    {
        await using var conversation = await LocalNode.Over(new OneProcess("cat"))
            .ConverseAsync(new ObservingCommand("cat"), CancellationToken.None);
        var reading = conversation.ReadAsync(new byte[1]).AsTask();

        conversation.Close();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => reading);
    }

    [Fact]
    public async Task A_program_that_is_abandoned_meanwhile_is_ended()
    {
        var transport = new OneProcess("cat");
        var node = LocalNode.Over(transport);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => node.ConverseAsync(Cat, new CancellationToken(canceled: true)));

        Assert.True(transport.Started!.Ended.IsCompleted);
    }

    // A check that fails with any other exception would end all of Test-DrReadiness.
    [Fact]
    public async Task A_connection_that_opens_no_channel_is_an_error_of_the_node()
    {
        var error = await Assert.ThrowsAsync<DrException>(
            () => LocalNode.Over(new NoChannel()).ConverseAsync(new ObservingCommand("cat"), CancellationToken.None));

        Assert.Equal("ConnectionLost", error.Id);
        Assert.Contains("Failed to open a channel", error.Message, StringComparison.Ordinal);
    }

    private sealed class NoChannel : INodeTransport
    {
        public string LoginUser => Environment.UserName;

        public Task<INodeProcess> StartAsync(
            IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation) =>
            throw new SshException("Failed to open a channel after 10 attempts.");

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    // Runs its own program whatever it is asked for; one that ends by itself has ended before
    // anything is written to it.
    private sealed class OneProcess(params string[] vector) : INodeTransport
    {
        private readonly LocalTransport _here = new("here");

        public INodeProcess? Started { get; private set; }

        public string LoginUser => _here.LoginUser;

        public async Task<INodeProcess> StartAsync(
            IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation)
        {
            Started = await _here.StartAsync(vector, use, CancellationToken.None);
            if (vector.Length > 1)
            {
                await Started.Ended;
            }

            return Started;
        }

        public ValueTask DisposeAsync() => _here.DisposeAsync();
    }
}
