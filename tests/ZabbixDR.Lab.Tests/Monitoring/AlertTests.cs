namespace ZabbixDR.Lab.Tests;

/// <summary>From a fault to a person, by timers alone.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "5")]
public sealed class AlertTests(LabFixture fixture)
{
    private const string Management = ManagementHost.Name;
    private const string Told = "/etc/zabbixdr/told";
    private const string Timer = "zabbixdr-lab-readiness.timer";
    private const string Units = $"{Timer} zabbixdr-lab-readiness.service";
    private static readonly string[] s_servers = ["zbx-siteA", "zbx-siteB"];
    private readonly MonitoredHost _host = new(fixture);
    private readonly ManagementHost _management = new(fixture.Lab);

    private TwoSiteLab Lab => fixture.Lab;

    [PowerShellFact]
    public async Task A_damaged_backup_silence_and_the_end_of_Zabbix_are_all_reported()
    {
        var sets = Path.Combine(Lab.SharedRepositoryFolder, "backup");
        var file = Directory.EnumerateFiles(sets, "pg_control*", SearchOption.AllDirectories).First();
        var sound = await File.ReadAllBytesAsync(file);
        await _host.StartAsync();
        await _management.SetUpAsync();
        try
        {
            await File.WriteAllBytesAsync(file, sound[..^16]);
            await InstallAsync();
            await VerifyEndsAsync(1);
            Assert.Contains("schedule.verify: Fail", await ToldAsync());
            Assert.Matches(
                "^schedule.verify: Fail: .*Remedy: .*Start-DrSchedule .* -Job Verify",
                await _host.OpensAsync("schedule.verify"));
            Assert.Contains("GET /?code=1 ", await ShellAsync("journalctl -u heartbeat"));

            await File.WriteAllBytesAsync(file, sound);
            await VerifyEndsAsync(0);
            await ShellAsync($"systemctl start {Timer}");
            await _host.ClosesAsync("schedule.verify");

            await ShellAsync("systemctl stop heartbeat");
            Assert.Contains("heartbeat URL", await _host.OpensAsync("receivers"));

            await ShellAsync($"systemctl stop {Units}");
            await _host.SetMacroAsync("SILENCE", "30s");
            Assert.Contains("Get-DrSchedule", await _host.OpensAsync("silence"));

            await OnServersAsync("stop");
            Assert.Matches("(?s)^NotReady .*Zabbix no longer accepts .*zabbix.servers", await ToldAsync());
        }
        finally
        {
            await File.WriteAllBytesAsync(file, sound);
            await Lab.ExecAsync(Management, "sh", "-c", $"systemctl stop {Units} heartbeat; systemctl reset-failed");
            await Lab.ExecAsync(Management, "umount", "/proc/uptime");
            await OnServersAsync("start");
            await _management.RunAsync("Uninstall-DrSchedule -Confirm:$false");
            await _management.RemoveAsync();
            await _host.RemoveAsync();
            await Lab.WaitHealthyAsync();
        }
    }

    // The topology has no monitoring.zabbix: the job finds the host by itself.
    private async Task InstallAsync()
    {
        _host.Install(_host.Topology());
        await ShellAsync("umask 077; cd /etc/zabbixdr; echo 'http://127.0.0.1:8099/?code={code}' >heartbeat; "
            + $"echo 'echo \"$* $ZABBIXDR_FINDINGS\" >>{Told}' >hook.sh; "
            + "systemd-run -u heartbeat python3 -m http.server -b 127.0.0.1 -d /usr/share/common-licenses 8099");
        await _management.AddToTopologyAsync(
            """
            monitoring: { heartbeat: file:heartbeat, hook: sh /etc/zabbixdr/hook.sh, prometheusFile: zabbixdr.prom }
            schedule:
              { verify: "*:*:0/40", readiness: "*:*:0/10", full-backup: never, diff-backup: never,
                etcd-snapshot: never, configuration: never, restore-drill: never }
            """);
        Assert.DoesNotContain("would fail", await _management.RunAsync("Install-DrSchedule"));
        await ShellAsync($"systemctl stop {Units}");

        // The lab has just booted. In that state, the job would wait ten minutes for a healthy deployment.
        await ShellAsync(
            "awk '{ print $1 + 3600, $2 }' /proc/uptime >/run/uptime; mount --bind /run/uptime /proc/uptime");
    }

    /// <summary>Lets the timer start the job Readiness until that has called the hook.</summary>
    private async Task<string> ToldAsync()
    {
        await ShellAsync($": >{Told}; systemctl start {Timer}");
        await MonitoredHost.UntilAsync("the hook", async () => (await ShellAsync($"cat {Told}")).Length > 0);
        return await ShellAsync($"sleep 2; systemctl stop {Units}; cat {Told}");
    }

    private async Task VerifyEndsAsync(int exitCode)
    {
        var script = $"until grep -qs '^ended .* {exitCode}$' /var/lib/zabbixdr/schedule/lab-verify; do sleep 1; done";
        await Lab.ExecCheckedAsync(await Lab.LeaderAsync(), ["sh", "-ec", script], MonitoredHost.Patience);
    }

    private async Task<string> ShellAsync(string script) =>
        (await Lab.ExecCheckedAsync(Management, "sh", "-ec", script)).Output;

    private async Task OnServersAsync(string verb) => await Task.WhenAll(s_servers.Select(
        server => Lab.ExecCheckedAsync(server, ["systemctl", verb, "zabbix-server"], MonitoredHost.Patience)));
}
