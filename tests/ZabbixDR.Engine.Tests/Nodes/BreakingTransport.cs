using System.Text;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Tests.Nodes;

/// <summary>
/// This machine behind a connection that breaks under the first commands, after some of their output.
/// </summary>
internal sealed class BreakingTransport(int breaks, string output = "") : INodeTransport
{
    private readonly LocalTransport _here = new("here");

    /// <summary>Whether it breaks before the command is sent.</summary>
    public bool IsStale { get; init; }

    /// <summary>A script that runs in place of each shared shell.</summary>
    public string? Shell { get; init; }

    public int Started { get; private set; }

    /// <summary>What each connection was asked for.</summary>
    public List<ChannelUse> Uses { get; } = [];

    public string LoginUser => _here.LoginUser;

    public Task<INodeProcess> StartAsync(
        IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation)
    {
        Uses.Add(use);
        if (Shell is not null && use == ChannelUse.Command) arguments = ["sh", "-c", Shell];
        if (Started++ >= breaks) return _here.StartAsync(arguments, use, cancellation);
        return IsStale
            ? throw new IOException("Connection reset by peer")
            : Task.FromResult<INodeProcess>(new BrokenProcess(output));
    }

    public ValueTask DisposeAsync() => _here.DisposeAsync();

    private sealed class BrokenProcess(string output) : INodeProcess
    {
        public Stream Output { get; } = new MemoryStream(Encoding.UTF8.GetBytes(output));

        public Stream Error => Stream.Null;

        public Stream Input => Stream.Null;

        // What an SSH channel gives that ends without a word.
        public Task<ProcessEnd> Ended { get; } = Task.FromResult(new ProcessEnd(null, null));

        public void Abort()
        {
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
