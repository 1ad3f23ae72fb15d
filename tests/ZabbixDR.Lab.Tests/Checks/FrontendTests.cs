using System.Diagnostics;
using System.Management.Automation;
using System.Net;

namespace ZabbixDR.Lab.Tests;

/// <summary>What users and monitored hosts reach at each site. A lab starts it only on request.</summary>
[Collection(LabTestGroup.Name)]
public sealed class FrontendTests(LabFixture fixture) : IAsyncLifetime
{
    private string _topology = "";

    public async ValueTask InitializeAsync()
    {
        // A login writes a row, and that waits for the synchronous standby.
        await fixture.Lab.WaitHealthyAsync();
        _topology = await fixture.Lab.StartEdgeAsync();
    }

    public async ValueTask DisposeAsync() => await fixture.Lab.StopEdgeAsync();

    [Fact]
    public async Task The_status_shows_proxies_and_frontends_and_one_without_a_database_fails_though_it_shows_its_page()
    {
        Assert.All(Test(), frontend => Assert.Null(frontend.Reason));
        await fixture.Lab.ExecCheckedAsync("zbx-siteB", "systemctl", "stop", "haproxy");

        var frontends = Test();
        var status = Status();

        Assert.Null(frontends[0].Reason);
        Assert.Equal([true, false], frontends.Select(frontend => frontend.Works));
        Assert.Equal([true, false], status.Frontends.Select(frontend => frontend.Works));
        Assert.Contains("Error connecting to database", status.Frontends[1].Reason, StringComparison.Ordinal);
        var page = await fixture.Lab.ExecCheckedAsync(
            "zbx-siteB", "curl", "-sk", "-o", "/dev/null", "-w", "%{http_code}", "https://10.77.2.32/index.php");
        Assert.Equal("200", page.Output);
        var checks = fixture.Session.Run("Test-DrReadiness zabbix.frontend").Require().As<DrCheck>();
        Assert.Equal([CheckStatus.Pass, CheckStatus.Fail], checks.Select(check => check.Status));
        Assert.Contains("Error connecting to database", checks[1].Finding, StringComparison.Ordinal);

        for (var clock = Stopwatch.StartNew(); status.Proxies.Any(proxy => proxy.Age is null); status = Status())
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(1), "a proxy did not reach the Zabbix server");
            await Task.Delay(500);
        }

        Assert.Equal(["proxy-siteA", "proxy-siteB"], status.Proxies.Select(proxy => proxy.Name));
        Assert.All(status.Proxies, proxy => Assert.InRange(proxy.Age!.Value, TimeSpan.Zero, TimeSpan.FromSeconds(30)));
    }

    private IReadOnlyList<ZabbixFrontend> Test() => fixture.Session.Run(
        "param($t, $c) Test-ZabbixFrontend -Credential $c -Topology $t",
        _topology,
        new PSCredential("Admin", new NetworkCredential("", "zabbix").SecurePassword))
        .Require().As<ZabbixFrontend>();

    private DrStatus Status() =>
        Assert.Single(
            fixture.Session.Run("param($t) Get-DrStatus -Timeout 30s -Topology $t", _topology)
                .Require().As<DrStatus>());
}
