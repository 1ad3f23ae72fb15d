namespace ZabbixDR.Lab.Tests;

/// <summary>A repository whose mount hangs, or that is gone.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "20")]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class DeadStorageTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Survival = "Test-DrSurvival | Where-Object Id -eq site.A | Format-List Status, Finding";

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_failover_gets_past_a_mount_that_hangs_and_no_confirmed_row_is_lost()
    {
        await ConnectAsync(AtSiteA());
        Assert.Contains("pg-siteB is not promoted", await TypeAsync(Survival), StringComparison.Ordinal);

        var said = await LoseSiteWithStorageAsync(() => new FuseShare(Lab, "pg-siteB").HangAsync());

        Assert.Contains("/mnt/backup is unmounted", said, StringComparison.Ordinal);
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_failover_gets_past_a_repository_that_can_be_listed_but_not_read()
    {
        const string BlockReads =
            """
            cd /mnt/backup/pgbackrest/archive/zabbix-cluster
            for file in archive.info archive.info.copy; do mv $file $file.kept; mkfifo -m 666 $file; done
            """;
        await ConnectAsync(Lab.TopologyFile);

        var said = await LoseSiteWithStorageAsync(() => Lab.ExecCheckedAsync("pg-siteB", "sh", "-ec", BlockReads));

        Assert.DoesNotContain("last error", said, StringComparison.Ordinal);
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_failover_ends_the_calls_that_hang_although_the_repository_answers()
    {
        // Only the standby's calls get this configuration file, which is a pipe.
        const string HangCalls =
            """
            mkfifo -m 666 /var/tmp/pipe.conf
            mv /usr/bin/pgbackrest /usr/local/lib/pgbackrest
            cat >/usr/bin/pgbackrest <<'END'
            #!/bin/sh
            case $* in *pg_wal/RECOVERY*) set -- --config=/var/tmp/pipe.conf "$@" ;; esac
            exec /usr/local/lib/pgbackrest "$@"
            END
            chmod 755 /usr/bin/pgbackrest
            """;
        await ConnectAsync(Lab.TopologyFile);

        await LoseSiteWithStorageAsync(
            () => Lab.ExecCheckedAsync("pg-siteB", "sh", "-ec", HangCalls), "from which archive-get does not return");
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task With_the_restore_command_of_the_module_Patroni_fails_over_by_itself()
    {
        await ConnectAsync(AtSiteA());
        await TypeAsync("Enable-PgWalArchiving");
        await UntilAsync("(Test-DrReadiness cluster.restore-command).Status", "Pass");
        Assert.Matches("(?s)Warn.*pg-siteB becomes the primary.*backups are unreachable", await TypeAsync(Survival));
        await using var rows = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.5));
        Assert.True(await rows.GrowsAsync(Patience));

        await new FuseShare(Lab, "pg-siteB").HangAsync();
        await Lab.KillAsync("A");
        await Task.Delay(TimeSpan.FromSeconds(2));

        Assert.True(await rows.GrowsAsync(Patience), "no row is written");
        Assert.Equal((0, "pg-siteB"), (await rows.CountLostAsync(), await Lab.LeaderAsync()));
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_timeline_number_that_another_server_has_used_is_found_and_left_by_the_advice()
    {
        const string Check = "Test-DrReadiness recovery.timeline | Format-List Status, Finding, Remediation";
        const string ArchiveAhead =
            """
            own=$(psql -XAtc 'SELECT pg_walfile_name(pg_current_wal_lsn())')
            ahead=$(psql -XAtc 'SELECT pg_walfile_name(pg_current_wal_lsn() + 4 * 16777216)')
            cd /mnt/backup/pgbackrest/archive/zabbix-cluster/17-1
            any=$(find . -name '????????????????????????-*' | head -n 1)
            mkdir -p "${own%????????}"
            cp "$any" "${own%????????}/$ahead-${any##*-}"
            """;
        await ConnectAsync(Lab.TopologyFile);
        await Lab.ExecCheckedAsync("pg-siteA", "runuser", "-u", "postgres", "--", "sh", "-ec", ArchiveAhead);

        var found = await TypeAsync(Check);

        Assert.Contains("another server used this timeline", found, StringComparison.Ordinal);
        Assert.Contains("Invoke-PatroniSwitchover", found, StringComparison.Ordinal);
        for (var segment = 0; segment < 6; segment++)
            await Lab.QueryAsync("pg-siteA", "zabbix", "SELECT pg_create_restore_point('next'), pg_switch_wal()");
        await UntilAsync("(Get-PgArchiverStatus).IsFailing", "True");
        Assert.Contains("another server used this timeline", await TypeAsync(Check), StringComparison.Ordinal);
        var refusal = await TypeAsync("try { Invoke-PatroniSwitchover } catch { $_.FullyQualifiedErrorId }");
        Assert.Contains("ArchivingFails", refusal, StringComparison.Ordinal);
        await TypeAsync("Invoke-PatroniSwitchover -AcceptWalGap; Invoke-PgBackRestBackup Full");
        await TypeAsync("Reset-PatroniMember pg-siteA -DiscardWal -Wait");
        Assert.Contains("Pass", await TypeAsync(Check), StringComparison.Ordinal);
    }

    [ProgramFact("micromamba", "pwsh")]
    [Trait("Category", "Extended")]
    public async Task A_repository_that_hangs_hides_no_other_and_the_advice_leads_to_a_new_one()
    {
        const string Mounted = "path: /mnt/backup/pgbackrest }";
        await Lab.StartS3Async();
        var topology = LabS3Topology.Of(Fixture, Mounted, "path: /mnt/backup/pgbackrest, mount: /mnt/backup }");
        await ConnectAsync(topology);
        await TypeAsync("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");
        await TypeAsync(Next(await AdviceAsync("Invoke-PgBackRestBackup Full -Repository 2")));
        await Task.WhenAll(Servers.Select(host => new FuseShare(Lab, host).HangAsync()));

        var listed = await TypeAsync("(Get-PgBackRestBackup -ErrorAction Continue 2>$null).Repository");
        var status = await TypeAsync("(Get-DrStatus -Timeout 20s).Backup.Repository");
        await WitnessedRecovery.RunAsync(Lab, time => TypeAsync($"Restore-PgPointInTime '{time:O}'"));

        Assert.Equal(("2", "2"), (listed, status));
        await AdviceAsync("mount /mnt/backup");
        await OnServersAsync("install -d -o postgres /srv/share/new; mkdir /mnt/new");
        await OnServersAsync("mount --bind /srv/share/new /mnt/new");
        var text = await File.ReadAllTextAsync(topology);
        await File.WriteAllTextAsync(topology, text.Replace("/mnt/backup", "/mnt/new", StringComparison.Ordinal));
        await ConnectAsync(topology);
        await TypeAsync("Install-PgBackRestConfiguration");
        await TypeAsync(Next(await AdviceAsync("Initialize-PgBackRestStanza")));
        await TypeAsync(Next(await AdviceAsync("Invoke-PgBackRestBackup")));
        await AdviceAsync("Everything runs");
    }

    [ProgramFact("micromamba", "pwsh")]
    [Trait("Category", "Extended")]
    public async Task A_repository_that_hangs_keeps_neither_WAL_nor_backups_from_another_and_misses_no_WAL()
    {
        const string Check = "(Test-DrReadiness repository.archive-async).Status | Select-Object -Unique";
        await Lab.StartS3Async();
        await ConnectAsync(LabS3Topology.Of(Fixture));
        await TypeAsync("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");
        Assert.Equal("Warn", await TypeAsync(Check));
        await TypeAsync("Enable-PgWalArchiving");
        await UntilAsync(Check, "Pass");
        Lab.ObjectStore.Hang();

        await TypeAsync("Invoke-PgBackRestBackup Full -Repository 1");

        await UntilAsync("(Get-PgArchiverStatus).IsFailing", "True");
        await Lab.StartS3Async();
        await Lab.QueryAsync("pg-siteA", "zabbix", "SELECT pg_create_restore_point('next'), pg_switch_wal()");
        await UntilAsync("(Get-PgArchiverStatus).WaitingCount", "0");
        await new FuseShare(Lab, "pg-siteA").HangAsync();

        await TypeAsync("Invoke-PgBackRestBackup Full -Repository 2");

        await UntilAsync("(Get-PgArchiverStatus).IsFailing", "True");
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_recovery_to_an_archived_target_continues_while_archiving_fails()
    {
        await ConnectAsync(Lab.TopologyFile);
        var said = "";

        await WitnessedRecovery.RunAsync(Lab, async time =>
        {
            await Lab.ExecCheckedAsync("pg-siteA", "runuser", "-u", "postgres", "--", "pgbackrest", "check");
            await OnServersAsync("sed -i 's/^archive-timeout=.*/archive-timeout=5/' /etc/pgbackrest/pgbackrest.conf");
            await Lab.ExecCheckedAsync("pg-siteA", "sh", "-ec", "chmod -R a-w /mnt/backup/pgbackrest/archive");
            await Lab.QueryAsync("pg-siteA", "postgres", "SELECT pg_switch_wal()");
            await AdviceAsync("fails to archive");
            said = await TypeAsync($"Restore-PgPointInTime '{time:O}'");
        });

        Assert.Contains("The recovery continues", said, StringComparison.Ordinal);
        Assert.Contains("The recovered data has no backup", said, StringComparison.Ordinal);
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_recovery_whose_repository_was_unmounted_meanwhile_says_so_and_resumes_once_it_is_mounted()
    {
        const string UnmountAtStart =
            """
            mkdir /srv/share
            mount --bind --make-private /mnt/backup /srv/share
            systemd-run sh -c 'while systemctl -q is-active patroni; do sleep 0.1; done
                until systemctl -q is-active patroni; do sleep 0.1; done
                umount -l /mnt/backup'
            """;
        await ConnectAsync(Fixture.TopologyWith("site: external", "site: external\n    mount: /mnt/backup"));
        await Lab.ExecCheckedAsync("pg-siteA", "sh", "-ec", UnmountAtStart);

        await WitnessedRecovery.RunAsync(Lab, async time =>
        {
            var stopped = await TryAsync($"Restore-PgPointInTime '{time:O}'");

            Assert.Contains("Mount it: mount /mnt/backup", stopped.Error, StringComparison.Ordinal);
            await Lab.ExecCheckedAsync("pg-siteA", "mount", "--bind", "/srv/share", "/mnt/backup");
            await TypeAsync("Get-DrRun | Where-Object Status -eq Failed | Resume-DrRun");
        });
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task A_mount_that_only_fstab_names_is_advised_and_no_stanza_is_created_below_it()
    {
        await ConnectAsync(Lab.TopologyFile);
        await OnServersAsync(
            """
            mkdir /srv/share
            mount --bind --make-private /mnt/backup /srv/share
            echo '/srv/share /mnt/backup none bind,noauto 0 0' >>/etc/fstab
            umount -l /mnt/backup
            install -d -o postgres /mnt/backup/pgbackrest
            """);

        foreach (var command in new[] { "Invoke-PgBackRestBackup Full", "Initialize-PgBackRestStanza" })
            Assert.Contains("Mount it: mount /mnt/backup", (await TryAsync(command)).Error, StringComparison.Ordinal);

        await AdviceAsync("mount /mnt/backup");
        await OnServersAsync("rmdir /mnt/backup/pgbackrest; mount /mnt/backup");
        await TypeAsync("Invoke-PgBackRestBackup Full");
    }

    private static string Next(string advice) => advice.Split(": ")[^1];

    private Task UntilAsync(string command, string expected) => Wait.UntilAsync(
        $"{command} to be {expected}",
        Patience,
        async stop => await TypeAsync(command) is var said && said == expected ? null : said,
        default);

    private string AtSiteA() => Fixture.TopologyWith("site: external", "site: A");
}
