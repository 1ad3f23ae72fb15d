namespace ZabbixDR.Lab.Tests;

/// <summary>The jobs of Install-DrSchedule, started by the hosts' own systemd and cron.</summary>
[Collection(LabTestGroup.Name)]
public sealed class ScheduleTests(LabFixture fixture) : IAsyncLifetime
{
    // systemd may start a job up to a minute late.
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private const long Lag = 1 << 20; // the lab's maximum_lag_on_failover
    private const string Management = ManagementHost.Name;
    private const string Here = "([Environment]::MachineName)";
    private static readonly string[] s_servers = ["pg-siteA", "pg-siteB"];
    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private readonly ManagementHost _management = new(fixture.Lab);
    private string _topology = fixture.Lab.TopologyFile;

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync() => await Lab.WaitHealthyAsync();

    public async ValueTask DisposeAsync()
    {
        Run("Uninstall-DrSchedule pg-site* -Confirm:$false");
        Assert.Equal(["", ""], await Task.WhenAll(s_servers.Select(LeftAsync)));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_primary_backs_up_when_its_timer_says_so_also_after_a_switchover()
    {
        UseSchedule("full-backup: never, verify: never, diff-backup: \"*:*:0/20\"");
        var before = await _pgBackRest.LabelsAsync("pg-siteA");
        var leader = await Lab.LeaderAsync();
        var standby = s_servers.Single(node => node != leader);

        Run("Install-DrSchedule pg-site*");

        await UntilAsync(leader, DrScheduleResult.Succeeded);
        await UntilAsync(standby, DrScheduleResult.Skipped);
        var first = await _pgBackRest.LabelsAsync("pg-siteA");
        Assert.EndsWith("D", first.Except(before).First(), StringComparison.Ordinal);

        await Wait.UntilAsync(
            "a standby that can take over",
            s_patience,
            () => Lags().Any(lag => lag < Lag) ? null : "it lags",
            CancellationToken.None);
        Run("Invoke-PatroniSwitchover -Confirm:$false");
        await UntilAsync(standby, DrScheduleResult.Succeeded);
        await UntilAsync(leader, DrScheduleResult.Skipped);
        Assert.NotEmpty((await _pgBackRest.LabelsAsync("pg-siteA")).Except(first));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_held_lock_and_another_backup_put_a_job_off_and_a_job_keeps_recoveries_away()
    {
        Run("Install-DrSchedule pg-site*");
        var leader = await Lab.LeaderAsync();
        const string Held =
            """{"run":"20260314T020000Z-cafe","owner":"alice@elsewhere","since":"2026-03-14T02:00:00Z"}""";
        await Lab.ExecCheckedAsync(leader, "sh", "-c", $"echo '{Held}' >/var/lib/zabbixdr/lock");
        try
        {
            var job = await StartAsync(leader, "full-backup");
            Assert.Equal(DrScheduleResult.Skipped, job.LastResult);
            Assert.Contains("20260314T020000Z-cafe", job.Message, StringComparison.Ordinal);
            Assert.Equal(CheckStatus.Fail, Check("schedule.full-backup", leader).Status);
        }
        finally
        {
            await Lab.ExecCheckedAsync(leader, "rm", "/var/lib/zabbixdr/lock");
        }

        var process = await _pgBackRest.StartAndFreezeAsync(leader);
        try
        {
            Assert.Equal(DrScheduleResult.Skipped, (await StartAsync(leader, "diff-backup")).LastResult);
        }
        finally
        {
            await _pgBackRest.ThawAndEndAsync(leader, process);
        }

        await Lab.ExecCheckedAsync(leader, "systemctl", "start", "--no-block", "zabbixdr-lab-full-backup");
        await UntilAsync(leader, DrScheduleResult.Running, DrScheduledJob.FullBackup);
        Assert.Equal(
            1, (await Lab.ExecAsync(leader, "flock", "-n", "-x", "/var/lib/zabbixdr/flock", "true")).ExitCode);
        await UntilAsync(leader, DrScheduleResult.Succeeded, DrScheduledJob.FullBackup);
        Assert.Equal(CheckStatus.Pass, Check("schedule.full-backup").Status);
    }

    [Fact]
    public async Task What_failed_was_changed_or_was_stopped_is_seen_and_a_second_installation_corrects_it()
    {
        var leader = await Lab.LeaderAsync();
        Assert.Equal(DrScheduleState.Missing, Job(leader).State);
        Assert.DoesNotContain(Run("Install-DrSchedule pg-site* -WhatIf").Warnings, IsObstacle);
        Assert.Equal("", await LeftAsync(leader));
        var missing = fixture.Session.Run($"Start-DrSchedule {leader} Verify").SingleError;
        Assert.StartsWith("ScheduledJobMissing,", missing.FullyQualifiedErrorId, StringComparison.Ordinal);
        Run("Install-DrSchedule pg-site*");
        Assert.Equal(DrScheduleState.Installed, Job(leader).State);
        Assert.Equal(
            (await Lab.ExecCheckedAsync(
                leader, "date", "-u", "-d", "tomorrow 01:00", "+%F %R")).Output.Trim()[^5..],
            $"{Job(leader).NextRun:HH:mm}");

        await using (await _pgBackRest.AmendAsync(leader, "s/^\\[zabbix-cluster\\]/[other]/"))
        {
            var started = fixture.Session.Run("param($job) $job | Start-DrSchedule", Job(leader));
            var failed = started.As<DrSchedule>().Single();
            Assert.Equal("ScheduledJobFailed", started.SingleError.FullyQualifiedErrorId.Split(',')[0]);
            Assert.Equal(DrScheduleResult.Failed, failed.LastResult);
            Assert.Contains("ERROR: [", failed.Message, StringComparison.Ordinal);
            var check = Check("schedule.diff-backup", leader);
            Assert.Equal(CheckStatus.Fail, check.Status);
            Assert.Contains(failed.Message!, check.Finding, StringComparison.Ordinal);

            // The management host is the developer's machine, which may have jobs of another lab.
            var failedJobs = Run("Get-DrStatus -Timeout 30s").As<DrStatus>()[0].FailedJobs;
            Assert.Equal(failed, Assert.Single(failedJobs, job => Lab.Hosts.Any(host => host.Name == job.Node)));
            Assert.Contains(Run($"Install-DrSchedule {leader} -WhatIf").Warnings, IsObstacle);
        }

        const string Timer = "/etc/systemd/system/zabbixdr-lab-diff-backup.timer";
        await Lab.ExecCheckedAsync(leader, "sed", "-i", "s/01:00/05:00/", Timer);
        Assert.Equal(DrScheduleState.Changed, Job(leader).State);
        Run("Install-DrSchedule pg-site*");
        await Lab.ExecCheckedAsync(leader, "systemctl", "disable", "--now", Path.GetFileName(Timer));
        Assert.Equal(DrScheduleState.Stopped, Job(leader).State);
        Assert.Equal(CheckStatus.Fail, Check("schedule.diff-backup", leader).Status); // its last run failed
        Run("Install-DrSchedule pg-site*");
        Assert.Equal(DrScheduleState.Installed, Job(leader).State);
        const string List = "ls -lic --full-time /etc/systemd/system/zabbixdr* /usr/local/libexec/zabbixdr-lab*";
        var files = (await Lab.ExecCheckedAsync(leader, "sh", "-c", List)).Output;
        Run("Install-DrSchedule pg-site*");
        Assert.Equal(files, (await Lab.ExecCheckedAsync(leader, "sh", "-c", List)).Output);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_piped_job_is_removed_and_comes_back_and_the_others_stay()
    {
        Run("Install-DrSchedule pg-site*");

        Run("Get-DrSchedule pg-siteA | Where-Object Job -eq Verify | Uninstall-DrSchedule -Confirm:$false");

        Assert.Equal(DrScheduleState.Missing, Job("pg-siteA", DrScheduledJob.Verify).State);
        Assert.Equal(DrScheduleState.Installed, Job("pg-siteA").State);
        Assert.Equal(DrScheduleState.Installed, Job("pg-siteB", DrScheduledJob.Verify).State);

        Run("Get-DrSchedule pg-site* | Where-Object State -eq Missing | Install-DrSchedule");
        Assert.Equal(DrScheduleState.Installed, Job("pg-siteA", DrScheduledJob.Verify).State);

        Run("Get-DrSchedule pg-siteA | Uninstall-DrSchedule -Confirm:$false");
        Assert.Equal("", await LeftAsync("pg-siteA"));
    }

    [Fact]
    public async Task Older_cron_jobs_are_named_and_only_those_that_are_replaced_are_retired_on_request()
    {
        const string Host = "pg-siteB";
        const string Job = "pgbackrest --stanza=zabbix-cluster";
        const string Stays = $"0 7 1 1 * postgres {Job} verify\n0 8 1 1 * root true\n";
        const string Old = $"0 1 1 1 * root /usr/local/bin/old full\n{Stays}";
        const string Own = $"0 2 1 1 * {Job} --type=diff backup\n";
        const string Show = "cat /etc/cron.d/old; crontab -u postgres -l";
        UseSchedule("verify: never");
        await ShellAsync($"printf '{Old}' >/etc/cron.d/old; printf '{Own}' | crontab -u postgres -; "
            + $"umask 077; echo 'sudo -u postgres {Job} --type=$1 backup' >/usr/local/bin/old");
        try
        {
            // The old job takes fewer full backups than the schedule, so the retention covers more time with it.
            var refusal = fixture.Session.Run($"Install-DrSchedule {Host}").SingleError;
            Assert.StartsWith("BackupLossUnconfirmed,", refusal.FullyQualifiedErrorId, StringComparison.Ordinal);
            var warnings = Run($"Install-DrSchedule {Host} -Confirm:$false").Warnings;
            Run($"Install-DrSchedule {Host} -RetireCronJob -WhatIf");
            Assert.Contains(warnings, text => text.Contains("/etc/cron.d/old line 1", StringComparison.Ordinal));
            Assert.Equal(Old + Own, await ShellAsync(Show));
            Assert.Equal(CheckStatus.Warn, Check("schedule.cron", Host).Status);

            Run($"Install-DrSchedule {Host} -RetireCronJob");

            const string Mark = "# Retired by Install-DrSchedule: ";
            Assert.Equal(Mark + Old + Mark + Own, await ShellAsync(Show));
            Assert.Equal(Old, await ShellAsync("cat /var/lib/zabbixdr/retired-cron/*_old"));
            Assert.Equal(CheckStatus.Pass, Check("schedule.cron", Host).Status);
        }
        finally
        {
            await ShellAsync(
                "crontab -u postgres -r; rm -rf /etc/cron.d/old /usr/local/bin/old /var/lib/zabbixdr/retired-cron");
        }

        async Task<string> ShellAsync(string script) => (await Lab.ExecCheckedAsync(Host, "sh", "-ec", script)).Output;
    }

    [Theory]
    [InlineData("name: lab", "name: lab\nschedule: { verify: \"2026-01-01 07:00\" }", "ScheduleTimeInvalid")]
    [InlineData("name: lab", "name: my lab", "DeploymentNameUnfit")]
    [InlineData("name: lab", "name: lab\nschedule: { verify: \"Son 01:00\" }", "ScheduleTimeInvalid")]
    public async Task What_does_not_belong_into_a_unit_is_refused_before_anything_is_written(
        string right, string wrong, string id)
    {
        var refused = fixture.Session.Run(
            "param($t) Install-DrSchedule pg-siteA -Topology $t -Confirm:$false", fixture.TopologyWith(right, wrong));

        Assert.StartsWith($"{id},", refused.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal("", await LeftAsync("pg-siteA"));
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public Task What_works_only_in_a_session_is_named_before_the_installation() => OnManagementHostAsync(async () =>
    {
        await _management.AddToTopologyAsync("monitoring: { hook: no-such-hook now, heartbeat: vault:it's }");
        await Lab.ExecCheckedAsync(
            Management, "sed", "-i", "s/file:etcd-root-password/env:ETCD_PASSWORD/; s/id_ed25519/id_wrong/",
            "/etc/zabbixdr/zabbixdr.yaml");

        var said = await _management.RunAsync(
            $"$env:ETCD_PASSWORD = 'set'; Install-DrSchedule {Here} -WhatIf 3>&1 | ForEach-Object Message");

        Assert.Matches("(?m)^EtcdSnapshot, Readiness on .* would fail: etcd.password is env:ETCD_PASSWORD", said);
        Assert.Matches("would fail: without the variables and the ssh-agent of your session: ", said);
        Assert.Matches("(?m)^Readiness on .* would fail: monitoring.hook needs the program no-such-hook", said);
        Assert.Matches("(?m)^Readiness on .* would fail: monitoring.heartbeat: a job cannot read vault:it's", said);
    });

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public Task A_management_host_runs_the_jobs_that_need_the_module() => OnManagementHostAsync(async () =>
    {
        await InstallJobAsync("\"*:*:0/20\"");
        await SnapshotComesAsync();

        // A job that still runs would write its end into the file that is removed next.
        await Lab.ExecCheckedAsync(Management, "systemctl", "stop", "zabbixdr-lab-etcd-snapshot.timer");
        await Wait.UntilAsync("the job to end", s_patience, async _ => (await Lab.ExecAsync(
            Management, "grep", "-q", "^ended", "/var/lib/zabbixdr/schedule/lab-etcd-snapshot")).Succeeded
                ? null
                : "it still runs", CancellationToken.None);
    });

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public Task A_management_host_without_systemd_runs_them_with_cron() => OnManagementHostAsync(async () =>
    {
        // As sd_booted(3) sees it. systemd's files are back before it is asked again.
        await Lab.ExecCheckedAsync(Management, "mv", "/run/systemd/system", "/run/systemd/away");
        var soon = (await Lab.ExecCheckedAsync(Management, "date", "-d", "2 minutes", "+%H:%M")).Output.Trim();
        Assert.Matches(@"(?m)^(?!.*WARNING).* has no systemd", await InstallJobAsync($"\"{soon}\""));
        await SnapshotComesAsync();
        await Wait.UntilAsync("its success", s_patience, async _ =>
        {
            var jobs = await _management.RunAsync($"(Get-DrSchedule {Here}).LastResult");
            return jobs.Contains("Succeeded", StringComparison.Ordinal) ? null : jobs;
        }, CancellationToken.None);
    });

    private async Task OnManagementHostAsync(Func<Task> test)
    {
        await _management.SetUpAsync();
        try
        {
            await test();
            await _management.RunAsync($"Uninstall-DrSchedule {Here} -Confirm:$false");
        }
        finally
        {
            await Lab.ExecAsync(
                Management, "sh", "-c", "[ ! -e /run/systemd/away ] || mv /run/systemd/away /run/systemd/system");
            await _management.RemoveAsync();
        }

        Assert.Equal("", await LeftAsync(Management));
    }

    private async Task<string> InstallJobAsync(string time)
    {
        const string Others = "configuration: never, restore-drill: never, readiness: never";
        await _management.AddToTopologyAsync($"schedule: {{ etcd-snapshot: {time}, {Others} }}");
        var said = await _management.RunAsync($"Install-DrSchedule {Here} -Confirm:$false");
        Assert.DoesNotContain("would fail", said);
        return said;
    }

    private Task SnapshotComesAsync() => Wait.UntilAsync(
        "a snapshot",
        s_patience,
        async _ => (await Lab.ExecAsync(Management, "ls", "/etc/zabbixdr/etcd-snapshots")).Output
            .Contains(".db", StringComparison.Ordinal) ? null : "no snapshot",
        CancellationToken.None);

    private static bool IsObstacle(string warning) => warning.Contains("would fail", StringComparison.Ordinal);

    private void UseSchedule(string schedule) =>
        _topology = fixture.TopologyWith("name: lab", $"name: lab\nschedule: {{ {schedule} }}");

    private ScriptRun Run(string command) =>
        fixture.Session.Run($"param($t) {command} -Topology $t", _topology).Require();

    private IEnumerable<long> Lags() =>
        Run("Get-PatroniMember").Output.Select(member => member.Properties["LagBytes"].Value).OfType<long>();

    private DrSchedule Job(string node, DrScheduledJob job = DrScheduledJob.DiffBackup) =>
        Run($"Get-DrSchedule {node}").As<DrSchedule>().Single(one => one.Job == job);

    private DrCheck Check(string id, string? node = null) =>
        Run($"Test-DrReadiness {id}").As<DrCheck>()
            .First(check => node is null || check.Node is null || check.Node == node);

    private async Task<DrSchedule> StartAsync(string node, string job)
    {
        await Lab.ExecAsync(node, "systemctl", "start", $"zabbixdr-lab-{job}");
        return Run($"Get-DrSchedule {node}").As<DrSchedule>().Single(one => one.Unit == $"zabbixdr-lab-{job}");
    }

    private Task UntilAsync(string node, DrScheduleResult result, DrScheduledJob job = DrScheduledJob.DiffBackup) =>
        Wait.UntilAsync($"{job} on {node} to be {result}", s_patience, () =>
        {
            var found = Job(node, job);
            return found.LastResult == result ? null : $"{found.LastResult}: {found.Message}";
        }, CancellationToken.None);

    private async Task<string> LeftAsync(string host) => (await Lab.ExecAsync(
        host, "sh", "-c",
        "find /etc/systemd/system /etc/cron.d /usr/local/libexec /var/lib/zabbixdr/schedule /var/lib/systemd/timers "
            + "-name '*zabbixdr-lab*' 2>/dev/null; find /var/lib/zabbixdr/schedule -type f 2>/dev/null")).Output;
}
