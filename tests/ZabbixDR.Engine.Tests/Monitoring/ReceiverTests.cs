using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Monitoring;
using ZabbixDR.Engine.Nodes.Secrets;
using static ZabbixDR.Engine.Tests.Monitoring.Reports;

namespace ZabbixDR.Engine.Tests.Monitoring;

/// <summary>The hook and the heartbeat.</summary>
public sealed class ReceiverTests : IDisposable
{
    private static readonly SecretReference s_place = new(SecretSource.File, "/etc/zabbixdr/heartbeat");
    private readonly StandInPrograms _programs = new();
    private readonly VerdictHook _hook;

    public ReceiverTests() => _hook = new VerdictHook(UseHook(exitCode: 0), State);

    private string Calls => Path.Combine(_programs.Folder, "calls");

    private string State => Path.Combine(_programs.Folder, "state", "lab.json");

    public void Dispose() => _programs.Dispose();

    [Fact]
    public async Task The_hook_is_called_for_news_only()
    {
        var (backup, room) = (Result("backup.age", CheckStatus.Fail), Result("node.room", CheckStatus.Fail));

        Assert.True(await TellAsync(Whole()));
        Assert.False(await TellAsync(Whole()));
        Assert.True(await TellAsync(Whole(backup)));
        Assert.False(await TellAsync(Whole(backup)));
        Assert.True(await TellAsync(Whole(backup, room)));
        Assert.False(await TellAsync(Whole(room)));
        Assert.True(await TellAsync(Whole(room), isInZabbix: false));
        Assert.False(await TellAsync(Whole(room), isInZabbix: false));

        var calls = await File.ReadAllLinesAsync(Calls);
        Assert.Equal("Ready None: ", calls[0]);
        Assert.Equal("NotReady Ready: backup.age: Fail: as found. Remedy: Fix it.", calls[1]);
        Assert.Contains("NotReady NotReady: Zabbix no longer accepts the results.", calls);
    }

    [Fact]
    public async Task A_hook_that_failed_is_called_again()
    {
        UseHook(exitCode: 3);
        Assert.Equal("VerdictHookFailed", (await Assert.ThrowsAsync<DrException>(() => TellAsync(Whole()))).Id);

        UseHook(exitCode: 0);
        Assert.True(await TellAsync(Whole()));
    }

    [Theory]
    [InlineData("""{"version":1,"verdict":"NotReady","failing":["backup.age"],"isInZabbix":true}""", false)]
    [InlineData("""{"version":1,"verd""", true)]
    public async Task The_stored_verdict_is_read_and_a_damaged_one_costs_a_call(string stored, bool isCalled)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(State)!);
        await File.WriteAllTextAsync(State, stored);

        Assert.Equal(isCalled, await TellAsync(Whole(Result("backup.age", CheckStatus.Fail))));
    }

    [Theory]
    [InlineData(true, 200, "GET /hush/0 HTTP/1.1")]
    [InlineData(false, 200, "GET /hush/1 HTTP/1.1")]
    [InlineData(true, 404, "GET /hush/0 HTTP/1.1")]
    public async Task The_heartbeat_calls_its_URL_and_no_error_shows_it(bool isWell, int status, string request)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var url = new Secret($"http://{listener.LocalEndpoint}/hush/{{code}}");

        var calling = Record.ExceptionAsync(() => Heartbeat.CallAsync(url, s_place, isWell, CancellationToken.None));
        using var client = await listener.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        Assert.Equal(request, await reader.ReadLineAsync());
        await client.GetStream().WriteAsync(
            System.Text.Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n"));

        var failure = await calling;
        Assert.Equal(status == 200 ? null : "HeartbeatFailed", (failure as DrException)?.Id);
        Assert.DoesNotContain("hush", $"{failure}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_heartbeat_that_is_no_URL_is_not_shown()
    {
        var failure = await Assert.ThrowsAsync<DrException>(
            () => Heartbeat.CallAsync(new Secret("hush"), s_place, isWell: true, CancellationToken.None));

        Assert.DoesNotContain("hush", $"{failure}", StringComparison.Ordinal);
    }

    private string UseHook(int exitCode)
    {
        _programs.Add("hook", $"echo \"$*: $ZABBIXDR_FINDINGS\" >>{Calls}; exit {exitCode}");
        return $"sh {Path.Combine(_programs.Folder, "hook")}";
    }

    private Task<bool> TellAsync(MetricReport report, bool isInZabbix = true) =>
        _hook.TellAsync(report, isInZabbix, undelivered: null, CancellationToken.None);
}
