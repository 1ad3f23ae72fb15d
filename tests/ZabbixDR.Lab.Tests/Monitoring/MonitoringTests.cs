using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>The template, and the way of the results into a real Zabbix.</summary>
[Collection(LabTestGroup.Name)]
public sealed class MonitoringTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Send = "Send-DrMetric -Topology $t";
    private const string OldBackup = "Test-DrReadiness backup.age -MaxBackupAge 1s -Topology $t";
    private const string NewBackup = "Test-DrReadiness backup.age -MaxBackupAge 3650d -Topology $t";
    private static readonly string[] s_servers = ["zbx-siteA", "zbx-siteB"];
    private readonly MonitoredHost _host = new(fixture);

    private string Secrets => Path.Combine(fixture.Lab.OperatorFolder, "monitoring");

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Secrets);
        await _host.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Directory.Delete(Secrets, recursive: true);
        await _host.RemoveAsync();
    }

    [Fact]
    public async Task The_first_results_arrive_whole_and_a_finding_opens_a_problem_with_its_remedy_until_it_is_fixed()
    {
        var topology = _host.Topology();
        Assert.Empty(_host.TryInstall(topology, "-WhatIf").Require().Output);
        Assert.True(_host.Install(topology).IsNew);

        var first = await SendAsync(topology, "Test-DrReadiness -MaxBackupAge 1s -Topology $t");

        Assert.Equal((DrReadinessVerdict.NotReady, 0), (first.Verdict, first.RefusedCount));
        await MonitoredHost.UntilAsync("a value for each item", async () => (await _host.ValuesAsync()).All(
            item => item.Value.Length > 0 || item.Key.Split('[')[0] is "zabbixdr.job.age" or "zabbixdr.receivers"));
        var values = await _host.ValuesAsync();
        Assert.Equal(("NotReady", "3"), (values["zabbixdr.verdict"], values["zabbixdr.verdict.level"]));
        Assert.Equal("Missing", values["zabbixdr.job.result[verify,pg-siteA]"]);
        Assert.True(long.Parse(values["zabbixdr.repository.backup.age[1]"], CultureInfo.InvariantCulture) > 0);
        Assert.Contains("Remedy: Run Invoke-PgBackRestBackup", await _host.OpensAsync("backup.age"));
        var dashboard = (await _host.AskAsync("templatedashboard.get", new { selectPages = "extend" })).EnumerateArray()
            .Single(one => $"{one.GetProperty("name")}" == "Disaster recovery");
        Assert.Equal(7, dashboard.GetProperty("pages")[0].GetProperty("widgets").GetArrayLength());

        Assert.Equal("MetricsRefused", FailureOf(_host.Topology("zabbix: { via: direct }")));

        // A second installation keeps the problems, and now demands a key.
        await WriteSecretAsync("psk", new string('a', 64));
        var withKey = _host.Topology("zabbix: { pskIdentity: zabbixdr, psk: file:monitoring/psk, via: direct }");
        Assert.False(_host.Install(withKey).IsNew);
        Assert.Single(await _host.ProblemsAsync("backup.age"));

        // It waits until the server has loaded the key.
        Assert.Null((await SendAsync(withKey, NewBackup)).Verdict);
        await UntilAsync(topology, "MetricsRefused");
        await _host.ClosesAsync("backup.age");
        Assert.Equal("NotReady", (await _host.ValuesAsync())["zabbixdr.verdict"]);
        Assert.NotEmpty(await _host.ProblemsAsync("schedule.verify"));

        await WriteSecretAsync("psk", new string('b', 64));
        Assert.Equal("ZabbixServersSilent", FailureOf(withKey));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Results_reach_whichever_server_is_active_with_certificates_and_through_SSH()
    {
        const string Make =
            """
            cd "$0"
            for name in ca other; do
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$name -keyout $name.key -out $name.crt
            done
            for name in server client; do
                openssl req -newkey rsa:2048 -nodes -subj /CN=$name -keyout $name.key |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -out $name.crt
            done
            """;
        const string Use =
            """
            chown -R zabbix /run/tls
            printf '%s\n' TLSCAFile=/run/tls/ca.crt TLSCertFile=/run/tls/server.crt TLSKeyFile=/run/tls/server.key \
                >>/etc/zabbix/zabbix_server.conf
            """;
        const string Files = "certFile: monitoring/client.crt, keyFile: monitoring/client.key";
        (await new ExternalCommand("sh", "-ec", Make, Secrets).RunAsync(CancellationToken.None)).OrThrow("openssl");
        var topology = _host.Topology($"zabbix: {{ caFile: monitoring/ca.crt, {Files} }}");
        _host.Install(topology);
        await _host.SetMacroAsync("SENDERS", "127.0.0.1");
        try
        {
            await using var kept = await NodeFileKept.OfAsync(fixture.Lab, "/etc/zabbix/zabbix_server.conf", s_servers);
            foreach (var server in s_servers)
            {
                await fixture.Lab.ExecCheckedAsync(server, "mkdir", "/run/tls");
                foreach (var file in new[] { "ca.crt", "server.crt", "server.key" })
                {
                    var text = await File.ReadAllTextAsync(Path.Combine(Secrets, file));
                    await fixture.Lab.ExecCheckedAsync(server, ["tee", $"/run/tls/{file}"], input: text);
                }

                await fixture.Lab.ExecCheckedAsync(server, "sh", "-ec", Use);
            }

            await OnServersAsync("systemctl restart zabbix-server");
            await UntilAsync(topology, null);
            var active = (await SendAsync(topology, OldBackup)).Target;
            await _host.OpensAsync("backup.age");
            var direct = _host.Topology($"zabbix: {{ caFile: monitoring/ca.crt, {Files}, via: direct }}");
            Assert.Equal("MetricsRefused", FailureOf(direct));
            var distrusting = _host.Topology($"zabbix: {{ caFile: monitoring/other.crt, {Files} }}");
            Assert.Contains("is not signed by the CA", $"{Try(distrusting).SingleError}");

            await fixture.Lab.ExecCheckedAsync(active, "systemctl", "stop", "zabbix-server");
            await UntilAsync(topology, null);
            Assert.NotEqual(active, (await SendAsync(topology, NewBackup)).Target);
            await _host.ClosesAsync("backup.age");
        }
        finally
        {
            await OnServersAsync("rm -rf /run/tls; systemctl restart zabbix-server");
            await fixture.Lab.WaitHealthyAsync();
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_missing_host_is_named_at_once_and_that_of_somebody_else_is_left_alone()
    {
        Assert.Equal("MonitoringNotInstalled", FailureOf(_host.Topology()));
        await new FrontendApi(fixture.Lab).CreateHostsAsync(MonitoredHost.Name);

        var refused = _host.TryInstall(_host.Topology());

        Assert.StartsWith("MonitoringHostTaken,", refused.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(0, (await _host.AskAsync("template.get", new { filter = new { host = "ZabbixDR" } }))
            .GetArrayLength());
    }

    private async Task<DrMetricDelivery> SendAsync(string topology, string checks) => Assert.Single(
        (await _host.HastenAsync(() => fixture.Session.Run($"param($t) {checks} | {Send}", topology)))
            .Require().As<DrMetricDelivery>());

    private ScriptRun Try(string topology) =>
        fixture.Session.Run($"param($t) {OldBackup} | {Send} -Timeout 1s", topology);

    private string? FailureOf(string topology) =>
        Try(topology).Errors.Select(error => error.FullyQualifiedErrorId.Split(',')[0]).SingleOrDefault();

    private Task UntilAsync(string topology, string? failure) => MonitoredHost.UntilAsync(
        failure ?? "a delivery", () => _host.HastenAsync(() => FailureOf(topology) == failure));

    private async Task WriteSecretAsync(string name, string text)
    {
        await File.WriteAllTextAsync(Path.Combine(Secrets, name), text);
        File.SetUnixFileMode(Path.Combine(Secrets, name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private async Task OnServersAsync(string script) => await Task.WhenAll(s_servers.Select(
        server => fixture.Lab.ExecCheckedAsync(server, ["sh", "-ec", script], MonitoredHost.Patience)));
}
