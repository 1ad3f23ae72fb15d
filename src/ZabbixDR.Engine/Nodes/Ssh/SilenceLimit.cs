using System.Net.Sockets;
using Renci.SshNet;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Ends a connection whose host no longer acknowledges what is sent. By default, the kernel repeats it for up to 15
/// minutes, and a command on a host that has lost its power hangs as long. SSH.NET has no setting for it.
/// </summary>
internal static class SilenceLimit
{
    private const int TcpLevel = 6;
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Sets the limit for a connected client. Something must be sent regularly: its keep-alive messages.
    /// </summary>
    public static void Set(SshClient client, AnswerLimits limits)
    {
        if (SshNetInternals.SocketOf(client) is not { } socket)
        {
            return;
        }

        // tcp(7): TCP_USER_TIMEOUT in milliseconds. Windows: TCP_MAXRT, and macOS: TCP_RXT_CONNDROPTIME, in seconds.
        var (option, value) = OperatingSystem.IsLinux()
            ? (18, (int)limits.Scale(s_limit).TotalMilliseconds)
            : (OperatingSystem.IsWindows() ? 5 : 0x80, (int)limits.Scale(s_limit).TotalSeconds);
        try
        {
            socket.SetRawSocketOption(TcpLevel, option, BitConverter.GetBytes(value));
        }
        catch (SocketException)
        {
            // Some systems refuse the option. The connection works without it, and each command has its own limit.
        }
    }

    /// <summary>
    /// Whether the kernel has repeated a packet several times without an acknowledgement. A host that is only busy
    /// acknowledges at once. Only Linux tells.
    /// </summary>
    public static bool IsUnanswered(SshClient client)
    {
        // tcp(7): TCP_INFO, whose third byte is tcpi_retransmits.
        const int Info = 11;
        const int Repeats = 3;
        Span<byte> info = stackalloc byte[8];
        try
        {
            return OperatingSystem.IsLinux()
                && SshNetInternals.SocketOf(client)?.GetRawSocketOption(TcpLevel, Info, info) > 2
                && info[2] >= Repeats;
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }
}
