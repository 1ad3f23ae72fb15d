using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>
/// Patroni's REST interface on one node, over HTTP/1. Each request has its own connection, since Patroni closes it.
/// </summary>
internal sealed class PatroniRest : IDisposable
{
    // Without the DCS, Patroni answers /cluster only after its retry_timeout, 10 s by default.
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);
    private const int LargestAnswer = 4 * 1024 * 1024;
    private readonly PatroniSettings _settings;
    private readonly SecretReader _secrets;
    private readonly Lazy<PatroniTls?> _tls;
    private readonly Lazy<HttpClient> _http;

    public PatroniRest(INode node, PatroniSettings settings, SecretReader secrets)
        : this(node, settings, secrets, null)
    {
    }

    /// <summary>Prepares the interface over a given transport.</summary>
    internal PatroniRest(INode node, PatroniSettings settings, HttpMessageHandler handler)
        : this(node, settings, new SecretReader(null), handler)
    {
    }

    private PatroniRest(INode node, PatroniSettings settings, SecretReader secrets, HttpMessageHandler? handler)
    {
        Node = node;
        _settings = settings;
        _secrets = secrets;
        // PublicationOnly does not keep a failure: an unreadable file may be readable the next time.
        _tls = new(() => PatroniTls.Load(node, Addresses[0], settings), LazyThreadSafetyMode.PublicationOnly);
        _http = new(
            () => new HttpClient(handler ?? Handler())
            {
                Timeout = Timeout.InfiniteTimeSpan,
                MaxResponseContentBufferSize = LargestAnswer,
            },
            LazyThreadSafetyMode.PublicationOnly);
    }

    public INode Node { get; }

    private bool IsDirect => Node.Definition.IsLocal || _settings.RestVia == AccessRoute.Direct;

    // restapi.listen may have only the node's own address, or only the loopback address.
    private IReadOnlyList<string> Addresses => Node.Definition.IsLocal
        ? ["127.0.0.1", Environment.MachineName]
        : [Node.Definition.Address, "127.0.0.1"];

    /// <inheritdoc cref="GetAsync{T}(string, JsonTypeInfo{T}, TimeSpan, CancellationToken)"/>
    public Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class => GetAsync(path, type, AnswerLimit, cancellation);

    /// <summary>Gets a document.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniUnreachable</c>, <c>PatroniTimedOut</c>, <c>PatroniRefused</c>, <c>PatroniUnreadable</c>,
    /// <c>PatroniCertificateRefused</c>, <c>PatroniCertificateUnreadable</c>, and those of <see cref="INode"/>.
    /// </exception>
    public async Task<T> GetAsync<T>(
        string path, JsonTypeInfo<T> type, TimeSpan timeLimit, CancellationToken cancellation)
        where T : class
    {
        var asking = $"Asking Patroni for /{path}";
        try
        {
            using var request = Request(HttpMethod.Get, path);
            using var response = await ExchangeAsync(request, asking, timeLimit, cancellation).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
            {
                throw PatroniRefused(asking, $"it answered {(int)response.StatusCode} {response.ReasonPhrase}", null);
            }

            var text = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            return JsonSerializer.Deserialize(SafeText.OfJson(text), type) ?? throw PatroniUnreadable(asking, null);
        }
        catch (JsonException error)
        {
            throw PatroniUnreadable(asking, error);
        }
        catch (HttpRequestException error)
        {
            throw PatroniRefused(asking, "it closed the connection without an answer", error);
        }
    }

    /// <summary>Sends a call that changes something. Its answer may be a refusal.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniAnswerLost</c>, where it is not known whether the change was made; <c>PatroniUnreachable</c>,
    /// <c>PatroniTimedOut</c>, <c>PatroniCertificateRefused</c>, <c>PatroniCertificateUnreadable</c>,
    /// <c>PatroniPasswordUnprotected</c>, those of reading the password, and those of <see cref="INode"/>.
    /// </exception>
    public Task<PatroniAnswer> SendAsync(PatroniCall call, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        return SendAsync(call, cancellation);
    }

    /// <summary>
    /// Sends an empty patch of the configuration. Patroni checks the allowlist, the client certificate and the password
    /// first. Then it rejects the empty body with 400, before it reads the DCS (patroni/api.py, _read_json_content).
    /// </summary>
    public async Task TryLoginAsync(CancellationToken cancellation)
    {
        var call = new PatroniCall(HttpMethod.Patch, "config", "Logging in to Patroni's REST API", [], AnswerLimit);
        var answer = await SendAsync(call, cancellation).ConfigureAwait(false);
        if (answer is { IsYes: false, Status: not 400 })
        {
            throw PatroniRefusals.From(Node, call, answer);
        }
    }

    /// <summary>Compares the topology's login with the configuration of a Patroni that does not run.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniLoginRefused</c>, and those of reading the password and the certificates.
    /// </exception>
    public void RequireLoginOf(PatroniOnNode configuration, CancellationToken cancellation)
    {
        var sent = Authorization(cancellation)?.Parameter;
        if (configuration.RestLogin() is { } login
            && sent != Convert.ToBase64String(Encoding.UTF8.GetBytes(login.Reveal())))
        {
            throw PatroniLoginRefused(configuration, "restapi.authentication", "user and password");
        }

        if (configuration.File.RestUsesTls && _tls.Value is null)
        {
            throw PatroniLoginRefused(configuration, "restapi.certfile", "caFile");
        }

        if (configuration.File.RestUsesTls && _settings.RestCertFile is null
            && configuration.Text("restapi", "verify_client") is "required" or "optional")
        {
            throw PatroniLoginRefused(configuration, "restapi.verify_client", "certFile and keyFile");
        }
    }

    private async Task<PatroniAnswer> SendAsync(PatroniCall call, CancellationToken cancellation)
    {
        try
        {
            using var request = Request(call.Method, call.Path);
            request.Headers.Authorization = Authorization(cancellation);
            request.Content = call.Body is null
                ? null
                : new StringContent(call.Body.ToJsonString(), Encoding.UTF8, "application/json");
            using var response = await ExchangeAsync(request, call.Tried, call.TimeLimit, cancellation)
                .ConfigureAwait(false);
            var body = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            var text = SafeText.Of(body).Trim();

            // Where Patroni itself gives no text, Python's HTTP library sends an HTML page.
            var hasText = text.Length > 0 && text[0] != '<';
            return new PatroniAnswer((int)response.StatusCode, hasText ? text : response.ReasonPhrase ?? "");
        }
        catch (HttpRequestException error)
        {
            throw PatroniAnswerLost(call, error);
        }
    }

    public void Dispose()
    {
        if (_http.IsValueCreated)
        {
            _http.Value.Dispose();
        }
    }

    private HttpRequestMessage Request(HttpMethod method, string path)
    {
        var scheme = _settings.RestCaFile is null ? "http" : "https";
        var request = new HttpRequestMessage(
            method, new UriBuilder(scheme, Addresses[0], _settings.RestPort, path).Uri);
        request.Headers.ConnectionClose = true;
        return request;
    }

    // Patroni requires it only for changes (patroni/api.py, check_access), so no other request carries it.
    private AuthenticationHeaderValue? Authorization(CancellationToken cancellation)
    {
        if (_settings is not { RestUser: { } user, RestPassword: { } password })
        {
            return null;
        }

        if (_settings is { RestCaFile: null, RestVia: AccessRoute.Direct } && !Node.Definition.IsLocal)
        {
            throw PatroniPasswordUnprotected();
        }

        var secret = _secrets.Read(password, "the password of Patroni's REST API", cancellation);
        return new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{secret.Reveal()}")));
    }

    private SocketsHttpHandler Handler()
    {
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, cancellation) => ConnectAsync(cancellation),
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,

            // The connection of a cancelled request is still made, and would keep its relay and a thread of Patroni.
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(1),
        };
        if (_tls.Value is { } tls)
        {
            handler.SslOptions = tls.Options;
        }

        return handler;
    }

    // Lets an HttpRequestException through where the connection ended after the request was sent.
    private async Task<HttpResponseMessage> ExchangeAsync(
        HttpRequestMessage request, string tried, TimeSpan timeLimit, CancellationToken cancellation)
    {
        using var limit = Clock.Limit(timeLimit, cancellation);
        try
        {
            return await _http.Value.SendAsync(request, limit.Token).ConfigureAwait(false);
        }
        catch (HttpRequestException error)
            when (error.HttpRequestError is HttpRequestError.ResponseEnded && !limit.IsCancellationRequested)
        {
            throw;
        }
        catch (Exception error) when (error is not DrException)
        {
            cancellation.ThrowIfCancellationRequested();
            if (Innermost(error) is DrException failure)
            {
                throw failure;
            }

            if (limit.IsCancellationRequested)
            {
                throw PatroniTimedOut(tried, timeLimit, error);
            }

            throw _tls is { IsValueCreated: true, Value.Refusal: { } refusal }
                ? PatroniCertificateRefused(tried, refusal, error)
                : PatroniUnreachable(tried, error.GetBaseException().Message, error);
        }
    }

    private async ValueTask<Stream> ConnectAsync(CancellationToken cancellation)
    {
        try
        {
            return await ConnectAsync(Addresses[0], cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (IsRefused(error)
            && (Node.Definition.IsLocal || _settings.RestVia == AccessRoute.Ssh))
        {
            try
            {
                return await ConnectAsync(Addresses[1], cancellation).ConfigureAwait(false);
            }
            catch (Exception second) when (second is SocketException or DrException { Id: SocketRelay.RefusedId })
            {
                var addresses = string.Join(" or ", Addresses);
                throw PatroniUnreachable(
                    "Connecting to Patroni", $"nothing listens on port {_settings.RestPort} of {addresses}", error);
            }
        }
    }

    private static bool IsRefused(Exception error) =>
        error is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            or DrException { Id: SocketRelay.RefusedId };

    private async Task<Stream> ConnectAsync(string address, CancellationToken cancellation) => IsDirect
        ? await ConnectDirectlyAsync(address, cancellation).ConfigureAwait(false)
        : await SocketRelay.ConnectTcpAsync(Node, address, _settings.RestPort, cancellation).ConfigureAwait(false);

    private async Task<Stream> ConnectDirectlyAsync(string address, CancellationToken cancellation)
    {
        using var limit = Clock.Limit(ConnectLimit, cancellation);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, _settings.RestPort, limit.Token).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception error)
        {
            socket.Dispose();
            if (!limit.IsCancellationRequested || cancellation.IsCancellationRequested)
            {
                throw;
            }

            throw PatroniUnreachable(
                "Connecting to Patroni", $"no connection within {ConnectLimit.TotalSeconds:0} s", error);
        }
    }

    // HttpClient wraps the exception of its connection.
    private static Exception Innermost(Exception error)
    {
        while (error is not DrException && error.InnerException is { } inner)
        {
            error = inner;
        }

        return error;
    }

    private string Where(string tried)
    {
        var route = _settings.RestVia == AccessRoute.Ssh ? "through SSH" : "directly";
        var tls = _settings.RestCaFile is null ? "" : ", TLS";
        return $"{tried} at {Addresses[0]} port {_settings.RestPort} ({route}{tls})";
    }

    /// <error>The topology's login does not match that of Patroni's REST API.</error>
    private DrException PatroniLoginRefused(PatroniOnNode configuration, string setting, string keys) => DrException.Of(
        DrErrorKind.Authentication,
        Node.Name,
        "Checking the login to Patroni's REST API",
        $"the topology does not match {setting} in {configuration.Path}",
        $"Set {keys} under patroni.rest in the topology file. Nothing was changed.");

    /// <error>Patroni's password was not sent, because the connection has neither TLS nor SSH.</error>
    private DrException PatroniPasswordUnprotected() => DrException.Of(
        DrErrorKind.Precondition,
        Node.Name,
        "Logging in to Patroni's REST API",
        "the password would cross the network unencrypted; it was not sent",
        "Set patroni.rest.via to ssh in the topology file, or set patroni.rest.caFile where Patroni uses TLS.");

    /// <error>The connection to Patroni's REST API failed.</error>
    private DrException PatroniUnreachable(string tried, string cameBack, Exception cause) => DrException.Of(
        DrErrorKind.Unreachable,
        Node.Name,
        Where(tried),
        cameBack,
        "Check that Patroni runs on that node (systemctl status patroni), and that patroni.rest in the topology file "
        + "is right: port, via, and caFile where Patroni uses TLS.",
        cause);

    /// <error>Patroni's REST API did not answer in time.</error>
    private DrException PatroniTimedOut(string tried, TimeSpan limit, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        Node.Name,
        Where(tried),
        $"there was no answer within {limit.TotalSeconds:0.#} s",
        "Patroni hangs, or waits for the DCS or for PostgreSQL: check its log on that node.",
        cause);

    /// <error>The certificate of Patroni's REST API is not trusted.</error>
    private DrException PatroniCertificateRefused(string tried, string refusal, Exception cause) => DrException.Of(
        DrErrorKind.Authentication,
        Node.Name,
        Where(tried),
        refusal,
        "Set patroni.rest.caFile to the right CA. Or give Patroni on that node a certificate (restapi.certfile) from "
        + "this CA for the node's address in the topology.",
        cause);

    /// <error>Patroni answered a query with an error, or not at all.</error>
    // Without the DCS, Patroni 3.0 and 4.0 close /cluster without an answer: the handler fails before it writes
    // anything.
    private DrException PatroniRefused(string tried, string cameBack, Exception? cause) => DrException.Of(
        DrErrorKind.Remote,
        Node.Name,
        Where(tried),
        cameBack,
        "502, 503 and a missing answer mean that Patroni cannot read the DCS: check Test-EtcdEndpoint, and Patroni's "
        + $"log on that node.{TlsHint}",
        cause);

    /// <error>Patroni closed the connection. It is unknown whether the change was made.</error>
    private DrException PatroniAnswerLost(PatroniCall call, Exception cause) => DrException.Of(
        DrErrorKind.Remote,
        Node.Name,
        Where(call.Tried),
        "Patroni closed the connection without an answer, so it is not known whether the change was made",
        "Patroni does so where it cannot read the DCS: check Test-EtcdEndpoint. Get-PatroniCluster shows the current "
        + $"state.{TlsHint}",
        cause);

    private string TlsHint => _settings switch
    {
        { RestCaFile: null } =>
            " The cause may also be that Patroni uses TLS and the topology has no patroni.rest.caFile.",
        { RestCertFile: null } =>
            " The cause may also be that Patroni requires a client certificate (restapi.verify_client) and the "
            + "topology has no patroni.rest.certFile.",
        _ => "",
    };

    /// <error>The answer at Patroni's port is not a document of Patroni.</error>
    private DrException PatroniUnreadable(string tried, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidData,
        Node.Name,
        Where(tried),
        $"the answer is not a document of Patroni{(cause is null ? "" : $" ({cause.Message})")}",
        "Check whether another program than Patroni listens on that port.",
        cause);
}
