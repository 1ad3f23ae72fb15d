using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.IO.Pipes;
using System.Net.Sockets;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// A client of ssh-agent, which keeps private keys and signs with them (draft-ietf-sshm-ssh-agent). Every request uses
/// a new connection: a Unix socket, or a named pipe on Windows.
/// </summary>
internal sealed class SshAgent
{
    private const byte IdentitiesRequest = 11;
    private const byte IdentitiesAnswer = 12;
    private const byte SignRequest = 13;
    private const byte SignAnswer = 14;

    // The limit of OpenSSH for an answer (authfd.c).
    private const uint LongestAnswer = 256 * 1024;
    private const string PipePrefix = @"\\.\pipe\";

    // .NET waits for a missing pipe as for a busy one. Windows does not start its agent by default.
    private static readonly TimeSpan s_pipeWait = TimeSpan.FromMilliseconds(300);
    private static readonly ConcurrentDictionary<string, Lazy<Task<IReadOnlyList<SshAgentKey>>>> s_listings = new();
    private readonly string _address;
    private readonly TimeSpan _limit;

    /// <summary>Creates the client without connecting.</summary>
    /// <param name="address">The path of the socket or pipe.</param>
    /// <param name="limit">The time limit for one answer.</param>
    public SshAgent(string address, TimeSpan limit) => (_address, _limit) = (address, limit);

    /// <summary>The pipe of the Windows agent service.</summary>
    public static string WindowsPipe => PipePrefix + "openssh-ssh-agent";

    /// <summary>The agent's keys, in the agent's order. Connections that start together share one request.</summary>
    /// <exception cref="SshAgentException">The agent does not answer.</exception>
    public async Task<IReadOnlyList<SshAgentKey>> KeysAsync(CancellationToken cancellation)
    {
        var listing = s_listings.GetOrAdd(_address, _ => new(ListAsync));
        try
        {
            return await listing.Value.WaitAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            s_listings.TryRemove(new(_address, listing));
        }
    }

    /// <summary>Signs data with one of the agent's keys.</summary>
    /// <exception cref="SshAgentException">The agent refuses or does not answer.</exception>
    public byte[] Sign(byte[] key, byte[] data, uint flags)
    {
        var number = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(number, flags);
        byte[] question = [SignRequest, .. SshReader.Of(key), .. SshReader.Of(data), .. number];

        // SSH.NET requests signatures on its own thread, without a synchronization context.
        return AskAsync(question, SignAnswer, _limit).GetAwaiter().GetResult().String();
    }

    private async Task<IReadOnlyList<SshAgentKey>> ListAsync()
    {
        var answer = await AskAsync([IdentitiesRequest], IdentitiesAnswer, s_pipeWait).ConfigureAwait(false);
        var keys = new List<SshAgentKey>();
        for (var left = answer.Number(); left > 0; left--)
        {
            keys.Add(new SshAgentKey(this, answer.String()));
            answer.String();
        }

        return keys;
    }

    private async Task<SshReader> AskAsync(byte[] question, byte expected, TimeSpan pipeWait)
    {
        using var limit = new CancellationTokenSource(_limit);
        try
        {
            var answer = new SshReader(await ExchangeAsync(question, pipeWait, limit.Token).ConfigureAwait(false));
            return answer.Byte() == expected
                ? answer
                : throw new SshAgentException($"the agent at {_address} refused", null);
        }
        catch (OperationCanceledException error)
        {
            var message = $"the agent at {_address} did not answer within {_limit.TotalSeconds:0.#} s";
            throw new SshAgentException(message, error);
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException
            or TimeoutException or ArgumentException)
        {
            throw new SshAgentException($"the agent at {_address} cannot be reached: {error.Message}", error);
        }
    }

    private async Task<byte[]> ExchangeAsync(byte[] question, TimeSpan pipeWait, CancellationToken cancellation)
    {
        var stream = await ConnectAsync(pipeWait, cancellation).ConfigureAwait(false);
        await using (stream.ConfigureAwait(false))
        {
            await stream.WriteAsync(SshReader.Of(question), cancellation).ConfigureAwait(false);
            var length = new byte[4];
            await stream.ReadExactlyAsync(length, cancellation).ConfigureAwait(false);
            var announced = BinaryPrimitives.ReadUInt32BigEndian(length);
            if (announced > LongestAnswer)
            {
                throw new InvalidDataException($"its answer would have {announced} bytes");
            }

            var answer = new byte[announced];
            await stream.ReadExactlyAsync(answer, cancellation).ConfigureAwait(false);
            return answer;
        }
    }

    private async Task<Stream> ConnectAsync(TimeSpan pipeWait, CancellationToken cancellation)
    {
        if (_address.StartsWith(PipePrefix, StringComparison.Ordinal))
        {
            var name = _address[PipePrefix.Length..];
            var pipe = new NamedPipeClientStream(".", name, PipeDirection.InOut, PipeOptions.Asynchronous);
            await pipe.ConnectAsync(pipeWait, cancellation).ConfigureAwait(false);
            return pipe;
        }

        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(_address), cancellation).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
