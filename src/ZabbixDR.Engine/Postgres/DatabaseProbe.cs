using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Postgres;

/// <summary>Tests the way from a client to the database. It needs no login and no privilege.</summary>
internal static class DatabaseProbe
{
    // SSLRequest: its length and its code. PostgreSQL and poolers answer with one letter.
    private static readonly byte[] s_request = [0, 0, 0, 8, 0x04, 0xD2, 0x16, 0x2F];

    /// <summary>
    /// Why no database answers a node at an address; null if one does. A load balancer accepts a connection even if it
    /// has no server, so an open port is not enough.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<string?> WhySilentAsync(INode node, DatabaseAddress at, CancellationToken cancellation)
    {
        try
        {
            var stream = await SocketRelay.ConnectTcpAsync(node, at.Address, at.Port, cancellation)
                .ConfigureAwait(false);
            await using (stream.ConfigureAwait(false))
            {
                return await AskAsync(stream, node.Limits.Longer, cancellation).ConfigureAwait(false);
            }
        }
        catch (DrException failure) when (failure.Id.StartsWith("Socket", StringComparison.Ordinal))
        {
            return failure.Finding;
        }
    }

    /// <summary>The TCP ports on which a node listens, and whether other hosts can connect there.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<(int Port, bool IsPublic)>> ListenersAsync(
        INode node, CancellationToken cancellation)
    {
        // proc(5): 0A is the state LISTEN. A kernel without IPv6 has no second file.
        var command = new ObservingCommand("grep", "-hs", " 0A ", "/proc/net/tcp", "/proc/net/tcp6")
        {
            AcceptedExitCodes = [0, 1, 2],
        };
        var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        return
        [
            .. from line in lines
               let local = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1].Split(':')
               select (int.Parse(local[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture),
                   local[0] is not ("0100007F" or "00000000000000000000000001000000")),
        ];
    }

    private static async Task<string?> AskAsync(Stream stream, TimeSpan limit, CancellationToken cancellation)
    {
        const string Closed = "the connection was closed without an answer from a database";
        var answer = new byte[1];
        try
        {
            await stream.WriteAsync(s_request, cancellation).ConfigureAwait(false);
            await stream.FlushAsync(cancellation).ConfigureAwait(false);
            var count = await stream.ReadAsync(answer, cancellation).AsTask()
                .WaitAsync(limit, Clock.Provider, cancellation).ConfigureAwait(false);
            return count == 1 && (char)answer[0] is 'S' or 'N' ? null : Closed;
        }
        catch (TimeoutException)
        {
            return $"there is no answer within {limit.TotalSeconds:0} s";
        }
        catch (Exception error) when (error is IOException or DrException { Id: "CommandFailed" })
        {
            return Closed;
        }
    }
}
