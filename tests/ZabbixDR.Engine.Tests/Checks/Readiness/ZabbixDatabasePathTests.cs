using System.Net;
using System.Net.Sockets;
using System.Text;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ZabbixDatabasePathTests
{
    [Theory]
    [InlineData(6433, 6433, 6433, "Pass Pass")]
    [InlineData(6433, 6433, 22, "Pass Fail")]
    [InlineData(5432, 6432, 22, "Pass Warn")]
    [InlineData(5000, 22, 22, "")]
    public void A_pooler_must_listen_on_the_standby_even_if_the_topology_has_none(
        int used, int onPrimary, int onStandby, string expected)
    {
        var servers = new Dictionary<string, IReadOnlyList<(int, bool)>>
        {
            ["a"] = [(5432, true), (onPrimary, true)],
            ["b"] = [(5432, true), (onStandby, true), (onPrimary, false)],
        };

        var checks = ZabbixDatabasePath.EvaluatePoolers(5432, null, [used], servers);

        Assert.Equal(expected, string.Join(' ', checks.Select(check => check.Status)));
    }

    [Theory]
    [InlineData("N", true)]
    [InlineData("", false)]
    [InlineData("HTTP/1.1 400", false)]
    public async Task An_open_port_is_a_database_only_if_it_answers_like_one(string answer, bool isDatabase)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        await using var node = LocalNode.Here();

        var asking = DatabaseProbe.WhySilentAsync(node, new("127.0.0.1", port), CancellationToken.None);
        using (var client = await listener.AcceptTcpClientAsync())
        {
            await client.GetStream().ReadExactlyAsync(new byte[answer.Length > 0 ? 8 : 1]);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer));
        }

        Assert.Equal(isDatabase, await asking is null);
        Assert.Contains((port, false), await DatabaseProbe.ListenersAsync(node, CancellationToken.None));
    }
}
