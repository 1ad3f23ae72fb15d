namespace ZabbixDR.Lab.Tests;

/// <summary>The shipped Readiness.Tests.ps1 on a build agent.</summary>
[Collection(LabTestGroup.Name)]
public sealed class GateTests(LabFixture fixture, ITestOutputHelper output) : IClassFixture<WatcherRights>
{
    private const string Management = PipelineHosts.Management;
    private const string Repository = "/mnt/backup/pgbackrest";

    private TwoSiteLab Lab => fixture.Lab;

    [PowerShellFact]
    public async Task The_gate_is_green_with_the_results_that_the_job_of_the_management_host_leaves()
    {
        await using var hosts = new PipelineHosts(Lab);
        await hosts.InstallAsync();
        await Lab.ExecAsync(Management, ["systemctl", "start", "zabbixdr-lab-readiness"], TimeSpan.FromMinutes(5));

        var (exitCode, cases) = await hosts.GateAsync();

        output.WriteLine(string.Join('\n', cases));
        output.WriteLine((await Lab.ExecAsync("pg-siteA", "cat", PipelineHosts.Record)).Output);
        Assert.DoesNotContain(cases, test => test.Status == "Failed");
        Assert.Equal(0, exitCode);
        string[] recorded =
        [
            "etcd.snapshot-age", "recovery.etcd-snapshot", "configuration.age", "recovery.rebuild", "runbook.current",
            "recovery.failover", "recovery.data-directory on pg-siteA", "schedule.etcd-snapshot",
            "schedule.configuration", "schedule.restore-drill", "schedule.readiness", "etcd.certificates on pg-siteA",
        ];
        Assert.All(recorded, name => Assert.Equal("Passed", Assert.Single(cases, test => Is(test, name)).Status));
        Assert.Contains(cases, test => test.Message.Contains("as the lab is built", StringComparison.Ordinal));
        Assert.Equal(Lab.Hosts.Count, cases.Count(test => Is(test, "node.room")));
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    [Trait("Generation", "reference")]
    public async Task The_gate_is_red_for_each_broken_point_of_the_checklist()
    {
        await using var hosts = new PipelineHosts(Lab);
        await hosts.InstallAsync();
        await AssertRedAsync(hosts, ("configuration.age", "has left no record"));
        var unrecorded = Assert.Single(
            (await hosts.GateAsync("recovery.data-directory, lock.free")).Cases,
            test => Is(test, "recovery.data-directory on pg-siteA"));
        Assert.Equal("Failed", unrecorded.Status);
        Assert.Contains("Operate profile: sudo refuses the login user", unrecorded.Message, StringComparison.Ordinal);
        await hosts.ManageAsync("Publish-DrReadiness");
        Assert.DoesNotContain((await hosts.GateAsync()).Cases, test => test.Status == "Failed");

        await BreakManagementHostAsync(hosts);
        await BreakPatroniAsync(hosts);
        await BreakRepositoryAsync(hosts, await Lab.LeaderAsync());
        await hosts.ManageAsync("Uninstall-DrSchedule pg-site* -Confirm:$false");
        var verify = await Lab.ExecAsync(await Lab.LeaderAsync(), "systemctl", "is-failed", "zabbixdr-lab-verify");
        Assert.False(verify.Succeeded, "the failure of a removed job would count after the next installation");
        await AssertRedAsync(hosts, ("schedule.full-backup", "missing"), ("schedule.diff-backup", "missing"));

        await ShellAsync(
            PipelineHosts.Agent, $"sed -i '/^readiness:/a\\  maxRecordAge: 1s' {PipelineHosts.AgentTopology}");
        await AssertRedAsync(hosts, ("schedule.restore-drill", "is valid for only 1 s"));
    }

    private static bool Is(GateCase test, string name) =>
        test.Name.StartsWith($"Readiness.{name}:", StringComparison.Ordinal)
        || test.Name.StartsWith($"Readiness.{name} on ", StringComparison.Ordinal);

    private async Task BreakManagementHostAsync(PipelineHosts hosts)
    {
        await ShellAsync(Management, "truncate -s -100 /etc/zabbixdr/etcd-snapshots/*.db");
        await hosts.ManageAsync("Publish-DrReadiness");
        await AssertRedAsync(hosts, ("etcd.snapshot-age", "damaged"), ("recovery.etcd-snapshot", ".db"));

        // A job that fails: its directory is a file.
        await ShellAsync(
            Management,
            "cd /etc/zabbixdr; rm -r etcd-snapshots/* zabbix-config runbook; touch zabbix-config; "
                + "! systemctl start zabbixdr-lab-configuration; rm zabbix-config; "
                + "systemctl disable --now zabbixdr-lab-etcd-snapshot.timer");
        await hosts.ManageAsync("Publish-DrReadiness");
        await AssertRedAsync(
            hosts,
            ("etcd.snapshot-age", "there is no snapshot"),
            ("configuration.age", "there is no archive"),
            ("schedule.configuration", "the last run"),
            ("schedule.etcd-snapshot", "stopped"),
            ("runbook.current", "there is no runbook"));
    }

    private async Task BreakPatroniAsync(PipelineHosts hosts)
    {
        const string Set = "patronictl edit-config --force --quiet -s failsafe_mode=";
        await ShellAsync("pg-siteA", Set + "false");
        try
        {
            await AssertRedAsync(hosts, ("patroni.failsafe", "failsafe"));
        }
        finally
        {
            await ShellAsync("pg-siteA", Set + "true");
        }
    }

    private async Task BreakRepositoryAsync(PipelineHosts hosts, string leader)
    {
        var pgBackRest = new LabPgBackRest(Lab);
        await ShellAsync(leader, $"cd {Repository}; mkdir ../kept; cp -a archive backup ../kept");
        try
        {
            await ShellAsync(
                leader,
                $"find {Repository}/backup -type f -name 'pg_control*' -exec truncate -s 16 {{}} +; "
                    + "! systemctl start zabbixdr-lab-verify");
            await AssertRedAsync(hosts, ("schedule.verify", "the last run"));

            await ShellAsync(leader, $"rm -r {Repository}/archive/* {Repository}/backup/*");
            await Lab.QueryAsync(
                leader, "postgres", "SELECT pg_logical_emit_message(true, 'zdr', ''), pg_switch_wal()");
            const string IsFailing = "SELECT last_failed_time > last_archived_time FROM pg_stat_archiver";
            await Wait.UntilAsync(
                "archiving to fail",
                TimeSpan.FromMinutes(1),
                async stop => await Lab.QueryAsync(leader, "postgres", IsFailing, stop) == "t" ? null : "it has not",
                CancellationToken.None);
            await AssertRedAsync(hosts, ("stanza.status", "stanza"), ("archiver.status", "failed at"));

            await pgBackRest.RunAsync(leader, "--stanza=zabbix-cluster", "stanza-create");
            await AssertRedAsync(hosts, ("backup.exists", "Invoke-PgBackRestBackup"));
        }
        finally
        {
            await ShellAsync(leader, $"cd {Repository}; rm -r archive backup; mv ../kept/* .; rmdir ../kept");

            // WAL has gone to the other stanza.
            await pgBackRest.RunAsync(leader, "--stanza=zabbix-cluster", "--type=full", "backup");
        }
    }

    private async Task AssertRedAsync(PipelineHosts hosts, params (string Id, string Text)[] expected)
    {
        var (exitCode, cases) = await hosts.GateAsync(string.Join(", ", expected.Select(one => one.Id)));
        output.WriteLine(string.Join('\n', cases));
        Assert.NotEqual(0, exitCode);
        Assert.All(expected, one => Assert.Contains(cases, test => Is(test, one.Id) && test.Status == "Failed"
            && test.Message.Contains(one.Text, StringComparison.Ordinal)
            && test.Message.Contains("Remedy: ", StringComparison.Ordinal)));
    }

    private Task<CommandOutcome> ShellAsync(string host, string script) =>
        Lab.ExecCheckedAsync(host, ["sh", "-ec", script], TimeSpan.FromMinutes(3));
}
