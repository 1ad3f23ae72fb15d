namespace ZabbixDR.Lab.Tests;

/// <summary>A single server goes through its disasters, with no reset between them.</summary>
public sealed partial class SingleServerChainTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string Standby = "/var/tmp/standby";

    // Its numbers do not fit into an int.
    private const string Garble = @"tr '\0' '\356' </dev/zero | dd bs=8192 count=1 iflag=fullblock";

    private string Data => Lab.HostPaths.PostgresData;

    private string Bin => Lab.HostPaths.PostgresPrograms;

    [Fact]
    public async Task A_server_without_backups_is_protected_recovered_and_rebuilt()
    {
        ProcessLimits = new() { ["Restore-PgPointInTime"] = 8_000, ["Restore-DrCluster"] = 8_000 };

        // Neither the set-up nor a recovery may stumble over these.
        await QueryAsync("ALTER SYSTEM SET summarize_wal = on; ALTER SYSTEM SET ssl = off");
        await ShellAsync($"echo 'hostssl all reports 192.0.2.0/24 md5' >>{await QueryAsync("SHOW hba_file")}");
        await QueryAsync("SELECT pg_reload_conf()");

        await AdoptServerAsync();
        await ReadingLoad.RequireAsync(Lab, () => Run("Get-DrScenario"), commands: 55, processes: 320);
        await ReadingLoad.RequireAsync(Lab, () => Run("Test-DrReadiness"), commands: 152, processes: 900);
        await RestoreDeletedHostAsync();
        await LinkWalAsync("/srv/pg_wal");
        await RecoverWithCurrentSettingsAsync();
        await RejectBackupWithoutRowsAsync();
        await RecoverDamagedDataAsync("");
        await RequireWalLinkAsync("/srv/pg_wal");
        await RebuildWithOtherFilesAsync();

        // The rebuild has recorded the items. Zabbix may have checked some of its own for the first time since.
        var items = Assert.Single(Run("Test-DrReadiness zabbix.items").As<DrCheck>());
        Assert.True(items.Status is CheckStatus.Pass or CheckStatus.Warn, items.Finding);
        await RefuseOldHostAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "10")]
    public async Task Each_recovery_runs_unaided_and_every_confirmed_row_is_accounted_for()
    {
        await AdoptServerAsync();
        await RefuseManagedServerAsync();
        await RestoreDeletedHostAsync();
        await RestoreDroppedTableAsync();
        await RecoverWithCurrentSettingsAsync();
        await KeepHistoryAsync();
        await RollBackAndResumeAsync();
        await RecoverBesideStandbyAsync();
        await RecoverDamagedDataAsync("");
        await RecoverDamagedDataAsync("-InPlace");
        await RecoverUnarchivedTimelineAsync();
        await RebuildOnDamagedHostAsync();
        await RebuildOnNewHostAsync();
    }

    private async Task RebuildWithOtherFilesAsync()
    {
        const string Own = "cd /opt/own; stat -c '%n %U %a' . *; cat * /etc/bash.bashrc";
        const string Network = "/etc/systemd/network/old.network";
        await ShellAsync("install -d -o zabbix -m 750 /opt/own; echo 1 >'/opt/own/a b'; echo '#' >>/etc/bash.bashrc");
        await ShellAsync($"echo '#' >{Network}; cp /etc/ssh/ssh_host_ed25519_key /opt/copied");
        var before = await ShellAsync(Own);

        await RebuildOnNewHostAsync();

        var left = Assert.Single(Run("Get-DrRun").As<DrRun>().SelectMany(run => run.OtherFiles));
        Assert.Contains("/opt/own/a b", left.Paths);
        Assert.DoesNotContain("/opt/copied", left.Paths);
        Assert.Contains(Network, left.HostPaths);
        Run("Backup-DrConfiguration; Get-DrConfigurationBackup | Remove-DrConfigurationBackup -ErrorAction Ignore");
        Assert.Equal(CheckStatus.Warn, Omissions());
        Run($"{left.Command}; Restore-DrConfiguration -Path /etc/systemd/network -ArchivePath {left.ArchivePath}");
        Assert.Equal(before, await ShellAsync($"test ! -e {Network} && {{ {Own}; }}"));
        Run("Backup-DrConfiguration");
        Assert.Equal(CheckStatus.Pass, Omissions());

        CheckStatus Omissions() => Assert.Single(Run("Test-DrReadiness configuration.omissions").As<DrCheck>()).Status;
    }

    private async Task RefuseManagedServerAsync()
    {
        await ShellAsync($"echo {{}} >{Data}/patroni.dynamic.json");
        Refuse("Restore-PgPointInTime -Latest", "ServerManagedElsewhere", "patroni.dynamic.json");
        Refuse("Enable-PgWalArchiving -Restart", "ServerManagedElsewhere");
        await ShellAsync($"rm {Data}/patroni.dynamic.json");
    }

    private async Task RestoreDeletedHostAsync()
    {
        const string Values = "SELECT count(*) FROM hosts JOIN items USING (hostid) JOIN history_uint USING (itemid) "
            + "WHERE host = 'web01'";
        await QueryAsync(
            """
            INSERT INTO hosts (hostid, host, name) VALUES (900001, 'web01', 'web01');
            INSERT INTO hosts_groups VALUES (900001, 900001, 2);
            INSERT INTO items (itemid, hostid, type, value_type, key_, name) VALUES (900001, 900001, 2, 3, 'a', 'a');
            INSERT INTO history_uint SELECT 900001, extract(epoch FROM now()) - n, n, 0 FROM generate_series(1, 9) n
            """);
        await QueryAsync(
            """
            BEGIN;
            DELETE FROM hosts_groups WHERE hostid = 900001;
            DELETE FROM items WHERE hostid = 900001;
            DELETE FROM hosts WHERE hostid = 900001;
            COMMIT
            """);

        Run("@(Find-PgRecoveryTarget -After 5m -Table hosts -ArchiveWal)[-1] | Undo-ZabbixChange");

        Assert.Equal("9", await QueryAsync(Values));
        await RequireServiceAsync();
    }

    private async Task RestoreDroppedTableAsync()
    {
        var rows = await QueryAsync("SELECT count(*) FROM widget_field");
        await QueryAsync("DROP TABLE widget_field");

        Run("@(Find-PgRecoveryTarget -After 1m -ArchiveWal | Where-Object IsDestructive)[-1] | "
            + "Restore-PgTable widget_field -Exclusive");

        Assert.Equal(rows, await QueryAsync("SELECT count(*) FROM widget_field"));
    }

    // The setting is newer than the backup and than the target.
    private async Task RecoverWithCurrentSettingsAsync()
    {
        await RecoverToPointInTimeAsync(() => QueryAsync("ALTER SYSTEM SET archive_timeout = 45"));

        Assert.Equal("45s", await QueryAsync("SHOW archive_timeout"));
        await RequireNoRecoverySettingAsync();
    }

    private async Task KeepHistoryAsync()
    {
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await QueryAsync("INSERT INTO history_uint VALUES (900001, extract(epoch FROM now()) + 1, 4711, 0)");

        Run($"Restore-PgPointInTime '{target:O}' -KeepHistory");

        await RequireServiceAsync(lostAfter: kept);
        Assert.Equal("1", await QueryAsync("SELECT count(*) FROM history_uint WHERE value = 4711"));
    }

    // The restore fails while the service is stopped.
    private async Task RollBackAndResumeAsync()
    {
        const string Recovery = "Restore-PgPointInTime -Latest";
        var set = Run("Get-PgBackRestBackup -Latest").As<PgBackRestBackup>()[0].Label;
        var files = $"find /mnt/backup/pgbackrest/backup/*/{set}/ -mindepth 2 -type f";
        await ShellAsync($"{files} -exec chmod 0 {{}} +");

        Refuse(Recovery, "StepFailed");
        var version = Lab.Plan.Generation.PostgresVersion;
        var start = await Lab.ExecAsync(Host, "sh", "-c", $"runuser -u postgres -- pg_ctlcluster {version} main start");
        Assert.NotEqual(0, start.ExitCode);
        Run("Get-DrRun | Where-Object Status -eq Failed | Undo-DrRun");
        await RequireServiceAsync();
        await ArchiveWalAsync();

        Refuse(Recovery, "StepFailed");
        await ShellAsync($"{files} -exec chmod 640 {{}} +");
        Run("Get-DrRun | Where-Object Status -eq Failed | Resume-DrRun");
        await RequireServiceAsync();
    }

    // Commits wait for the standby, which cannot follow the recovered server.
    private async Task RecoverBesideStandbyAsync()
    {
        await ShellAsync(
            $"cd /; runuser -u postgres -- sh -ec 'pg_basebackup -c fast -R -D {Standby}; cd {Standby}; "
            + "echo port=5544 >postgresql.conf; touch pg_ident.conf; echo local all all peer >pg_hba.conf; "
            + $"{Bin}/pg_ctl start -D . -o \"-c archive_mode=off -c max_connections=500\" -l standby.log' </dev/null");
        await QueryAsync("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await QueryAsync("SELECT pg_reload_conf()");
        Run("Invoke-PgBackRestBackup Diff");
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));

        Refuse($"Restore-PgPointInTime '{target:O}'", "StandbyAttached", "walreceiver", "-AcceptStandbyRebuild");
        var run = Run($"Restore-PgPointInTime '{target:O}' -AcceptStandbyRebuild").As<DrRun>()[0];

        await RequireServiceAsync(lostAfter: kept);
        Assert.Contains(run.ToDo, task => task.Contains("pg_basebackup", StringComparison.Ordinal));
        await ShellAsync($"cd /; runuser -u postgres -- {Bin}/pg_ctl stop -D {Standby} -m immediate; rm -r {Standby}");
    }

    // One complete segment and the open one are not archived when the server crashes.
    private async Task RecoverDamagedDataAsync(string options)
    {
        await ShellAsync("pkill -STOP -u postgres -f 'postgres: .*archiver'");
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        await QueryAsync("SELECT pg_switch_wal()");
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        await ShellAsync($"systemctl kill --signal=KILL {Unit}; {Garble} of={Data}/global/pg_control");
        await Lab.ExecAsync(Host, "systemctl", "restart", Unit);

        var advice = "";
        await Wait.UntilAsync(
            "the advice",
            TimeSpan.FromMinutes(1),
            () => (advice = Run("Get-DrScenario").As<DrScenario>()[0].Next!).StartsWith("Restore-Pg") ? null : advice,
            default);
        var run = Run($"{advice} {options}").As<DrRun>()[0];

        Assert.DoesNotContain(run.ToDo, task => task.Contains("Restore-ZabbixHistory", StringComparison.Ordinal));
        await RequireServiceAsync();
        await RequireNoRecoverySettingAsync();
    }

    // A recovery has begun a timeline, and archiving has not worked since.
    private async Task RecoverUnarchivedTimelineAsync()
    {
        await QueryAsync("ALTER SYSTEM SET archive_command = 'false'");
        Refuse("Restore-PgPointInTime -Latest", "StepFailed");
        Run("Get-DrRun | Where-Object Status -eq Failed | Resume-DrRun -SkipBackup");
        await RequireServiceAsync();
        await ShellAsync($"systemctl kill --signal=KILL {Unit}; rm {Data}/global/pg_control");
        await ShellAsync($"sed -i 's/false/pgbackrest --stanza=zabbix archive-push %p/' {Data}/*.auto.conf");

        Refuse("Restore-PgPointInTime -Latest", "StepFailed", "was not archived before this run");
        Run(Run("Get-DrScenario").As<DrScenario>()[0].Next!);

        await RequireServiceAsync();
    }

    private async Task RebuildOnDamagedHostAsync()
    {
        Run("Backup-DrConfiguration");
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        await ShellAsync($"systemctl kill --signal=KILL {Unit}; rm {Data}/global/pg_control");

        Run("Restore-DrCluster");

        await RequireServiceAsync();
    }
}
