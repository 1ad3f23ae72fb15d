namespace ZabbixDR.Lab.Tests;

/// <summary>The rarer ways of a point-in-time recovery, and what the well-known runbook does instead.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "25")]
[Trait("Category", "Extended")]
public sealed class PointInTimeExtendedTests(LabFixture fixture) : PointInTimeGround(fixture)
{
    public static TheoryData<string> SynchronousModes => JournalLines.IsExhaustive ? ["On", "Off"] : ["Off"];

    [Fact]
    public async Task The_end_of_a_backup_is_reached_from_that_set()
    {
        var set = (await new LabPgBackRest(Lab).LabelsAsync(Leader))[^1];
        await LoseAsync();

        var result = Assert.Single(Fixture.Session
            .Run("param($l) Get-PgBackRestBackup -Label $l | Restore-PgPointInTime -Immediate -Confirm:$false", set)
            .Require()
            .As<PgPointInTimeRestore>());

        // The table was made after the backup.
        Assert.Equal((set, "after reaching consistency"), (result.Set, result.Stop));
        await Lab.WaitHealthyAsync();
        Assert.Equal("", await Lab.QueryAsync(Leader, "zabbix", $"SELECT to_regclass('{Table}')"));
    }

    [Fact]
    public async Task The_position_at_which_a_backup_stopped_is_reached_from_it()
    {
        var set = (await new LabPgBackRest(Lab).SetsAsync(Leader))[^1]
            .GetProperty("lsn").GetProperty("stop").GetString()!;
        await LoseAsync();

        Fixture.Session.Run("param($l) Restore-PgPointInTime -TargetLsn $l -Confirm:$false", set).Require();

        await Lab.WaitHealthyAsync();
        Assert.Equal("", await Lab.QueryAsync(Leader, "zabbix", $"SELECT to_regclass('{Table}')"));
        await LeftNothingAsync();
    }

    // Each round from a set of another type, which it takes itself; each third across a switchover behind it. The
    // recovery of a round is the ground of the next.
    [Fact]
    public async Task Random_moments_from_sets_of_every_type_across_switchovers_are_met_to_the_row()
    {
        var random = new Random(20261130);
        for (var round = 0; round < (JournalLines.IsExhaustive ? 10 : 3); round++)
        {
            var type = new[] { "Full", "Diff", "Incr" }[round % 3];
            Fixture.Session.Run($"Invoke-PgBackRestBackup {type} -Confirm:$false").Require();
            await Task.Delay(TimeSpan.FromSeconds(1));
            await GoOnAsync(isEmptied: true);
            var writer = WriteAsync();
            await RowsAsync(100);
            if (round % 3 == 1)
            {
                // It ends the writer's session; another goes on where that stopped.
                Fixture.Session.Run("Invoke-PatroniSwitchover -Confirm:$false").Require();
                await writer;
                await GoOnAsync(isEmptied: false);
                writer = WriteAsync();
            }

            await RowsAsync(400);
            await Lab.QueryAsync(
                Leader,
                "zabbix",
                $"DROP TABLE IF EXISTS {Table}_kept; CREATE TABLE {Table}_kept AS SELECT * FROM {Table}");
            var times = (await Lab.QueryAsync(
                Leader,
                "zabbix",
                "SELECT to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"') "
                    + $"FROM {Table}_kept ORDER BY at")).Split('\n');
            await Lab.QueryAsync(Leader, "zabbix", $"DROP TABLE {Table}");
            await writer;

            // A row tells its time before its commit, and after that of the row before: as a target it is the
            // first that is not there.
            var first = random.Next(1, times.Length);
            var result = Assert.Single(
                Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", times[first])
                    .Require().As<PgPointInTimeRestore>());

            await Lab.WaitHealthyAsync();
            await GoOnAsync(isEmptied: false);
            Assert.Equal(
                $"{first}|{times[first - 1]}",
                await Lab.QueryAsync(
                    Leader,
                    "zabbix",
                    "SELECT count(*), "
                        + $"to_char(max(at) AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"') FROM {Table}"));
            Assert.StartsWith("before commit of transaction ", result.Stop, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_plan_that_no_longer_fits_is_refused()
    {
        var target = await LoseAsync();
        var plan = Path.Combine(StateFolder, "pitr.yaml");
        Fixture.Session.Run(
            "param($t, $f) New-DrPlan { Test-PgRecoveryTarget $t | Restore-PgPointInTime } -OutFile $f",
            await ArchivedAsync(target),
            plan).Require();
        Fixture.Session
            .Run("Set-PatroniConfiguration -Parameter @{ log_min_duration_statement = '1s' } -Confirm:$false")
            .Require();
        var drifted = Fixture.Session.Run("param($f) Invoke-DrPlan $f -Confirm:$false", plan).SingleError;
        Fixture.Session.Run(
            "Set-PatroniConfiguration -Parameter @{ log_min_duration_statement = $null } -Confirm:$false; "
                + "Invoke-PatroniSwitchover -Confirm:$false").Require();
        await Lab.WaitHealthyAsync();
        var moved = Fixture.Session.Run("param($f) Invoke-DrPlan $f -Confirm:$false", plan).SingleError;

        Assert.Equal(
            ("PlanDrifted", "RecoveryTargetUnreachable"),
            (drifted.FullyQualifiedErrorId.Split(',')[0], moved.FullyQualifiedErrorId.Split(',')[0]));
        Assert.Contains("Patroni's configuration: planned", drifted.Exception.Message, StringComparison.Ordinal);
        Assert.Contains("a failover has left timeline", moved.Exception.Message, StringComparison.Ordinal);
    }

    // Without synchronous replication nothing but the fence holds it back. Whoever starts it in the very moment of its
    // stop stops the run, which is told and gone on with.
    [Theory]
    [MemberData(nameof(SynchronousModes))]
    public async Task An_old_standby_that_is_started_again_and_again_never_takes_the_lead(string synchronous)
    {
        Fixture.Session.Run("param($m) Set-PatroniConfiguration -SynchronousMode $m -Confirm:$false", synchronous)
            .Require();
        using var over = new CancellationTokenSource();
        try
        {
            var target = await LoseAsync();
            var starting = StartAgainAndAgainAsync(over.Token);

            var run = Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", target);
            if (run.Errors.Count > 0)
            {
                Assert.Equal("StepFailed", run.SingleError.FullyQualifiedErrorId.Split(',')[0]);
                Fixture.Session
                    .Run("Get-DrRun | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false")
                    .Require();
            }

            await over.CancelAsync();
            var (refused, led) = await starting;
            Fixture.Session.Run("Set-PatroniConfiguration -SynchronousMode On -Confirm:$false").Require();
            await Lab.WaitHealthyAsync();
            Assert.True(refused > 10, $"it was started only {refused} times where it was fenced");
            Assert.Equal((0, Leader), (led, await Lab.LeaderAsync()));
            await IsBackAsync();
            await LeftNothingAsync();
        }
        finally
        {
            await over.CancelAsync();
            Fixture.Session.Run("Set-PatroniConfiguration -SynchronousMode On -Confirm:$false").Require();
        }
    }

    [Fact]
    public async Task A_wrong_passphrase_of_the_repository_is_reported_and_nothing_is_stopped()
    {
        var target = await LoseAsync();
        await ArchivedAsync(target);
        var started = await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()");
        await using (await new LabPgBackRest(Lab).AmendAsync(
            Leader, "s/^repo1-cipher-pass=.*/repo1-cipher-pass=wrong/"))
        {
            var error = Fixture.Session.Run(
                "param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", target).SingleError;

            Assert.Contains(
                "The passphrase in the node's pgBackRest configuration (repoN-cipher-pass)",
                error.Exception.Message,
                StringComparison.Ordinal);
        }

        Assert.Equal(started, await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()"));
        await LeftNothingAsync();
    }

    // PostgreSQL deletes the files before the commit, also when it replays the WAL.
    [Fact]
    public async Task A_dropped_database_comes_back()
    {
        await Lab.QueryAsync(
            Leader, "zabbix", $"INSERT INTO {Table} SELECT n, clock_timestamp() FROM generate_series(1, 1000) n");

        // It waits for a checkpoint. Others fill several segments meanwhile.
        var writing = Lab.ExecAsync(
            Leader, "runuser", "-u", "postgres", "--", "sh", "-c",
            "for i in $(seq 40); do echo \"SELECT pg_logical_emit_message(false, 'x', 'y'); SELECT pg_switch_wal();\"; "
                + "echo \"SELECT pg_sleep(0.05);\"; done | psql -XAtq");
        await Task.Delay(TimeSpan.FromSeconds(1));
        await Lab.QueryAsync(Leader, "postgres", "DROP DATABASE zabbix WITH (FORCE)");
        await writing;
        await new LabPgBackRest(Lab).ArchiveWalAsync(Leader);

        const string Recover = "Find-PgRecoveryTarget ([DateTimeOffset]::UtcNow.AddMinutes(-5)) | "
            + "Where-Object DroppedDatabases | Restore-PgPointInTime -Exclusive -Confirm:$false";
        var refused = Fixture.Session.Run($"{Recover} -KeepHistory").SingleError;
        Assert.StartsWith("HistoryTablesMissing,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        Fixture.Session.Run(Recover).Require();

        await Lab.WaitHealthyAsync();
        await IsBackAsync();
        await LeftNothingAsync();
    }

    [Fact]
    public async Task What_a_recovery_has_undone_is_inspected_and_comes_back()
    {
        var timeline = await TimelineAsync();
        var early = await ClockAsync();
        await Lab.QueryAsync(
            Leader, "zabbix", $"INSERT INTO {Table} SELECT n, clock_timestamp() FROM generate_series(1, 1000) n");
        Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", early).Require();
        await Lab.WaitHealthyAsync();
        Assert.Equal("0", await Lab.QueryAsync(Leader, "zabbix", $"SELECT count(*) FROM {Table}"));

        // The primary has written further than that timeline.
        await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_switch_wal() FROM generate_series(1, 3)");
        var said = await AnswerAsync($"Restore-PgPointInTime -Latest -TargetTimeline {timeline}", "Y", "Y");

        Assert.Contains("put this data in place?", said, StringComparison.Ordinal);
        await Lab.WaitHealthyAsync();
        await IsBackAsync();
        await LeftNothingAsync();
    }

    // On a small file system of its own, since a lab's host has the machine's.
    [Fact]
    public async Task A_copy_that_takes_the_space_of_the_service_is_removed_and_the_service_continues()
    {
        var folder = Path.GetDirectoryName(Lab.HostPaths.PostgresData);
        try
        {
            await Lab.ExecCheckedAsync(
                Standby, "sh", "-ec",
                $"systemctl stop patroni; cp -a {folder} /root/17; mount -t tmpfs -o size=1g none {folder}; "
                    + $"cp -a /root/17/. {folder}; systemctl start patroni");
            await Lab.WaitHealthyAsync();
            var target = await LoseAsync();
            var recovery = $"Restore-PgPointInTime -TargetTime '{target:O}' -Node {Standby} -Confirm:$false";
            await KilledOperator.RunUntilAsync(Lab, StateFolder, recovery, $"restore-{Standby}");
            await Lab.ExecAsync(
                Standby, "sh", "-c",
                $"dd if=/dev/zero of={folder}/filler bs=1M 2>/dev/null; truncate -s -40M {folder}/filler");

            var full = Fixture.Session.Run(
                "Get-DrRun | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false").SingleError;

            Assert.Equal(("CopyTooLarge", Standby), (full.FullyQualifiedErrorId.Split(',')[0], full.TargetObject));
            Assert.Contains("its files removed", full.Exception.Message, StringComparison.Ordinal);
            await Lab.ExecCheckedAsync(Standby, "sh", "-c", $"! ls -d {folder}/*.new-*");
            await Lab.QueryAsync(Leader, "zabbix", "CREATE TABLE goes_on ()");

            // The run has undone itself.
            var runs = Fixture.Session.Run("Get-DrRun").Require().As<DrRun>();
            Assert.Contains(runs, one => one.Status == DrRunStatus.Undone);
            await LeftNothingAsync();
            await Lab.ExecCheckedAsync(Standby, "rm", $"{folder}/filler");
            Fixture.Session.Run(recovery).Require();
            await Lab.WaitHealthyAsync();
            await IsBackAsync();
            await LeftNothingAsync();
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    [Fact]
    public async Task A_table_of_several_segment_files_is_back_to_the_row_with_50_ms_between_the_sites()
    {
        var rows = JournalLines.IsExhaustive ? 700_000 : 140_000;
        try
        {
            // A row has a page to itself, so the table outgrows a segment file with little WAL.
            await Lab.ExecCheckedAsync(
                Leader,
                [
                    "runuser", "-u", "postgres", "--", "psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", "zabbix", "-c",
                    $"CREATE TABLE {Table}_big WITH (fillfactor = 10) AS SELECT n, repeat(md5(n::text), 14) AS filler "
                        + $"FROM generate_series(1, {rows}) n",
                ],
                TimeSpan.FromMinutes(20));
            Fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false").Require();
            await Lab.DelayAsync(TimeSpan.FromMilliseconds(50));
            await Task.Delay(TimeSpan.FromSeconds(1));

            // Each commit waits for the other site, and that one for what it has not got yet.
            var writer = WriteAsync(TimeSpan.FromMinutes(10));
            var (target, inserted) = await TargetAmongCommitsAsync();
            await Lab.QueryAsync(Leader, "zabbix", $"DROP TABLE {Table}; DROP TABLE {Table}_big");
            await writer;

            Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", target).Require();

            await Lab.WaitHealthyAsync();
            Assert.InRange(
                int.Parse(
                    await Lab.QueryAsync(Leader, "zabbix", $"SELECT count(*) FROM {Table}"),
                    System.Globalization.CultureInfo.InvariantCulture),
                inserted - 1,
                inserted);
            Assert.Equal($"{rows}", await Lab.QueryAsync(Leader, "zabbix", $"SELECT count(*) FROM {Table}_big"));
            Assert.True(
                long.Parse(
                    await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_database_size('zabbix')"),
                    System.Globalization.CultureInfo.InvariantCulture) > rows * 8192L);
            await LeftNothingAsync();
        }
        finally
        {
            await Lab.DelayAsync(TimeSpan.Zero);
            await Lab.ResetAsync();
        }
    }

    // Stop, wipe the DCS, restore to a time, start Patroni: kept to notice the day on which Patroni lets it work.
    [Fact]
    public async Task The_usual_manual_recipe_replays_what_was_to_be_undone()
    {
        var target = await LoseAsync();
        await ArchivedAsync(target);
        foreach (var server in new[] { Standby, Leader })
        {
            await Lab.ExecCheckedAsync(server, "systemctl", "stop", "patroni");
        }

        await Lab.ExecCheckedAsync("etcd-1", "etcdctl", "del", "--prefix", "/service/zabbix-cluster");
        await new LabPgBackRest(Lab).RunAsync(
            Leader, "--stanza=zabbix-cluster", "--type=time",
            $"--target={target.UtcDateTime:yyyy-MM-dd HH:mm:ss.ffffff}+00", "--target-action=promote", "--delta",
            "restore");
        await Lab.ExecCheckedAsync(Leader, "systemctl", "start", "patroni");
        try
        {
            for (var until = DateTimeOffset.UtcNow.AddMinutes(2);
                await Lab.Health.LeaderAsync(CancellationToken.None) is null && DateTimeOffset.UtcNow < until;)
            {
                await Task.Delay(500);
            }

            Assert.Equal("", await Lab.QueryAsync(Leader, "zabbix", $"SELECT to_regclass('{Table}')"));
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    // How often the fence refused it, and how often it took writes.
    private async Task<(int Refused, int Led)> StartAgainAndAgainAsync(CancellationToken over)
    {
        var (refused, led) = (0, 0);
        while (!over.IsCancellationRequested)
        {
            var started = await Lab.ExecAsync(Standby, "systemctl", "start", "patroni");
            refused += started.ExitCode == 0 ? 0 : 1;
            var asked = await Lab.TryQueryAsync(Standby, "postgres", "SELECT pg_is_in_recovery()", default);
            led += asked.Output.Trim() == "f" ? 1 : 0;
            await Task.Delay(200, CancellationToken.None);
        }

        return (refused, led);
    }

    // The target, once a later commit is in the archive.
    private async Task<DateTimeOffset> ArchivedAsync(DateTimeOffset target)
    {
        var segment = await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_walfile_name(pg_switch_wal())");
        while (await Lab.QueryAsync(
            Leader, "zabbix", $"SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name = '{segment}.ready'") != "0")
        {
            await Task.Delay(200);
        }

        return target;
    }
}
