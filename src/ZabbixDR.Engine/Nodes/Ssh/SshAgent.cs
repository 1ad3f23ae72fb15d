using System.Collections.Concurrent;
using System.IO.Pipes;
using System.Net.Sockets;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>An ssh-agent at a Unix socket, or at a named pipe on Windows. SshNet.Agent speaks its protocol.</summary>
/// <param name="address">The path of the socket or pipe.</param>
/// <param name="limit">The time limit for one answer.</param>
internal sealed class SshAgent(string address, TimeSpan limit)
{
    private const string PipePrefix = @"\\.\pipe\";

    // .NET waits for a missing pipe as for a busy one. Windows does not start its agent by default.
    private static readonly TimeSpan s_pipeWait = TimeSpan.FromMilliseconds(300);
    private static readonly ConcurrentDictionary<string, Lazy<Task<IReadOnlyList<SshAgentKey>>>> s_listings = new();

    /// <summary>The pipe of the Windows agent service.</summary>
    public static string WindowsPipe => PipePrefix + "openssh-ssh-agent";

    /// <summary>The agent's keys, in the agent's order. Connections that start together share one request.</summary>
    /// <exception cref="SshAgentException">The agent does not answer.</exception>
    public async Task<IReadOnlyList<SshAgentKey>> KeysAsync(CancellationToken cancellation)
    {
        var listing = s_listings.GetOrAdd(address, _ => new(ListAsync));
        try
        {
            return await listing.Value.WaitAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            s_listings.TryRemove(new(address, listing));
        }
    }

    /// <summary>An error of the library as a failure of this agent; null if it is none.</summary>
    public SshAgentException? FailureOf(Exception error)
    {
        var what = error switch
        {
            SshNet.Agent.SshAgentException => "refused",
            TimeoutException or { InnerException: SocketException { SocketErrorCode: SocketError.TimedOut } } =>
                $"did not answer within {limit.TotalSeconds:0.#} s",
            IOException or SocketException or UnauthorizedAccessException or ArgumentException
                or InvalidDataException => $"cannot be reached: {error.Message}",
            _ => null,
        };
        return what is null ? null : new SshAgentException($"the agent at {address} {what}", error);
    }

    private async Task<IReadOnlyList<SshAgentKey>> ListAsync()
    {
        try
        {
            await RequirePipeAsync().ConfigureAwait(false);
            var keys = await new SshNet.Agent.SshAgent(address, limit).RequestIdentitiesAsync().ConfigureAwait(false);
            return [.. keys.Select(key => new SshAgentKey(this, key))];
        }
        catch (Exception error) when (FailureOf(error) is { } failure)
        {
            throw failure;
        }
    }

    private async Task RequirePipeAsync()
    {
        if (address.StartsWith(PipePrefix, StringComparison.Ordinal))
        {
            using var pipe = new NamedPipeClientStream(address[PipePrefix.Length..]);
            try
            {
                await pipe.ConnectAsync(s_pipeWait, CancellationToken.None).ConfigureAwait(false);
            }
            catch (TimeoutException error)
            {
                throw new IOException("nothing is listening on the pipe", error);
            }
        }
    }
}
