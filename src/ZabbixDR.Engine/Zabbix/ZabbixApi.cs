using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>Calls a method of the API, and returns its result.</summary>
internal delegate Task<JsonNode?> ZabbixCall(string method, JsonNode parameters);

/// <summary>
/// The API of a Zabbix frontend (Zabbix manual, "API"). It needs the database, unlike the login page.
/// </summary>
internal sealed class ZabbixApi : IDisposable
{
    // From this version on, the API takes the token from the header. 7.2 no longer takes it from the request.
    private static readonly Version s_withHeader = new(6, 4);
    private readonly HttpClient _client;
    private readonly Uri _address;
    private string? _refusal;

    /// <summary>Prepares the client. Opens no connection yet.</summary>
    /// <param name="frontend">The URL of the frontend.</param>
    /// <param name="caFile">The certificate authority; null for those of the operating system.</param>
    /// <param name="timeLimit">The time limit of each request.</param>
    public ZabbixApi(Uri frontend, string? caFile, TimeSpan timeLimit)
    {
        var trusted = caFile ?? "the operating system";
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false };
        handler.ConnectCallback = IsLocalHttp(frontend) ? ConnectLocallyAsync : null;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            _refusal = PemFiles.Refusal(certificate as X509Certificate2, chain, errors, frontend.Host, trusted)?.Reason;
            return _refusal is null;
        };
        handler.SslOptions.CertificateChainPolicy = caFile is null ? null : PemFiles.Trust(caFile);
        (_address, _client) = (AddressOf(frontend), new HttpClient(handler) { Timeout = timeLimit });
    }

    /// <summary>Uses a connection that the caller makes.</summary>
    internal ZabbixApi(Uri frontend, HttpMessageHandler handler) =>
        (_address, _client) = (AddressOf(frontend), new HttpClient(handler));

    /// <summary>Whether a URL is HTTP to this machine itself, so that no request crosses a network.</summary>
    public static bool IsLocalHttp(Uri frontend) =>
        frontend is { IsAbsoluteUri: true, Scheme: "http", IsLoopback: true };

    /// <summary>Reads the version of Zabbix.</summary>
    /// <exception cref="DrException"><c>FrontendFailed</c>.</exception>
    public async Task<Version> GetVersionAsync(CancellationToken cancellation)
    {
        var answer = await AskAsync("apiinfo.version", new JsonArray(), null, cancellation).ConfigureAwait(false);
        return Version.TryParse($"{answer}", out var version)
            ? version
            : throw FrontendFailed($"its version is '{answer}'", null);
    }

    /// <summary>
    /// Logs in, and out again. With a token, it reads the number of hosts: each use of a token is written to the
    /// database.
    /// </summary>
    /// <exception cref="DrException"><c>FrontendFailed</c>.</exception>
    public Task LogInAsync(FrontendLogin login, Version version, CancellationToken cancellation) => InSessionAsync(
        login,
        version,
        call => login.User is null
            ? call("host.get", new JsonObject { ["countOutput"] = true })
            : Task.FromResult<JsonNode?>(null),
        cancellation);

    /// <summary>Does some work with the token, or between a login and a logout.</summary>
    /// <exception cref="DrException"><c>FrontendFailed</c>.</exception>
    public async Task<T> InSessionAsync<T>(
        FrontendLogin login, Version version, Func<ZabbixCall, Task<T>> work, CancellationToken cancellation)
    {
        if (login.User is null)
        {
            return await work(With(login.Secret.Reveal())).ConfigureAwait(false);
        }

        var user = new JsonObject { ["username"] = login.User, ["password"] = login.Secret.Reveal() };
        var call = With($"{await AskAsync("user.login", user, null, cancellation).ConfigureAwait(false)}");
        T result;
        try
        {
            result = await work(call).ConfigureAwait(false);
        }
        catch (DrException)
        {
            await DrException.TryAsync(LogOutAsync).ConfigureAwait(false);
            throw;
        }

        await LogOutAsync().ConfigureAwait(false);
        return result;

        Task<JsonNode?> LogOutAsync() => call("user.logout", new JsonArray());

        ZabbixCall With(string token) =>
            (method, parameters) => AskAsync(method, parameters, (token, version), cancellation);
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    // A hosts file or a DNS server may give localhost any address, so the name is not looked up.
    private static async ValueTask<Stream> ConnectLocallyAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        IPAddress[] addresses = IPAddress.TryParse(context.DnsEndPoint.Host, out var given)
            ? [given]
            : [IPAddress.Loopback, IPAddress.IPv6Loopback];
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, context.DnsEndPoint.Port, cancellation).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static Uri AddressOf(Uri frontend) => new($"{frontend.ToString().TrimEnd('/')}/api_jsonrpc.php");

    private async Task<JsonNode?> AskAsync(
        string method, JsonNode parameters, (string Token, Version Version)? access, CancellationToken cancellation)
    {
        var question = new JsonObject { ["jsonrpc"] = "2.0", ["method"] = method, ["params"] = parameters, ["id"] = 1 };
        using var request = new HttpRequestMessage(HttpMethod.Post, _address);
        if (access is { } by && by.Version >= s_withHeader)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", by.Token);
        }
        else if (access is { } old)
        {
            question["auth"] = old.Token;
        }

        request.Content = new StringContent(question.ToJsonString(), Encoding.UTF8, "application/json-rpc");
        try
        {
            using var response = await _client.SendAsync(request, cancellation).ConfigureAwait(false);
            var text = await response.Content.ReadAsStringAsync(cancellation).ConfigureAwait(false);
            return response.IsSuccessStatusCode
                ? ReadResult(text)
                : throw FrontendFailed($"it answers {(int)response.StatusCode} {response.ReasonPhrase}", null);
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            throw FrontendFailed($"it did not answer within {_client.Timeout.TotalSeconds:0.#} s", late);
        }
        catch (HttpRequestException error)
        {
            throw FrontendFailed(_refusal ?? error.GetBaseException().Message, error);
        }
        catch (JsonException error)
        {
            throw FrontendFailed("its answer is not JSON, so it is not a Zabbix frontend", error);
        }
    }

    private JsonNode? ReadResult(string text)
    {
        var answer = JsonNode.Parse(text) as JsonObject;
        return answer?["error"] is { } error
            ? throw FrontendFailed($"{error["message"]} {error["data"]}", null)
            : answer?["result"] ?? throw FrontendFailed("its answer has no result", null);
    }

    /// <error>A request to the API of a Zabbix frontend failed.</error>
    private DrException FrontendFailed(string reason, Exception? cause) => DrException.Of(
        DrErrorKind.Remote,
        null,
        $"Asking {_address}",
        reason,
        "Check the user or token, the frontend's web server, and the database settings in zabbix.conf.php.",
        cause);
}
