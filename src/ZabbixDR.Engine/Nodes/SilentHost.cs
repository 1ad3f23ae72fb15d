using System.Net;
using System.Net.Sockets;

namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// Ends the wait for a host that answers no TCP handshake. A login may take long, but the kernel of a host that is on
/// answers at once. So a dead site does not cost each command the whole connect timeout.
/// </summary>
internal static class SilentHost
{
    private static readonly TimeSpan s_usual = TimeSpan.FromSeconds(1);

    /// <summary>The time after which a host is given up. By then, five SYN packets are unanswered.</summary>
    public static TimeSpan Limit { get; } = TimeSpan.FromSeconds(3.5);

    /// <summary>Watches an attempt to connect. It opens a connection of its own only if that one is late.</summary>
    /// <param name="host">The host. The time that its name takes to resolve does not count.</param>
    /// <param name="answered">Ends with the host's first answer, or with the attempt.</param>
    /// <param name="accepted">Is called if the host accepts the connection of this method.</param>
    /// <returns>Whether the host is silent.</returns>
    public static async Task<bool> IsSilentAsync(string host, int port, Task answered, Action? accepted = null)
    {
        if (await EndsFirstAsync(Clock.DelayAsync(s_usual, CancellationToken.None)).ConfigureAwait(false))
        {
            return false;
        }

        var resolving = Dns.GetHostAddressesAsync(host);
        if (await EndsFirstAsync(resolving).ConfigureAwait(false) || !resolving.IsCompletedSuccessfully
            || await resolving.ConfigureAwait(false) is not [var address])
        {
            return false;
        }

        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        var connecting = socket.ConnectAsync(address, port);
        await Task.WhenAny(connecting, answered, Clock.DelayAsync(Limit - s_usual, CancellationToken.None))
            .ConfigureAwait(false);
        if (connecting.IsCompletedSuccessfully)
        {
            accepted?.Invoke();
        }

        // On a busy machine, the socket knows of an answer before its task does.
        return !answered.IsCompleted && !connecting.IsCompleted && !socket.Poll(0, SelectMode.SelectWrite);

        async Task<bool> EndsFirstAsync(Task other) =>
            await Task.WhenAny(answered, other).ConfigureAwait(false) == answered;
    }
}
