using System.Net.Http.Headers;
using System.Text.Json.Serialization.Metadata;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>
/// Patroni's REST interface on one node, over HTTP/1. Each request has its own connection, since Patroni closes it.
/// </summary>
internal sealed class PatroniRest : IDisposable
{
    // Without the DCS, Patroni answers /cluster only after its retry_timeout, 10 s by default.
    public static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(20);
    private const int LargestAnswer = 4 * 1024 * 1024;
    private readonly PatroniSettings _settings;
    private readonly SecretReader _secrets;
    private readonly PatroniRestErrors _errors;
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
        _errors = new(node, settings);
        // PublicationOnly does not keep a failure: an unreadable file may be readable the next time.
        _tls = new(() => PatroniTls.Load(node, Address, settings), LazyThreadSafetyMode.PublicationOnly);
        _http = new(
            () => new HttpClient(handler ?? Handler())
            {
                Timeout = Timeout.InfiniteTimeSpan,
                MaxResponseContentBufferSize = LargestAnswer,
            },
            LazyThreadSafetyMode.PublicationOnly);
    }

    public INode Node { get; }

    private string Address => PatroniDialer.Addresses(Node)[0];

    /// <inheritdoc cref="GetAsync{T}(string, JsonTypeInfo{T}, TimeSpan, CancellationToken)"/>
    public Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class => GetAsync(path, type, Node.Limits.Scale(AnswerLimit), cancellation);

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
                throw _errors.PatroniRefused(
                    asking, $"it answered {(int)response.StatusCode} {response.ReasonPhrase}", null);
            }

            var text = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            return JsonSerializer.Deserialize(SafeText.OfJson(text), type)
                ?? throw _errors.PatroniUnreadable(asking, null);
        }
        catch (JsonException error)
        {
            throw _errors.PatroniUnreadable(asking, error);
        }
        catch (HttpRequestException error)
        {
            throw _errors.PatroniRefused(asking, "it closed the connection without an answer", error);
        }
    }

    /// <summary>Sends a call that changes something. Its answer may be a refusal.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniAnswerLost</c>, where it is not known whether the change was made; <c>PatroniUnreachable</c>,
    /// <c>PatroniTimedOut</c>, <c>PatroniCertificateRefused</c>, <c>PatroniCertificateUnreadable</c>,
    /// <c>PatroniPasswordUnprotected</c>, those of reading the password, and those of <see cref="INode"/>.
    /// </exception>
    public async Task<PatroniAnswer> SendAsync(PatroniCall call, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        var answer = await SendAsync(call, cancellation).ConfigureAwait(false);
        if (answer.IsYes)
        {
            permit.NoteChange();
        }

        return answer;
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
            throw _errors.PatroniLoginRefused(configuration, "restapi.authentication", "user and password");
        }

        if (configuration.File.RestUsesTls && _tls.Value is null)
        {
            throw _errors.PatroniLoginRefused(configuration, "restapi.certfile", "caFile");
        }

        if (configuration.File.RestUsesTls && _settings.RestCertFile is null
            && configuration.Text("restapi", "verify_client") is "required" or "optional")
        {
            throw _errors.PatroniLoginRefused(configuration, "restapi.verify_client", "certFile and keyFile");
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
            var limit = Node.Limits.Scale(call.TimeLimit);
            using var response = await ExchangeAsync(request, call.Tried, limit, cancellation).ConfigureAwait(false);
            var body = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            var text = SafeText.Of(body).Trim();

            // Where Patroni itself gives no text, Python's HTTP library sends an HTML page.
            var hasText = text.Length > 0 && text[0] != '<';
            return new PatroniAnswer((int)response.StatusCode, hasText ? text : response.ReasonPhrase ?? "");
        }
        catch (HttpRequestException error)
        {
            throw _errors.PatroniAnswerLost(call, error);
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
            method, new UriBuilder(scheme, Address, _settings.RestPort, path).Uri);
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
            throw _errors.PatroniPasswordUnprotected();
        }

        var secret = _secrets.Read(password, "the password of Patroni's REST API", cancellation);
        return new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{secret.Reveal()}")));
    }

    private SocketsHttpHandler Handler()
    {
        var handler = new SocketsHttpHandler
        {
            ConnectCallback = (_, cancellation) => new PatroniDialer(Node, _settings).ConnectAsync(cancellation),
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
                throw _errors.PatroniTimedOut(tried, timeLimit, error);
            }

            throw _tls is { IsValueCreated: true, Value.Refusal: { } refusal }
                ? _errors.PatroniCertificateRefused(tried, refusal, error)
                : _errors.PatroniUnreachable(tried, error.GetBaseException().Message, error);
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
}
