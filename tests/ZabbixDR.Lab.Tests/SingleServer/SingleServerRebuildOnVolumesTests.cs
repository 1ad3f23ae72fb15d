namespace ZabbixDR.Lab.Tests;

/// <summary>The host is lost, and its volumes may not be. A tar file on the share stands for a volume.</summary>
[Trait(TestRun.GenerationTrait, "single")]
[Trait(TestMethod.MinutesTrait, "8")]
public sealed class SingleServerRebuildOnVolumesTests(LabFixture fixture, ITestOutputHelper output)
    : SingleServerRebuildChain(fixture)
{
    private const string Wal = "/pgwal/pg_wal";
    private const string Rebuild = "Restore-DrCluster";

    private string Data { get => field ?? Lab.HostPaths.PostgresData; set; }

    private bool IsDebian => Unit.Contains('@');

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Data_that_continues_the_archive_is_started_with_its_last_commits()
    {
        await LinkWalAsync(moveData: true);

        await QueryAsync("ALTER SYSTEM SET work_mem = '5MB'");
        await CrashWithUnarchivedRowsAsync();
        await ReplaceWithAsync(Data, Wal);
        await ShellAsync($"echo 'synchronous_standby_names = lost' >>{Data}/postgresql.auto.conf");
        await ShellAsync($"chown -hR 4242 {Data} {Wal}; echo '/dev/sdx /pgwal ext4 noauto 0 0' >>/etc/fstab");
        Refuse(Rebuild, "DataVolumeNotMounted", "mount /pgwal");
        await ShellAsync("sed -i /pgwal/d /etc/fstab");
        Advice("is a new host", "chown");
        await ShellAsync(Refuse(Rebuild, "DataOwnerDiffers").Split("\n  sudo ")[1].Split('\n')[0]);
        await RebuildAsync(restores: false);
        Assert.Equal("5MB", await QueryAsync("SHOW work_mem"));

        // After a clean stop, PostgreSQL has nothing to replay. The archive has a gap, which that data is past.
        await ArchiveWalAsync();
        var missing = await QueryAsync("SELECT pg_walfile_name(pg_current_wal_insert_lsn())");
        await ArchiveWalAsync();
        await ArchiveWalAsync();
        await ShellAsync($"systemctl stop {Unit}; rm $(find /mnt/backup/pgbackrest -name '{missing}-*')");

        // An abandoned rebuild has archived the open segment. That is no other history.
        await ShellAsync(
            $"open=$({Lab.HostPaths.PostgresPrograms}/pg_controldata {Data} | sed -n 's/.*REDO WAL file: *//p'); "
            + "runuser -u postgres -- pgbackrest --stanza=$(ls /mnt/backup/*/backup) --no-archive-async "
            + $"archive-push {Data}/pg_wal/$open");
        await CopyVolumesAsync();
        await ReplaceWithAsync(Data, Wal);
        await RebuildAsync(restores: false);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_backup_takes_the_place_of_data_that_is_lost_damaged_or_old_and_no_row_is_lost()
    {
        await LinkWalAsync(moveData: false);

        await CrashWithUnarchivedRowsAsync();
        await ReplaceWithAsync(Wal);
        await RebuildAsync(restores: true);

        await QueryAsync("CHECKPOINT");
        var table = await QueryAsync("SELECT pg_relation_filepath('triggers')");
        await CrashWithUnarchivedRowsAsync();
        await ReplaceWithAsync(Data, Wal);
        await ShellAsync($"rm {Data}/{table}");
        Refuse(Rebuild, "StepFailed", "-BackupSet");
        Run(Advice("is not finished", Rebuild).Next!.Split("; ")[0]);
        await RebuildAsync(restores: true, title: "stopped halfway");

        // The volumes are now a snapshot from before that rebuild, on a mount point of their own.
        var archived = await ArchiveWalAsync();
        await ReplaceWithAsync(Data, Wal);
        await ShellAsync($"mount --bind {Data} {Data}");
        await RebuildAsync(restores: true, lostAfter: archived);
        Assert.NotEqual("", await ShellAsync($"ls {Data}.before-*/global/pg_control {Data}.before-*/pg_wal/0*"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_rebuild_that_a_test_restore_has_stopped_is_continued_along_the_servers_timeline()
    {
        BeginBackups();
        if (IsDebian)
        {
            await ShellAsync("echo 'server { listen 8099; }' >/etc/nginx/conf.d/a.conf; systemctl enable --now nginx");
        }

        Run("Backup-DrConfiguration");
        var (control, stanza) = ($"{Lab.HostPaths.PostgresPrograms}/pg_ctl -D /srv/copy", "$(ls /mnt/backup/*/backup)");
        await ShellAsync(
            $"""
            install -d -o postgres -m 700 /srv/copy; cd /srv/copy
            as="runuser -u postgres --"
            $as pgbackrest --stanza={stanza} --pg1-path=/srv/copy restore
            $as touch postgresql.conf; $as sh -c 'echo local all all trust >pg_hba.conf'
            $as {control} -l out start -o "-p 5440 -c archive_mode=on -c hot_standby=off \
                -c archive_command='pgbackrest --stanza={stanza} --pg1-path=/srv/copy archive-push %p'"
            until $as psql -p 5440 -c 'CREATE TABLE copy ()'; do sleep 1; done
            $as {control} stop; sleep 2
            """);
        var archived = await ArchiveWalAsync();
        await ReplaceWithAsync();

        var refusal = Refuse(Rebuild, "RecoveryPathAmbiguous", "configuration is restored", "from a test restore");

        Assert.DoesNotMatch("Nothing was changed|failover", refusal);
        var advice = Advice("stopped halfway", $"{Rebuild} -TargetTimeline 1");
        Assert.DoesNotMatch("^nothing", advice.Loses);
        Run(advice.Next!);
        await RequireServiceAsync(lostAfter: archived);
        await ScenarioAsync("Everything runs");

        // Another recovery may finish what the first run has begun. It does not start the web server.
        if (IsDebian)
        {
            await ShellAsync("systemctl is-active nginx; systemctl disable --now nginx");
            Run(Advice("", "Restore-DrSite").Next!);
            await ShellAsync("systemctl is-active nginx");
            await ScenarioAsync("Everything runs");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Data_is_kept_aside_if_its_wal_is_lost_or_a_time_is_named()
    {
        await LinkWalAsync(moveData: true);
        var archived = await ArchiveWalAsync();
        await CrashWithUnarchivedRowsAsync();
        await ReplaceWithAsync(Data);
        await RebuildAsync(restores: true, lostAfter: archived);

        await Task.Delay(TimeSpan.FromSeconds(2));
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await Task.Delay(TimeSpan.FromSeconds(2));
        await QueryAsync("CREATE TABLE after_target ()");
        await ArchiveWalAsync();
        await CrashWithUnarchivedRowsAsync();
        await ReplaceWithAsync(Data, Wal);
        Run($"{Rebuild} -TargetTime '{target:O}'");

        await RequireServiceAsync(lostAfter: kept);
        Assert.Equal("", await QueryAsync("SELECT to_regclass('after_target')"));
        Assert.Equal(Wal, await ShellAsync($"ls {Data}.before-*/pg_wal/0* >/dev/null; readlink {Data}/pg_wal"));
    }

    // On RHEL, the unit names the data directory, so it stays in its place.
    private async Task LinkWalAsync(bool moveData)
    {
        await ShellAsync($"systemctl stop {Unit}");
        if (moveData && IsDebian)
        {
            Data = "/data/postgresql/main";
            await ShellAsync(
                $"install -d -o postgres /data/postgresql; mv {Lab.HostPaths.PostgresData} {Data}; "
                + $"pg_conftool set data_directory {Data}");
        }

        await ShellAsync(
            $"mkdir /pgwal; mv {Data}/pg_wal {Wal}; ln -s {Wal} {Data}/pg_wal; chown -h postgres: {Data}/pg_wal; "
            + $"systemctl start {Unit}");
        ConnectToPrepared();
        ChangeTopology(text => text.Replace("\npostgres:\n", $"\npostgres:\n  dataDirectory: {Data}\n"));
        Run("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza -SkipCheck; Enable-PgWalArchiving -Restart");
        Run("Invoke-PgBackRestBackup Full; Backup-DrConfiguration");
    }

    // A complete segment and the open one are not archived. The process ID in postmaster.pid exists on the new host.
    private async Task CrashWithUnarchivedRowsAsync()
    {
        await ShellAsync("runuser -u postgres -- pgbackrest stop");
        await QueryAsync("SELECT txid_current(), pg_switch_wal()");
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        await ShellAsync(
            $"sed '1s/.*/1/' {Data}/postmaster.pid >/root/pid; systemctl kill --signal=KILL {Unit}; "
            + $"systemctl stop {Unit}; install -o postgres -m 600 /root/pid {Data}/postmaster.pid");
        await CopyVolumesAsync();
    }

    private Task<string> CopyVolumesAsync() => ShellAsync($"tar -cPf /mnt/backup/volumes.tar {Data} {Wal}");

    private async Task ReplaceWithAsync(params string[] volumes)
    {
        await Lab.ReplaceAsync(Host);
        if (volumes.Contains(Lab.HostPaths.PostgresData))
        {
            await ShellAsync($"systemctl stop {Unit}; rm -rf {Data}");
        }

        foreach (var volume in volumes)
        {
            await ShellAsync($"tar -xPf /mnt/backup/volumes.tar {volume}");
        }

        ConnectToNewHost();
    }

    private async Task RebuildAsync(bool restores, int? lostAfter = null, string title = "is a new host")
    {
        var run = Run(Advice(title, Rebuild).Next!).As<DrRun>()[^1];

        Assert.Equal(restores, run.Steps.Any(step => step.Step == $"restore-{Host}"));
        await RequireServiceAsync(lostAfter: lostAfter);
        await RequireNoRecoverySettingAsync();
        Assert.Equal(Wal, await ShellAsync($"readlink {Data}/pg_wal"));
        await ArchiveWalAsync();
        await ScenarioAsync("Everything runs");
    }

    private DrScenario Advice(string title, string next)
    {
        var scenario = Run("Get-DrScenario -Timeout 60s").As<DrScenario>()[0];
        var shown = string.Join(
            '\n', scenario.Title, scenario.Cause, scenario.Loses, scenario.Decision, scenario.Next, scenario.Note);
        output.WriteLine(shown);
        Assert.True(scenario.Title.Contains(title) && $"{scenario.Next}".Contains(next), shown);
        return scenario;
    }
}
