namespace ZabbixDR.Engine.Nodes.Streams;

/// <summary>
/// Connects to a socket that only the node itself can reach. A small relay program on the node passes the data through
/// the command channel. It needs python3, which is present wherever Patroni runs. For a TCP port, bash will do.
/// </summary>
public static class SocketRelay
{
    /// <summary>The error id if the node was reached but nothing listens at the socket.</summary>
    public const string RefusedId = nameof(SocketRefused);

    /// <summary>The error id if the node was reached but cannot connect for another reason.</summary>
    public const string FailedId = nameof(SocketFailed);

    // The relay first answers with one line: "ok" or the reason of its failure. Then the conversation begins.
    private static readonly string s_script = EmbeddedText.Read("socket-relay.py").TrimEnd('\n');

    // ECONNREFUSED and ENOENT (connect(2)). Other errors, such as a full queue, do not prove that no service runs.
    private static readonly string[] s_nobodyListens = ["Connection refused", "No such file or directory"];

    /// <summary>Connects to a Unix socket on the node.</summary>
    /// <param name="path">The path of the socket on the node.</param>
    /// <param name="user">The user for peer authentication; null for the login user.</param>
    /// <exception cref="DrException">
    /// <c>SocketRefused</c>, <c>SocketForbidden</c>, <c>SocketFailed</c>, <c>SocketTimedOut</c>, and those of
    /// <see cref="INode"/>.
    /// </exception>
    public static Task<Stream> ConnectUnixAsync(
        INode node, string path, string? user, CancellationToken cancellation) =>
        ConnectAsync(node, path, user, null, cancellation, "python3", "-ISc", s_script, path);

    /// <summary>Connects to a TCP port from the node.</summary>
    /// <param name="host">The host, as the node resolves it.</param>
    /// <exception cref="DrException">
    /// <c>SocketRefused</c>, <c>SocketForbidden</c>, <c>SocketFailed</c>, <c>SocketTimedOut</c>, and those of
    /// <see cref="INode"/>.
    /// </exception>
    public static Task<Stream> ConnectTcpAsync(INode node, string host, int port, CancellationToken cancellation) =>
        ConnectTcpAsync(node, host, port, [], cancellation);

    /// <summary>
    /// Why a node cannot connect to a port; empty if it can. The node itself applies the limit, so that a slow login
    /// or a slow link to the node does not look like a closed port.
    /// </summary>
    /// <exception cref="DrException">The node could not try, or its answer is late.</exception>
    internal static async Task<string> WhyClosedAsync(
        INode node, string host, int port, TimeSpan limit, CancellationToken cancellation)
    {
        var seconds = limit.TotalSeconds.ToString("0.##", CultureInfo.InvariantCulture);
        try
        {
            var stream = await ConnectTcpAsync(node, host, port, [seconds], cancellation).ConfigureAwait(false);
            await stream.DisposeAsync().ConfigureAwait(false);
            return "";
        }
        catch (DrException failure) when (failure.Id is RefusedId or FailedId or nameof(SocketForbidden))
        {
            return failure.Finding;
        }
    }

    private static async Task<Stream> ConnectTcpAsync(
        INode node, string host, int port, string[] limit, CancellationToken cancellation)
    {
        var target = $"port {port} of {host}";
        string[] arguments = [host, $"{port}", .. limit];
        try
        {
            return await ByAsync("python3", "-ISc", s_script).ConfigureAwait(false);
        }
        catch (DrException failure) when (NodeErrors.IsProgramMissing(failure))
        {
            return await ByAsync("bash", "--norc", "-p", "-c", EmbeddedText.Read("tcp-relay.sh"), "zabbixdr")
                .ConfigureAwait(false);
        }

        Task<Stream> ByAsync(params string[] relay) =>
            ConnectAsync(node, target, null, limit.FirstOrDefault(), cancellation, [.. relay, .. arguments]);
    }

    private static async Task<Stream> ConnectAsync(
        INode node, string target, string? user, string? seconds, CancellationToken cancellation,
        params string[] vector)
    {
        var stream = await node.ConverseAsync(Relay(target, user, vector), cancellation).ConfigureAwait(false);
        using var limit = Clock.Limit(node.Limits.Client, cancellation);
        try
        {
            using var abort = limit.Token.Register(stream.Dispose);
            var answer = await ReadLineAsync(stream, limit.Token).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            return answer switch
            {
                "ok" => stream,
                "Permission denied" => throw SocketForbidden(node, target, answer, user),
                "timed out" when seconds is not null =>
                    throw SocketFailed(node, target, $"there was no answer within {seconds} s").AfterConnecting(),
                _ when s_nobodyListens.Contains(answer) => throw SocketRefused(node, target, answer),
                _ => throw SocketFailed(node, target, answer).AfterConnecting(),
            };
        }
        catch (Exception error) when (limit.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw SocketTimedOut(node, target, error);
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static ObservingCommand Relay(string target, string? user, string[] vector) =>
        new(vector[0], vector[1..]) { User = user, Title = $"a relay to {target} ({vector[0]})" };

    // Reads byte by byte: the bytes after the line belong to the conversation.
    private static async Task<string> ReadLineAsync(Stream stream, CancellationToken cancellation)
    {
        var line = new StringBuilder();
        var one = new byte[1];
        while (line.Length < 512
            && await stream.ReadAsync(one, cancellation).ConfigureAwait(false) == 1
            && one[0] != '\n')
        {
            line.Append((char)one[0]);
        }

        return line.ToString();
    }

    /// <error>Nothing accepts connections at a socket on the node.</error>
    private static DrException SocketRefused(INode node, string target, string answer) => DrException.Of(
        DrErrorKind.Unreachable,
        node.Name,
        $"Connecting to {target}",
        answer,
        "Check that the service is running and listening there.");

    /// <error>The relay to a socket on the node failed. The state of the service is unknown.</error>
    private static DrException SocketFailed(INode node, string target, string answer) => DrException.Of(
        DrErrorKind.Unreachable,
        node.Name,
        $"Connecting to {target}",
        answer.Length > 0 ? answer : "the relay on the node ended without an answer",
        "This does not show whether the service is running. Check it on the node.");

    /// <error>The user may not connect to a socket on the node.</error>
    private static DrException SocketForbidden(
        INode node, string target, string answer, string? user) => DrException.Of(
        DrErrorKind.Permission,
        node.Name,
        $"Connecting to {target} as {user ?? "the login user"}",
        answer,
        "Give that user access to the socket: check the permissions of its directory.");

    /// <error>A socket on the node did not answer in time.</error>
    private static DrException SocketTimedOut(INode node, string target, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        node.Name,
        $"Connecting to {target}",
        $"there was no answer within {node.Limits.Client.TotalSeconds:0} s",
        "Check on the node what it is waiting for: a hung service, a firewall that drops packets, or a lack of memory.",
        cause);
}
