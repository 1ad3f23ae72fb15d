using System.Reflection;
using Renci.SshNet;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Limits how much the node may send ahead. SSH.NET announces 2 GiB and has no setting for it. sshd then keeps the
/// unread data in a buffer that it moves for every 32 KiB, which makes a stream many times slower.
/// </summary>
internal static class ChannelWindow
{
    // The default of OpenSSH (channels.h, CHAN_SES_WINDOW_DEFAULT). SSH.NET renews it when it is nearly used up. At a
    // round trip of 40 ms, that allows 50 MB/s.
    private const uint Size = 2 * 1024 * 1024;
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? s_channel = typeof(SshCommand).GetField("_channel", Private);
    private static readonly Type? s_type = typeof(SshCommand).Assembly.GetType("Renci.SshNet.Channels.Channel");
    private static readonly PropertyInfo? s_left = s_type?.GetProperty("LocalWindowSize");
    private static readonly FieldInfo? s_whole = s_type?.GetField("_initialWindowSize", Private);

    /// <summary>
    /// Whether this version of SSH.NET has the members that are set here. Otherwise streams are only slow.
    /// </summary>
    public static bool IsKnown => s_channel is not null && s_left?.SetMethod is not null && s_whole is not null;

    /// <summary>Sets a small window for a command that has not started yet.</summary>
    public static void Narrow(SshCommand command)
    {
        if (IsKnown && s_channel!.GetValue(command) is { } channel && s_type!.IsInstanceOfType(channel))
        {
            s_left!.SetValue(channel, Size);
            s_whole!.SetValue(channel, Size);
        }
    }
}
