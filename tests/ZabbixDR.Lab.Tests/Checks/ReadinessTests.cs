using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class ReadinessTests(LabFixture fixture) : IDisposable
{
    private static readonly string[] s_servers = ["pg-siteA", "pg-siteB"];
    private const string Switch = "select pg_logical_emit_message(true, 'zdr', ''); "
        + "select pg_walfile_name(pg_switch_wal())";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-readiness-");

    [Fact]
    public void The_REST_login_and_the_rewind_login_are_tried_on_each_server()
    {
        var (status, finding) = fixture.Lab.Plan.Generation.IsReference
            ? (CheckStatus.Warn, "no pg_hba.conf entry")
            : (CheckStatus.Pass, "from pg-site");

        var rewind = Run("cluster.rewind");

        Assert.All(rewind, check => Assert.Contains(finding, check.Finding, StringComparison.Ordinal));
        Assert.Equal([status, status], rewind.Select(check => check.Status));
        Assert.Equal([CheckStatus.Pass, CheckStatus.Pass], Run("patroni.login").Select(check => check.Status));
    }

    [Fact]
    public void A_stanza_that_no_repository_has_fails_and_the_topology_s_own_passes()
    {
        var wrong = fixture.TopologyWith("stanza: zabbix-cluster", "stanza: nobody");

        Assert.All(Run("stanza.status", wrong), check => Assert.Equal(CheckStatus.Fail, check.Status));
        Assert.Contains("nobody", Run("stanza.status", wrong)[0].Finding, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Fail, One("backup.exists", wrong).Status);
        Assert.Equal(CheckStatus.Fail, One("backup.full-age", wrong).Status);
        Assert.Equal(
            s_servers,
            Run("stanza.status").Where(check => check.Status == CheckStatus.Pass).Select(check => check.Node));
        Assert.Equal(CheckStatus.Pass, One("backup.exists").Status);
    }

    [Fact]
    public async Task A_stanza_on_the_own_disk_of_a_standby_is_not_the_shared_repository()
    {
        const string Separate =
            """
            mkdir /var/tmp/own
            cd /mnt/backup/pgbackrest
            cp -a --parents archive/*/archive.info* backup/*/backup.info* /var/tmp/own
            chown -R postgres: /var/tmp/own
            mount --bind /var/tmp/own /mnt/backup/pgbackrest
            """;
        const string Join = "umount /mnt/backup/pgbackrest; rm -r /var/tmp/own";
        var standby = await fixture.Lab.LeaderAsync() == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        Assert.Equal(CheckStatus.Pass, One("repository.shared").Status);
        await fixture.Lab.ExecCheckedAsync(standby, "sh", "-ec", Separate);
        try
        {
            var check = One("repository.shared");

            Assert.Equal(CheckStatus.Fail, check.Status);
            Assert.Contains($"and {standby} none", check.Finding, StringComparison.Ordinal);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(standby, "sh", "-ec", Join);
        }
    }

    [Fact]
    public void The_quota_the_ages_and_the_replay_delay_are_read_from_each_service()
    {
        var checks = Run("etcd.quota, cluster.wraparound, cluster.apply-delay");

        Assert.Equal(6, checks.Count);
        Assert.All(checks, check => Assert.True(check.Status == CheckStatus.Pass, $"{check.Id}: {check.Finding}"));
    }

    [Fact]
    public async Task What_a_recovery_would_refuse_fails_beforehand_with_its_remedy()
    {
        var folder = fixture.Lab.HostPaths.PostgresHome + "/space";
        var leader = await fixture.Lab.LeaderAsync();

        // Other tests leave gaps in the WAL. One after the newest backup would be named in place of the pause.
        fixture.Session.Run("Invoke-PgBackRestBackup Diff; Suspend-PatroniCluster -Confirm:$false").Require();
        try
        {
            Assert.Equal(CheckStatus.Fail, One("patroni.paused").Status);
            AssertRefused("Resume-PatroniCluster", "paused");
        }
        finally
        {
            fixture.Session.Run("Resume-PatroniCluster -Confirm:$false").Require();
        }

        await Task.WhenAll(s_servers.Select(
            node => fixture.Lab.ExecCheckedAsync(node, "install", "-d", "-o", "postgres", "-m", "700", folder)));
        await fixture.Lab.QueryAsync(leader, "postgres", $"CREATE TABLESPACE space LOCATION '{folder}'");
        try
        {
            var check = Run("recovery.data-directory").Single(check => check.Node == leader);
            Assert.Equal(CheckStatus.Warn, check.Status);
            Assert.Contains($"it has the tablespace {folder}", check.Finding, StringComparison.Ordinal);
            Assert.Contains("-InPlace", check.Remediation, StringComparison.Ordinal);
        }
        finally
        {
            await fixture.Lab.QueryAsync(leader, "postgres", "DROP TABLESPACE space");
        }

        // The first gap after the newest backup is the one that is named.
        fixture.Session.Run("Invoke-PgBackRestBackup Diff").Require();

        // A segment that archive_command called done, and that never arrived.
        var lost = (await fixture.Lab.QueryAsync(leader, "postgres", Switch)).Split('\n')[^1];
        var next = (await fixture.Lab.QueryAsync(leader, "postgres", Switch)).Split('\n')[^1];
        await UntilAsync(leader, $"select last_archived_wal >= '{next}' from pg_stat_archiver");
        const string Hide = "f=$(find /mnt/backup/pgbackrest/archive -name \"$1-*\"); mv \"$f\" /mnt/backup/lost; "
            + "printf %s \"$f\"";
        var file = (await fixture.Lab.ExecCheckedAsync(leader, "sh", "-ec", Hide, "sh", lost)).Output;
        try
        {
            var window = One("recovery.window");
            Assert.Equal(CheckStatus.Fail, window.Status);
            Assert.Contains(lost, window.Finding, StringComparison.Ordinal);
            Assert.Contains("Invoke-PgBackRestBackup", window.Remediation, StringComparison.Ordinal);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(leader, "mv", "/mnt/backup/lost", file);
        }

        fixture.Session.Run("Save-EtcdSnapshot; Backup-DrConfiguration").Require();
        Assert.All(
            Run("recovery.*, lock.free")
                .Where(one => one.Id is not ("recovery.drill" or "recovery.kept-drill" or "recovery.older-programs")),
            check => Assert.True(check.Status == CheckStatus.Pass, $"{check.Id}: {check.Finding}"));

        void AssertRefused(string remedy, string reason)
        {
            var refused = One("recovery.point-in-time");
            Assert.Equal(CheckStatus.Fail, refused.Status);
            Assert.True(refused.Finding.Contains(reason, StringComparison.Ordinal), refused.Finding);
            Assert.Contains(remedy, refused.Remediation, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task What_the_next_failure_would_need_fails_beforehand()
    {
        var standby = await fixture.Lab.LeaderAsync() == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        var idleName = await fixture.Lab.QueryAsync(
            await fixture.Lab.LeaderAsync(), "zabbix", "SELECT name FROM ha_node WHERE status = 0");
        var idle = idleName == fixture.Lab.Plan.HaNodeName("zbx-siteA") ? "zbx-siteA" : "zbx-siteB";
        Assert.All(
            [One("zabbix.servers"), .. Run("stanza.status")], check => Assert.Equal(CheckStatus.Pass, check.Status));
        await fixture.Lab.ExecCheckedAsync(standby, "mv", "/etc/pgbackrest/pgbackrest.conf", "/etc/pgbackrest/away");
        await fixture.Lab.ExecCheckedAsync(idle, "systemctl", "stop", "zabbix-server");
        try
        {
            var zabbix = One("zabbix.servers");
            Assert.Equal(
                (CheckStatus.Fail, "no standby can take over from the active Zabbix server"),
                (zabbix.Status, zabbix.Finding));
            Assert.Equal(
                [standby],
                Run("stanza.status").Where(check => check.Status != CheckStatus.Pass).Select(check => check.Node));
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(
                standby, "mv", "/etc/pgbackrest/away", "/etc/pgbackrest/pgbackrest.conf");
            await fixture.Lab.ExecCheckedAsync(idle, "systemctl", "start", "zabbix-server");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task WAL_that_is_archived_during_the_checks_is_not_taken_for_missing()
    {
        var leader = await fixture.Lab.LeaderAsync();
        var checking = Task.Run(() => fixture.Session.Run("1..3 | ForEach-Object { Test-DrReadiness }"));
        while (!await checking.EndsWithinAsync(TimeSpan.FromSeconds(2)))
        {
            await fixture.Lab.QueryAsync(leader, "postgres", "SELECT pg_create_restore_point('next'), pg_switch_wal()");
        }

        var checks = (await checking).As<DrCheck>()
            .Where(check => check.Id is "stanza.wal" or "recovery.point-in-time" or "recovery.window").ToList();
        Assert.Equal(9, checks.Count);
        Assert.All(checks, check => Assert.True(check.Status == CheckStatus.Pass, $"{check.Id}: {check.Finding}"));
    }

    [Fact]
    public async Task A_backup_that_is_too_old_fails_with_the_label_that_pgbackrest_lists_last()
    {
        var newest = (await new LabPgBackRest(fixture.Lab).LabelsAsync("pg-siteA"))[^1];

        var old = One("backup.age", arguments: "-MaxBackupAge 00:00:01");

        Assert.Equal(CheckStatus.Fail, old.Status);
        Assert.Contains(newest, old.Finding, StringComparison.Ordinal);
        Assert.Equal("at most 1 s", old.Expected);
        Assert.Contains("Invoke-PgBackRestBackup", old.Remediation, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Fail, One("backup.full-age", arguments: "-MaxFullBackupAge 00:00:01").Status);
        fixture.Session.Run("Invoke-PgBackRestBackup -Type Full").Require();
        Assert.Equal(CheckStatus.Pass, One("backup.age", arguments: "-MaxBackupAge 00:10:00").Status);
        Assert.Equal(CheckStatus.Pass, One("backup.full-age", arguments: "-MaxFullBackupAge 00:10:00").Status);
    }

    [Fact]
    public async Task Archiving_fails_while_the_repository_cannot_be_written_and_passes_afterwards()
    {
        var leader = await fixture.Lab.LeaderAsync();
        const string Archive = "/mnt/backup/pgbackrest/archive/zabbix-cluster";
        var mode = (await fixture.Lab.ExecCheckedAsync(leader, "stat", "-c", "%a", Archive)).Output.Trim();
        await fixture.Lab.ExecCheckedAsync(leader, "chmod", "0", Archive);
        try
        {
            await UntilAsync(
                leader, "select pg_switch_wal(); select last_failed_time > last_archived_time from pg_stat_archiver");

            var broken = One("archiver.status");

            Assert.Equal(CheckStatus.Fail, broken.Status);
            Assert.Equal(leader, broken.Node);
            Assert.Contains(
                await fixture.Lab.QueryAsync(leader, "postgres", "select last_failed_wal from pg_stat_archiver"),
                broken.Finding,
                StringComparison.Ordinal);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(leader, "chmod", mode, Archive);
        }

        // After three failures the archiver rests for a minute, or until there is more to do.
        await UntilAsync(
            leader,
            "select pg_logical_emit_message(false, 'zdr', ''), pg_switch_wal(); "
                + "select last_archived_time > last_failed_time from pg_stat_archiver");
        var mended = One("archiver.status");

        // The reference deployment has no archive_timeout.
        Assert.Equal(fixture.Lab.Plan.Generation.IsReference ? CheckStatus.Warn : CheckStatus.Pass, mended.Status);
        Assert.NotEqual(
            "", await fixture.Lab.QueryAsync(leader, "postgres", "select last_failed_wal from pg_stat_archiver"));
        Assert.Equal(CheckStatus.Fail, One("archiver.status", arguments: "-MaxArchiveAge 00:00:00").Status);
    }

    [Fact]
    public void A_snapshot_must_exist_be_young_and_be_valid()
    {
        var topology = fixture.TopologyWith("directory: etcd-snapshots", $"directory: {_folder.FullName}");

        Assert.Equal("none", One("etcd.snapshot-age", topology).Actual);
        Assert.Equal(CheckStatus.Fail, One("etcd.snapshot-age", topology).Status);

        var snapshot = Assert.Single(
            fixture.Session.Run("param($t) Save-EtcdSnapshot -Topology $t", topology).Require().As<EtcdSnapshot>());
        Assert.Equal(CheckStatus.Pass, One("etcd.snapshot-age", topology).Status);

        File.WriteAllBytes(Path.Combine(_folder.FullName, "newer.db"), File.ReadAllBytes(snapshot.Path)[..^100]);
        var doubtful = One("etcd.snapshot-age", topology);
        Assert.Equal(CheckStatus.Warn, doubtful.Status);
        Assert.Contains("newer.db", doubtful.Finding, StringComparison.Ordinal);

        File.SetLastWriteTimeUtc(snapshot.Path, DateTime.UtcNow.AddDays(-3));
        var old = One("etcd.snapshot-age", topology);
        Assert.Equal(CheckStatus.Fail, old.Status);
        Assert.StartsWith("3 d", old.Actual, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rebuild_that_would_refuse_the_archived_settings_fails_although_the_archive_is_complete()
    {
        var topology = fixture.TopologyWith("directory: zabbix-config", $"directory: {_folder.FullName}");
        var file = fixture.Lab.HostPaths.EtcdFile;
        var line = fixture.Lab.Plan.Generation.IsReference ? "force-new-cluster: true" : "ETCD_FORCE_NEW_CLUSTER=true";
        await fixture.Lab.ExecCheckedAsync("etcd-3", "sed", "-i", $"$a {line}", file);
        var backup = fixture.Session.Run("param($t) Backup-DrConfiguration -Topology $t", topology);
        await fixture.Lab.ExecCheckedAsync("etcd-3", "sed", "-i", "$d", file);
        backup.Require();

        var check = One("recovery.rebuild", topology);

        Assert.Equal((CheckStatus.Fail, "etcd-3"), (check.Status, check.Node));
        Assert.Equal(CheckStatus.Pass, One("configuration.age", topology).Status);
    }

    [Fact]
    public async Task A_configuration_archive_must_exist_be_young_and_be_complete()
    {
        var topology = fixture.TopologyWith("directory: zabbix-config", $"directory: {_folder.FullName}");

        Assert.Equal("none", One("configuration.age", topology).Actual);
        Assert.Equal(CheckStatus.Fail, One("recovery.rebuild", topology).Status);
        fixture.Session.Run("param($t) Backup-DrConfiguration -Topology $t", topology).Require();
        Assert.Equal(CheckStatus.Pass, One("configuration.age", topology).Status);
        Assert.Equal(CheckStatus.Pass, One("recovery.rebuild", topology).Status);
        Assert.Equal(CheckStatus.Fail, One("configuration.age", topology, "-MaxConfigurationAge 00:00:00").Status);

        await fixture.Lab.ExecCheckedAsync(
            "zbx-siteA", "sh", "-ec",
            "mkdir -p /usr/lib/zabbix; cd /usr/lib/zabbix; ! [ -d externalscripts ] || rmdir externalscripts; "
                + "ln -s /nowhere externalscripts");
        try
        {
            Assert.Single(fixture.Session.Run("param($t) Backup-DrConfiguration -Topology $t", topology).Errors);
            var partial = One("configuration.age", topology);
            Assert.Equal(CheckStatus.Fail, partial.Status);
            Assert.EndsWith("partial", partial.Actual, StringComparison.Ordinal);
            Assert.Contains(
                "zbx-siteA: /usr/lib/zabbix/externalscripts is a broken symbolic link",
                partial.Finding,
                StringComparison.Ordinal);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync("zbx-siteA", "rm", "/usr/lib/zabbix/externalscripts");
        }
    }

    [Fact]
    public async Task Failsafe_mode_is_evaluated_as_patronictl_shows_it()
    {
        var before = await FailsafeAsync();
        try
        {
            foreach (var (setting, status) in new[] { ("true", CheckStatus.Pass), ("false", CheckStatus.Warn) })
            {
                await SetFailsafeAsync(setting);
                Assert.Equal($"failsafe_mode: {setting}", await FailsafeAsync());
                Assert.Equal(status, One("patroni.failsafe").Status);
            }
        }
        finally
        {
            await SetFailsafeAsync(
                before.EndsWith("true", StringComparison.Ordinal) ? "true" : before.Length == 0 ? "null" : "false");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_synchronous_standby_that_is_stopped_fails_and_the_primary_passes_alone()
    {
        var leader = await fixture.Lab.LeaderAsync();
        var standby = leader == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        Assert.Equal(standby, One("cluster.sync-standby").Node);
        await fixture.Lab.ExecCheckedAsync(standby, "systemctl", "stop", "patroni");
        try
        {
            Assert.Equal(CheckStatus.Fail, One("cluster.sync-standby").Status);
            Assert.Equal(CheckStatus.Fail, One("cluster.standby").Status);
            var primary = One("cluster.primary");
            Assert.Equal(CheckStatus.Pass, primary.Status);
            Assert.Equal(leader, primary.Node);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(standby, "systemctl", "start", "patroni");
            await fixture.Lab.WaitHealthyAsync(TimeSpan.FromMinutes(3));
        }

        Assert.Equal(CheckStatus.Pass, One("cluster.sync-standby").Status);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_member_of_etcd_without_power_is_an_error_with_its_reason_and_the_others_pass()
    {
        await fixture.Lab.KillAsync("etcd-3");
        try
        {
            await fixture.Lab.WaitForEtcdElectionAsync("etcd-3");

            var checks = Run("etcd.endpoints");

            Assert.Equal(["etcd-1", "etcd-2", "etcd-3"], checks.Select(check => check.Node));
            Assert.Equal([CheckStatus.Pass, CheckStatus.Pass, CheckStatus.Error], checks.Select(check => check.Status));
            Assert.False(string.IsNullOrEmpty(checks[2].Finding));
            Assert.Equal((CheckStatus.Fail, "2 of 3"), (One("etcd.majority").Status, One("etcd.majority").Actual));
        }
        finally
        {
            await fixture.Lab.StartAsync("etcd-3");
            await fixture.Lab.WaitHealthyAsync(TimeSpan.FromMinutes(3));
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Without_a_majority_of_etcd_the_member_that_is_left_and_the_primary_fail()
    {
        var failsafe = fixture.Lab.Plan.Generation.IsReference ? "true" : "null";
        await SetFailsafeAsync("false");

        // Each member reads the configuration once in loop_wait.
        await Task.Delay(TimeSpan.FromSeconds(10));
        await fixture.Lab.KillAsync("etcd-1");
        await fixture.Lab.KillAsync("etcd-2");
        try
        {
            await Task.WhenAll(
                UntilAsync("pg-siteA", "select pg_is_in_recovery()"),
                UntilAsync("pg-siteB", "select pg_is_in_recovery()"));

            var left = Assert.Single(Run("etcd.endpoints"), check => check.Node == "etcd-3");
            var primary = One("cluster.primary");

            Assert.Equal(CheckStatus.Fail, left.Status);
            Assert.Contains("leader", left.Finding, StringComparison.Ordinal);
            Assert.Equal(CheckStatus.Fail, primary.Status);
            Assert.False(string.IsNullOrEmpty(primary.Remediation));
        }
        finally
        {
            await Task.WhenAll(fixture.Lab.StartAsync("etcd-1"), fixture.Lab.StartAsync("etcd-2"));
            await fixture.Lab.WaitHealthyAsync();
            await SetFailsafeAsync(failsafe);
        }

        Assert.Equal(CheckStatus.Pass, One("cluster.primary").Status);
    }

    [Fact]
    public async Task What_could_not_be_asked_is_an_error_with_the_reason_and_never_a_pass()
    {
        var topology = fixture.TopologyWith("user: zabbixdr", "user: zabbixdr\n  connectTimeout: 3");
        await fixture.Lab.HangAsync("pg-siteA");
        await fixture.Lab.HangAsync("pg-siteB");
        try
        {
            var checks = Run("backup.*, stanza.*, archiver.*", topology)
                .Where(check => check.Id is not ("backup.connections" or "backup.keep-guard" or "backup.expiry"))
                .Where(check => check.Id != "backup.kept")
                .ToList();

            string[] ids = ["backup.exists", "backup.age", "backup.page-errors", "stanza.status", "archiver.room"];
            Assert.Empty(ids.Except(checks.Select(check => check.Id)));
            Assert.All(checks, check => Assert.Equal(CheckStatus.Error, check.Status));
            Assert.All(checks, check => Assert.Contains("pg-site", check.Finding, StringComparison.Ordinal));
        }
        finally
        {
            await fixture.Lab.ResumeAsync("pg-siteA");
            await fixture.Lab.ResumeAsync("pg-siteB");
        }
    }

    [Fact]
    public void A_check_that_takes_too_long_is_an_error()
    {
        var check = One("archiver.status", arguments: "-Timeout 00:00:00.001");

        Assert.Equal(CheckStatus.Error, check.Status);
        Assert.Contains("no answer within", check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_check_of_what_the_topology_lacks_fails_with_the_reason()
    {
        var check = One(
            "configuration.age",
            fixture.TopologyWith(
                "configuration:\n  directory: zabbix-config\n  keepDays: 30\n  allowUnencrypted: true", ""));

        Assert.Equal(CheckStatus.Fail, check.Status);
        Assert.Contains("configuration", check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void An_id_that_no_check_has_ends_the_command_and_names_those_that_there_are()
    {
        var error = fixture.Session.Run("Test-DrReadiness -Id backup.exits").SingleError;

        Assert.Equal("ReadinessCheckUnknown", Regex.Replace(error.FullyQualifiedErrorId, ",.*", ""));
        Assert.Contains("backup.exists", error.Exception.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private DrCheck One(string id, string? topology = null, string arguments = "") =>
        Assert.Single(Run(id, topology, arguments));

    private IReadOnlyList<DrCheck> Run(string id, string? topology = null, string arguments = "") => fixture.Session
        .Run(
            $"param($t) $of = @{{}}; if ($t) {{ $of.Topology = $t }}; Test-DrReadiness -Id {id} {arguments} @of",
            topology)
        .Require()
        .As<DrCheck>();

    private async Task UntilAsync(string host, string question)
    {
        for (var attempt = 0; attempt < 180; attempt++)
        {
            // Also while PostgreSQL restarts.
            var answer = await fixture.Lab.ExecAsync(
                host, "runuser", "-u", "postgres", "--", "psql", "-XAtqc", question);
            if (answer.Output.TrimEnd().EndsWith('t'))
            {
                return;
            }

            await Task.Delay(500);
        }

        Assert.Fail($"{question} did not come true on {host}");
    }

    private async Task<string> FailsafeAsync() =>
        (await fixture.Lab.ExecCheckedAsync(
            "pg-siteA", "sh", "-c",
            "patronictl show-config | grep ^failsafe_mode || true")).Output.Trim();

    private Task<CommandOutcome> SetFailsafeAsync(string setting) =>
        fixture.Lab.ExecCheckedAsync(
            "pg-siteA", "patronictl", "edit-config", "-s", $"failsafe_mode={setting}",
            "--force", "--quiet");
}
