using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Zabbix;

/// <summary>
/// The answers are those of Debian's frontend 7.0.22 to curl: with a database, with a standby, and with none. Its login
/// page had status 200 each time.
/// </summary>
public sealed class ZabbixApiTests
{
    private const string SystemError =
        """{"code":-32500,"message":"Application error.","data":"System error occurred. """
        + """Please contact Zabbix administrator."}""";
    private const string NoDatabase =
        """{"code":-32603,"message":"Internal error.","data":"Error connecting to database."}""";
    private static readonly Uri s_frontend = new("https://10.1.0.100/zabbix/");

    [Fact]
    public async Task It_logs_in_and_out_and_sends_the_session_in_the_header()
    {
        var frontend = new Frontend("\"7.0.22\"", "\"d90fe39af8361be34fff4ee320415e3c\"", "true");

        await LogInAsync(frontend, new FrontendLogin("Admin", new Secret("zabbix")));

        Assert.Equal(["apiinfo.version", "user.login", "user.logout"], frontend.Methods);
        Assert.Equal([null, null, "Bearer d90fe39af8361be34fff4ee320415e3c"], frontend.Headers);
        Assert.Equal(new Uri("https://10.1.0.100/zabbix/api_jsonrpc.php"), frontend.Address);
    }

    [Theory]
    [InlineData("https://zabbix.example/", true)]
    [InlineData("http://localhost/zabbix", true)]
    [InlineData("http://127.8.9.1:8080", true)]
    [InlineData("http://[::1]/", true)]
    [InlineData("http://localhost.example/", false)]
    [InlineData("http://127.0.0.1.example/", false)]
    [InlineData("http://localhost@zabbix.example/", false)]
    [InlineData("http://0.0.0.0/", false)]
    [InlineData("ftp://localhost/", false)]
    [InlineData("localhost/zabbix", false)]
    public void A_login_needs_TLS_unless_it_stays_on_this_machine(string url, bool isAccepted) =>
        Assert.Equal(isAccepted, TestFrontends.IsProtected(new Uri(url, UriKind.RelativeOrAbsolute)));

    [Fact]
    public async Task A_redirect_of_the_local_frontend_is_not_followed()
    {
        using TcpListener frontend = new(IPAddress.Loopback, 0), other = new(IPAddress.Loopback, 0);
        frontend.Start();
        other.Start();
        var address = new Uri($"http://localhost:{((IPEndPoint)frontend.LocalEndpoint).Port}");
        using var api = new ZabbixApi(address, null, TimeSpan.FromSeconds(30));

        var login = api.LogInAsync(new("Admin", new Secret("zabbix")), new(7, 0), CancellationToken.None);
        using var client = await frontend.AcceptSocketAsync();
        await client.ReceiveAsync(new byte[4096]);
        await client.SendAsync(Encoding.ASCII.GetBytes(
            $"HTTP/1.1 307 Moved\r\nLocation: http://{other.LocalEndpoint}/\r\nContent-Length: 0\r\n\r\n"));

        Assert.Contains("307", (await Assert.ThrowsAsync<DrException>(() => login)).Message, StringComparison.Ordinal);
        Assert.False(other.Pending());
    }

    [Theory]
    [InlineData("6.0.14", "token", null)]
    [InlineData("7.2.0", null, "Bearer token")]
    public async Task The_version_decides_where_the_token_goes(string version, string? inBody, string? inHeader)
    {
        var frontend = new Frontend($"\"{version}\"", "\"1\"");

        await LogInAsync(frontend, new FrontendLogin(null, new Secret("token")));

        Assert.Equal((inBody, inHeader), (frontend.Tokens[1], frontend.Headers[1]));
    }

    [Fact]
    public async Task Without_a_database_even_the_version_fails()
    {
        var failure = await Assert.ThrowsAsync<DrException>(
            () => LogInAsync(new Frontend(NoDatabase), new FrontendLogin("Admin", new Secret("zabbix"))));

        Assert.Equal("FrontendFailed", failure.Id);
        Assert.Contains("Error connecting to database", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Admin")]
    [InlineData(null)]
    public async Task With_a_standby_the_login_fails_and_the_secret_is_not_shown(string? user)
    {
        var failure = await Assert.ThrowsAsync<DrException>(
            () => LogInAsync(new Frontend("\"7.0.22\"", SystemError), new FrontendLogin(user, new Secret("s3cret"))));

        Assert.Contains("System error occurred", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", failure.ToString(), StringComparison.Ordinal);
    }

    private static async Task LogInAsync(Frontend frontend, FrontendLogin login)
    {
        using var api = new ZabbixApi(s_frontend, frontend);
        await api.LogInAsync(login, await api.GetVersionAsync(CancellationToken.None), CancellationToken.None);
    }

    /// <summary>Gives the answers in their order: an object is an error.</summary>
    private sealed class Frontend(params string[] answers) : HttpMessageHandler
    {
        private readonly Queue<string> _answers = new(answers);

        public List<string> Methods { get; } = [];

        public List<string?> Tokens { get; } = [];

        public List<string?> Headers { get; } = [];

        public Uri? Address { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var question = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!;
            Methods.Add($"{question["method"]}");
            Tokens.Add(question["auth"]?.ToString());
            Headers.Add(request.Headers.Authorization?.ToString());
            Address = request.RequestUri;
            var answer = _answers.Dequeue();
            var name = answer[0] == '{' ? "error" : "result";
            return new HttpResponseMessage
            {
                Content = new StringContent($$"""{"jsonrpc":"2.0","{{name}}":{{answer}},"id":1}"""),
            };
        }
    }
}
