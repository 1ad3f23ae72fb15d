using System.Net.Sockets;
using Renci.SshNet;
using Renci.SshNet.Common;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// A connection to a host, including the connections to its jump hosts. Each hop is a complete SSH connection inside
/// the previous one and has its own host key. So a jump host sees only data that is encrypted for the next host.
/// </summary>
internal sealed class SshConnection : IDisposable
{
    private readonly SshConnection? _through;
    private readonly ForwardedPortLocal? _forward;

    private SshConnection(SshClient client, SshConnection? through, ForwardedPortLocal? forward)
    {
        Client = client;
        _through = through;
        _forward = forward;
    }

    public SshClient Client { get; }

    /// <summary>The only client whose socket leaves this machine.</summary>
    public SshClient FirstHop => _through?.FirstHop ?? Client;

    /// <summary>Connects hop by hop, each within its own time limit.</summary>
    /// <exception cref="DrException">One of <see cref="SshErrors"/>.</exception>
    public static async Task<SshConnection> OpenAsync(SshTarget target, CancellationToken cancellation)
    {
        if (target.Through is not { } jump)
        {
            var connecting = ConnectAsync(target, target.Address, target.Port, null, cancellation);
            return new SshConnection(await connecting.ConfigureAwait(false), null, null);
        }

        var through = await OpenAsync(jump, cancellation).ConfigureAwait(false);
        ForwardedPortLocal? forward = null;
        try
        {
            // Other users of this machine can connect to this port too. They only reach the host's SSH server, as they
            // could over the network.
            forward = new ForwardedPortLocal("127.0.0.1", 0, target.Address, (uint)target.Port);
            Exception? blocked = null;
            forward.Exception += (_, failure) => blocked = failure.Exception;

            // SSH.NET closes the port without a reason when the jump host's own limit ends. The host's limit decides.
            through.Client.ConnectionInfo.Timeout = jump.ConnectTimeout + target.ConnectTimeout;
            through.Client.AddForwardedPort(forward);
            forward.Start();
            var (address, port) = (forward.BoundHost, (int)forward.BoundPort);
            var client = await ConnectAsync(target, address, port, () => blocked, cancellation).ConfigureAwait(false);
            return new SshConnection(client, through, forward);
        }
        catch (Exception error)
        {
            forward?.Dispose();
            through.Dispose();
            throw error is DrException or OperationCanceledException ? error : SshErrors.From(target, error);
        }
    }

    public void Dispose()
    {
        Client.Dispose();
        _forward?.Dispose();
        _through?.Dispose();
    }

    private static async Task<SshClient> ConnectAsync(
        SshTarget target, string address, int port, Func<Exception?>? blocked, CancellationToken cancellation)
    {
        var isNodeTried = false;
        try
        {
            var knownHosts = KnownHosts.Load(target.KnownHostsFiles);
            var identities = await SshIdentities.OfAsync(target, cancellation).ConfigureAwait(false);
            var settings = SshConnectionSettings.Make(target, identities, knownHosts, address, port);
            var login = () => LogInAsync(target, settings, knownHosts, identities, blocked, cancellation);
            isNodeTried = !target.IsJump;
            return await (target.IsJump ? JumpHostLogins.RunAsync(target, login, cancellation) : login())
                .ConfigureAwait(false);
        }
        catch (DrException failure) when (!isNodeTried)
        {
            throw target.IsJump && failure.MayBeOff
                ? failure.BehindJumpHost(target.Address)
                : failure.OfRoute().CausedBy(new ErrorCause.NoSshLogin(IsSilent: false));
        }
        catch (DrException failure)
        {
            throw failure.CausedBy(new ErrorCause.NoSshLogin(failure.IsAway));
        }
    }

    private static async Task<SshClient> LogInAsync(
        SshTarget target, ConnectionInfo settings, KnownHosts knownHosts, SshIdentities identities,
        Func<Exception?>? blocked, CancellationToken cancellation)
    {
        var client = new SshClient(settings) { KeepAliveInterval = TimeSpan.FromSeconds(15) };
        DrException? distrust = null;
        client.HostKeyReceived += (_, key) =>
        {
            distrust = NewHostKeys.Refusal(target, knownHosts, key.HostKey);
            key.CanTrust = distrust is null;
        };

        // SSH.NET's timeout applies to each step. A host that hangs between two steps needs a limit for all of them.
        using var limit = Clock.Limit(target.ConnectTimeout, cancellation);
        var greeted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isAccepted = false;
        try
        {
            client.ServerIdentificationReceived += (_, _) => greeted.TrySetResult();
            client.ServerIdentificationReceived += (_, _) => target.Greeted?.Invoke();
            var connecting = client.ConnectAsync(limit.Token);
            var answered = Task.WhenAny(greeted.Task, connecting);
            if (blocked is null
                && await SilentHost.IsSilentAsync(settings.Host, settings.Port, answered, () => isAccepted = true)
                    .ConfigureAwait(false)
                && target.ConnectTimeout == AccessSettings.DefaultConnectTimeout)
            {
                target = target with { ConnectTimeout = SilentHost.Limit };
                await limit.CancelAsync().ConfigureAwait(false);
            }

            await connecting.ConfigureAwait(false);
            SilenceLimit.Set(client, new AnswerLimits(target.ConnectTimeout));
            return client;
        }
        catch (Exception error)
        {
            // The jump host's own error explains more than the broken connection that it causes here. After the time
            // limit, all errors only result from closing the connection.
            var cause = limit.IsCancellationRequested
                ? new OperationCanceledException(error.Message, error)
                : blocked?.Invoke() ?? error;
            client.Dispose();
            if (cancellation.IsCancellationRequested)
            {
                throw new OperationCanceledException("Connecting was cancelled.", error, cancellation);
            }

            var failure = distrust ?? SshErrors.From(target, cause, identities.Problem);
            throw failure.IsAway && (isAccepted || greeted.Task.IsCompleted || IsDropped(cause, blocked is null))
                ? failure.AfterConnecting().With(DescribeAccepted(target, greeted.Task.IsCompleted))
                : failure;
        }
    }

    // Under MaxStartups and PerSourcePenalties, sshd accepts, writes one line and closes. A jump host's forward also
    // closes if the host is off, and SSH.NET reports both alike.
    private static bool IsDropped(Exception cause, bool isDirect) => isDirect
        && cause is SshConnectionException
            or SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown };

    private static string DescribeAccepted(SshTarget target, bool hasGreeted) => target switch
    {
        { IsJump: true } => $"The jump host is up, but the state of {target.Node} is not known.",
        _ when hasGreeted => "The host has accepted the connection, so it is powered on.",
        _ => $"No SSH greeting came from {target.Title}. If a TCP forwarder listens there for a host that is off, "
            + "stop the forwarder. Otherwise the host has accepted the connection, so it is powered on.",
    };
}
