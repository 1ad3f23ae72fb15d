using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using Renci.SshNet;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// All access to members of SSH.NET that are not public. The lock file pins its version: check them at each update.
/// </summary>
internal static class SshNetInternals
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly Assembly s_library = typeof(SshCommand).Assembly;
    private static readonly FieldInfo? s_channel = typeof(SshCommand).GetField("_channel", Private);
    private static readonly Type? s_channelType = s_library.GetType("Renci.SshNet.Channels.Channel");
    private static readonly PropertyInfo? s_windowLeft = s_channelType?.GetProperty("LocalWindowSize");
    private static readonly FieldInfo? s_window = s_channelType?.GetField("_initialWindowSize", Private);
    private static readonly PropertyInfo? s_remoteWindow = s_channelType?.GetProperty("RemoteWindowSize");
    private static readonly PropertyInfo? s_isOpen = s_channelType?.GetProperty("IsOpen");
    private static readonly MethodInfo? s_open = s_channel?.FieldType.GetMethod("Open", []);
    private static readonly FieldInfo? s_closing = s_channelType?.GetField("_messagingLock", Private);

    // The lock's type differs between the builds of SSH.NET. Each has these two methods.
    private static readonly MethodInfo? s_tryEnter = s_closing?.FieldType.GetMethod("TryEnter", []);
    private static readonly MethodInfo? s_exit = s_closing?.FieldType.GetMethod("Exit", []);
    private static readonly PropertyInfo? s_session = typeof(BaseClient).GetProperty("Session", Private);
    private static readonly FieldInfo? s_socket =
        s_library.GetType("Renci.SshNet.Session")?.GetField("_socket", Private);

    /// <summary>Whether <see cref="SetWindow"/> works with this version. Otherwise streams are only slow.</summary>
    public static bool HasWindow =>
        s_channel is not null && s_windowLeft?.SetMethod is not null && s_window is not null;

    /// <summary>Whether <see cref="SocketOf"/> works with this version. Otherwise a dead host is found late.</summary>
    public static bool HasSocket => s_session is not null && s_socket?.FieldType == typeof(Socket);

    /// <summary>Whether <see cref="CreateInput"/> keeps data from following a close with this version.</summary>
    public static bool HasClosingLock =>
        s_channel is not null && s_tryEnter is not null && s_exit is not null
        && s_remoteWindow?.PropertyType == typeof(uint);

    /// <summary>Whether <see cref="OpenChannel"/> works with this version. Otherwise commands start later.</summary>
    public static bool HasOpen => s_open is not null && s_isOpen is not null;

    /// <summary>Opens the channel of a command that has not started yet. The start then leaves that out.</summary>
    public static void OpenChannel(SshCommand command) =>
        s_open?.CreateDelegate<Action>(s_channel!.GetValue(command))();

    public static bool IsOpen(SshCommand command) =>
        s_channel?.GetValue(command) is { } channel && s_isOpen?.GetValue(channel) is true;

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_CommandText")]
    public static extern void SetText(SshCommand command, string text);

    /// <summary>Creates the standard input of a running command.</summary>
    /// <exception cref="InvalidOperationException">The command has ended.</exception>
    public static Stream CreateInput(SshCommand command)
    {
        var input = command.CreateInputStream();
        if (!HasClosingLock || s_channel!.GetValue(command) is not { } channel)
        {
            return input;
        }

        var closing = s_closing!.GetValue(channel);
        var tryEnter = s_tryEnter!.CreateDelegate<Func<bool>>(closing);
        var exit = s_exit!.CreateDelegate<Action>(closing);
        return new ChannelInput(input, UnderLock, () => (uint)s_remoteWindow!.GetValue(channel)!);

        void UnderLock(Action send)
        {
            SpinWait.SpinUntil(tryEnter);
            try
            {
                send();
            }
            finally
            {
                exit();
            }
        }
    }

    /// <summary>Sets how many bytes the node may send ahead, for a command that has not started yet.</summary>
    public static void SetWindow(SshCommand command, uint size)
    {
        if (HasWindow && s_channel!.GetValue(command) is { } channel && s_channelType!.IsInstanceOfType(channel))
        {
            s_windowLeft!.SetValue(channel, size);
            s_window!.SetValue(channel, size);
        }
    }

    /// <summary>The socket of a client; null if it is not connected.</summary>
    public static Socket? SocketOf(SshClient client) =>
        HasSocket && s_session!.GetValue(client) is { } session ? s_socket!.GetValue(session) as Socket : null;

    /// <summary>Replaces the stream that receives a command's standard output.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_OutputStream")]
    public static extern void SetOutput(SshCommand command, Stream output);

    /// <summary>Replaces the stream that receives a command's standard error.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_ExtendedOutputStream")]
    public static extern void SetError(SshCommand command, Stream error);
}
