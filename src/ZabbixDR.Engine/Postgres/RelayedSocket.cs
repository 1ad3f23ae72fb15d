using System.Net.Sockets;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// PostgreSQL's Unix socket on a node, forwarded to a Unix socket on this machine. The local socket is in a directory
/// that only this user can enter. Each connection goes through the node's command channel. It needs no password and no
/// open port on either side.
/// </summary>
internal sealed class RelayedSocket : IAsyncDisposable
{
    // The capacity of sockaddr_un on macOS, the smallest of the supported systems, without the final zero.
    private const int LongestSocketPath = 103;
    private readonly INode _node;
    private readonly PostgresSettings _settings;
    private readonly string? _host;
    private readonly DirectoryInfo _folder;
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _conversations = [];
    private readonly Task _accepting;
    private Stream? _first;

    private RelayedSocket(INode node, PostgresSettings settings, string? host, Stream first)
    {
        _node = node;
        _settings = settings;
        _host = host;
        _first = first;
        // CreateTempSubdirectory creates it with mode 0700.
        _folder = System.IO.Directory.CreateTempSubdirectory("zabbixdr-");
        try
        {
            var path = Path.Combine(_folder.FullName, SocketName(settings));
            var endPoint = path.Length <= LongestSocketPath
                ? new UnixDomainSocketEndPoint(path)
                : throw TemporaryPathTooLong(path);
            _listener.Bind(endPoint);
            _listener.Listen();
        }
        catch
        {
            _listener.Dispose();
            _folder.Delete(recursive: true);
            throw;
        }

        _accepting = AcceptAsync();
    }

    /// <summary>The local directory that replaces the server's socket directory.</summary>
    public string Directory => _folder.FullName;

    /// <summary>
    /// Connects to the server's socket and then listens. The connection comes first, so that a refusal gets its own
    /// error. With a host, it connects from the node to the server's TCP port at that address instead.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>PostgresNotRunning</c>, <c>TemporaryPathTooLong</c>, and those of <see cref="SocketRelay"/>.
    /// </exception>
    public static async Task<RelayedSocket> OpenAsync(
        INode node, PostgresSettings settings, CancellationToken cancellation, string? host = null)
    {
        var first = await ConnectAsync(node, settings, host, cancellation).ConfigureAwait(false);
        try
        {
            return new RelayedSocket(node, settings, host, first);
        }
        catch
        {
            await first.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        await Task.WhenAll(_conversations).ConfigureAwait(false);
        if (_first is not null)
        {
            await _first.DisposeAsync().ConfigureAwait(false);
        }

        _folder.Delete(recursive: true);
        _stop.Dispose();
    }

    private static string SocketName(PostgresSettings settings) => $".s.PGSQL.{settings.Port}";

    private static async Task<Stream> ConnectAsync(
        INode node, PostgresSettings settings, string? host, CancellationToken cancellation)
    {
        if (host is not null)
        {
            return await SocketRelay.ConnectTcpAsync(node, host, settings.Port, cancellation).ConfigureAwait(false);
        }

        var path = $"{settings.SocketDirectory}/{SocketName(settings)}";
        try
        {
            return await SocketRelay.ConnectUnixAsync(node, path, settings.Reader, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Id == SocketRelay.RefusedId)
        {
            throw PostgresErrors.PostgresNotRunning(node, path, failure);
        }
    }

    // It accepts several connections, because Npgsql cancels a query through a separate one.
    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _conversations.Add(RelayAsync(await _listener.AcceptAsync(_stop.Token).ConfigureAwait(false)));
            }
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // Disposed.
        }
    }

    private async Task RelayAsync(Socket accepted)
    {
        try
        {
            var near = new NetworkStream(accepted, ownsSocket: true);
            await using (near.ConfigureAwait(false))
            {
                var far = Interlocked.Exchange(ref _first, null)
                    ?? await ConnectAsync(_node, _settings, _host, _stop.Token).ConfigureAwait(false);
                await using (far.ConfigureAwait(false))
                {
                    // Reads from the far side end only when it is closed, so the end of either side closes both.
                    using var abort = _stop.Token.Register(far.Dispose);
                    var receiving = far.CopyToAsync(near, _stop.Token);
                    await Task.WhenAny(near.CopyToAsync(far, _stop.Token), receiving).ConfigureAwait(false);
                    far.Dispose();
                    near.Dispose();
                    await receiving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
            }
        }
        catch (Exception error) when (error
            is DrException or IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // Npgsql reports the closed connection to the caller.
        }
    }

    /// <error>The path in TMPDIR is too long for a socket.</error>
    private static DrException TemporaryPathTooLong(string path) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Creating the socket {path} on the management host",
        $"the path of a socket may have at most {LongestSocketPath} characters, but this one has {path.Length}",
        "Set TMPDIR to a shorter path.");
}
