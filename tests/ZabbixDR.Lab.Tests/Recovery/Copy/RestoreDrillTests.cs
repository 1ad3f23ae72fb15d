using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Restore drills, held against psql, pg_dump, pgbackrest and the hosts' own file systems; what a drill must
/// find is broken first.
/// </summary>
[Collection(LabTestGroup.Name)]
public sealed class RestoreDrillTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Small = "/var/tmp/drill-small";
    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private string _leader = "";
    private string _standby = "";

    private TwoSiteLab Lab => fixture.Lab;

    private bool HasChecksums => !Lab.Plan.Generation.IsReference;

    private string Beside => Path.GetDirectoryName(Lab.HostPaths.PostgresData)!;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
        _standby = Lab.Hosts.Single(host => host.Has("postgres") && host.Name != _leader).Name;
    }

    public async ValueTask DisposeAsync()
    {
        await Lab.QueryAsync(
            _leader,
            "zabbix",
            "DROP TABLE IF EXISTS drill, drill_damaged; DROP OPERATOR CLASS IF EXISTS drill_order USING btree; "
                + "DROP FUNCTION IF EXISTS drill_compare");

        // What an instance that was kept has said.
        await Lab.ExecCheckedAsync(_standby, "sh", "-c", "rm -rf /var/lib/zabbixdr/units/*-drill");

        // The record of a failed drill would be a warning in the tests that follow.
        foreach (var server in new[] { _leader, _standby })
        {
            await Lab.ExecCheckedAsync(server, "sh", "-c", "rm -f /var/lib/zabbixdr/failed-drill-*.json");
        }
    }

    // The WAL has its absolute path, and PostgreSQL replays into it.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_tablespace_that_is_younger_than_the_backup_is_not_written_to()
    {
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        var space = $"{Beside}/space";
        foreach (var server in new[] { _leader, _standby })
        {
            await Lab.ExecCheckedAsync(server, "install", "-d", "-o", "postgres", "-m", "700", space);
        }

        await Lab.QueryAsync(_leader, "zabbix", $"CREATE TABLESPACE space LOCATION '{space}'");

        // The standby itself must not write there either: no vacuum, and nothing left to replay.
        await Lab.QueryAsync(
            _leader,
            "zabbix",
            "CREATE TABLE drill WITH (autovacuum_enabled = off) TABLESPACE space AS SELECT generate_series(1, 10000)");
        await _pgBackRest.ArchiveWalAsync(_leader);
        await Lab.QueryAsync(_leader, "zabbix", "DELETE FROM drill; CHECKPOINT");
        var end = await Lab.QueryAsync(_leader, "zabbix", "SELECT pg_current_wal_lsn()");
        var isReplayed = $"SELECT pg_last_wal_replay_lsn() >= '{end}'";
        await Wait.UntilAsync(
            "the standby to replay the checkpoint",
            TimeSpan.FromMinutes(1),
            async stop => await Lab.QueryAsync(_standby, "zabbix", isReplayed, stop) == "t" ? null : "it is behind",
            CancellationToken.None);
        await Lab.QueryAsync(_standby, "zabbix", "CHECKPOINT");
        try
        {
            var before = await SumAsync();
            var refused = fixture.Session.Run(
                "Invoke-PgRestoreDrill -Latest -Skip Amcheck, Checksums -Confirm:$false").Errors.Single();

            Assert.Equal(before, await SumAsync());
            Assert.Contains(space, refused.Exception.Message, StringComparison.Ordinal);
        }
        finally
        {
            // Any later drill across this part of the archive would fail too.
            await Lab.ResetAsync();
        }

        async Task<string> SumAsync() => (await Lab.ExecCheckedAsync(
            _standby, "sh", "-c", $"find {space} -type f -exec sha1sum {{}} + | sort")).Output;
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_library_that_was_uninstalled_since_the_backup_is_not_loaded()
    {
        await Lab.QueryAsync(_leader, "postgres", "ALTER SYSTEM SET shared_preload_libraries = 'gone'");
        try
        {
            fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        }
        finally
        {
            await Lab.QueryAsync(_leader, "postgres", "ALTER SYSTEM RESET shared_preload_libraries");
        }

        fixture.Session.Run(
            "Get-PgBackRestBackup -Latest | Invoke-PgRestoreDrill -Immediate -Skip Amcheck, Checksums -Confirm:$false")
            .Require();
    }

    [Fact]
    public async Task A_kept_instance_has_the_rows_of_the_moment_disturbs_nobody_and_goes_with_its_command()
    {
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        await Task.Delay(TimeSpan.FromSeconds(1));
        await Lab.QueryAsync(_leader, "zabbix", "CREATE TABLE drill AS SELECT generate_series(1, 1000) n");
        var target = await Lab.QueryAsync(
            _leader,
            "zabbix",
            "SELECT to_char(clock_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD\"T\"HH24:MI:SS.US\"Z\"')");
        await Lab.QueryAsync(_leader, "zabbix", "DELETE FROM drill WHERE n > 10");
        await _pgBackRest.ArchiveWalAsync(_leader);
        var (timeline, archive) = (await TimelineAsync(), await HistoriesAsync());

        var drill = Assert.Single(fixture.Session.Run(
            "param($t) Invoke-PgRestoreDrill -TargetTime $t -Skip Amcheck, Checksums -Keep -Confirm:$false", target)
            .Require().As<PgRestoreDrill>());

        Assert.True(drill.Passed);
        Assert.Equal(_standby, drill.Node);
        Assert.StartsWith("before commit of transaction ", drill.Stop, StringComparison.Ordinal);
        Assert.Equal(
            [CheckStatus.Pass, CheckStatus.Pass, CheckStatus.Pass, CheckStatus.Skipped, CheckStatus.Skipped],
            drill.Checks.Select(check => check.Status));
        Assert.Equal(await Lab.QueryAsync(_leader, "zabbix", "SELECT count(*) FROM hosts"), drill.Content["hosts"]);

        // The command that it shows, with the table's name put in.
        var dump = drill.DumpCommand!.Replace("TABLE >TABLE.dump", "public.drill", StringComparison.Ordinal);
        Assert.Equal(
            "1000",
            (await Lab.ExecCheckedAsync(
                _standby, "sh", "-ec",
                $"{dump} | pg_restore -f - | sed -n '/^COPY/,/^\\\\\\./p' | grep -c '^[0-9]'")).Output.Trim());

        // No network, a lower priority, no archiving, no other timeline; and the service is what it was.
        var server = (await Lab.ExecCheckedAsync(
            _standby, "head", "-n", "1", $"{drill.KeptDirectory}/data/postmaster.pid")).Output.Trim();
        Assert.Equal("5", (await Lab.ExecCheckedAsync(_standby, "ps", "-o", "ni=", "-p", server)).Output.Trim());
        Assert.Equal("", (await Lab.ExecAsync(_standby, "sh", "-c", $"ss -Hltnp | grep pid={server},")).Output);
        Assert.Equal("", (await Lab.ExecAsync(_standby, "sh", "-c", "ls /var/lib/zabbixdr/lock 2>/dev/null")).Output);
        Assert.Equal((timeline, archive), (await TimelineAsync(), await HistoriesAsync()));
        Assert.Null(await Lab.Health.MissingAsync(CancellationToken.None));

        // It has the libraries of the cluster, and none of their workers.
        var answers = await Lab.ExecCheckedAsync(
            _standby, "runuser", "-u", "postgres", "--", "psql", "-XAt", "-h", $"/var/lib/zabbixdr/server-{drill.Id}",
            "-c", "SHOW shared_preload_libraries",
            "-c", "SELECT backend_type FROM pg_stat_activity WHERE backend_type ~* 'worker|launcher'");
        Assert.Equal(await Lab.QueryAsync(_leader, "postgres", "SHOW shared_preload_libraries"), answers.Output.Trim());

        // What has no name in the catalogue any more has one in the instance's.
        await Lab.QueryAsync(_leader, "zabbix", "DROP TABLE drill");
        await _pgBackRest.ArchiveWalAsync(_leader);
        var dropped = Assert.Single(
            fixture.Session
                .Run("param($t, $d) Find-PgRecoveryTarget -After $t -NamesFrom $d -Table drill", target, drill)
                .Require()
                .As<PgWalTransaction>(),
            transaction => transaction.Changes.Any(change => change.Fate == PgRelationFate.Dropped));
        Assert.Contains("public.drill", dropped.Changes.Select(change => change.Relation));

        await Lab.ExecCheckedAsync(_standby, "sh", "-ec", drill.EndCommand!);
        Assert.Equal("", await LeftAsync(_standby));
        Assert.NotEqual(0, (await Lab.ExecAsync(_standby, "kill", "-0", server)).ExitCode);
        Assert.StartsWith(
            "PostgresNotRunning,",
            fixture.Session.Run(
                "param($t, $d) Find-PgRecoveryTarget -After $t -NamesFrom $d",
                target,
                drill).SingleError.FullyQualifiedErrorId,
            StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task One_that_chance_names_passes_every_check_and_clears_what_a_lost_drill_left()
    {
        await Lab.ExecCheckedAsync(
            _standby, "sh", "-ec",
            $"left='{Beside}/zabbixdr-drill-20200101T000000Z-dead' units=/var/lib/zabbixdr/units; "
                + "runuser -u postgres -- mkdir -p $left/data; mkdir -p /var/lib/zabbixdr/server-20200101T000000Z-dead "
                + "$units/zabbixdr-20200101T000000Z-dead-drill; "
                + "touch -d yesterday $left $left/data $units/zabbixdr-20200101T000000Z-dead-drill");
        var named = fixture.Session.Run("Test-DrReadiness recovery.leftovers").Require().As<DrCheck>();
        Assert.Contains(named, check => check.Finding.Contains("20200101T000000Z-dead", StringComparison.Ordinal));

        var drill = Assert.Single(
            fixture.Session.Run("Invoke-PgRestoreDrill -Confirm:$false").Require().As<PgRestoreDrill>());

        Assert.True(drill.Passed);
        Assert.All(
            drill.Checks.SkipLast(1),
            check => Assert.True(check.Status == CheckStatus.Pass, $"{check.Id}: {check.Finding}"));
        Assert.Equal(HasChecksums ? CheckStatus.Pass : CheckStatus.Skipped, drill.Checks[^1].Status);
        PgDrillSubject[] checksums = HasChecksums ? [PgDrillSubject.Checksums] : [];
        Assert.Equal(
            [
                PgDrillSubject.Restore,
                PgDrillSubject.Target,
                PgDrillSubject.Zabbix,
                PgDrillSubject.Amcheck,
                .. checksums,
            ],
            drill.Phases.Select(phase => phase.Subject));
        Assert.Contains(drill.Set, await _pgBackRest.LabelsAsync(_leader));
        Assert.Equal("", await LeftAsync(_standby));
        Assert.Equal(
            "",
            (await Lab.ExecAsync(_standby, "sh", "-c", "ls -d /var/lib/zabbixdr/units/*-dead-drill 2>/dev/null"))
                .Output);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task An_index_out_of_order_and_a_page_that_rotted_before_the_backup_are_found()
    {
        // Its order is turned round once the index is built: no byte of it is wrong, and no search
        // in it finds anything.
        const string compare = "CREATE OR REPLACE FUNCTION drill_compare(int, "
            + "int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT {0}btint4cmp($1, $2)'";
        await Lab.QueryAsync(_leader, "zabbix", string.Format(CultureInfo.InvariantCulture, compare, ""));
        await Lab.QueryAsync(
            _leader,
            "zabbix",
            "CREATE OPERATOR CLASS drill_order FOR TYPE int USING btree AS OPERATOR 1 <, OPERATOR 2 <=, OPERATOR 3 =, "
                + "OPERATOR 4 >=, OPERATOR 5 >, FUNCTION 1 drill_compare(int, int)");
        await Lab.QueryAsync(
            _leader,
            "zabbix",
            "CREATE TABLE drill AS SELECT generate_series(1, 1000) n; CREATE INDEX drill_turned ON drill "
                + "(n drill_order); CREATE TABLE drill_damaged WITH (autovacuum_enabled = off) AS "
                + "SELECT generate_series(1, 1000) n; CHECKPOINT");
        await Lab.QueryAsync(_leader, "zabbix", string.Format(CultureInfo.InvariantCulture, compare, "-"));
        var file = await Lab.QueryAsync(
            _leader,
            "zabbix",
            "SELECT current_setting('data_directory') || '/' || pg_relation_filepath('drill_damaged')");
        await Lab.ExecCheckedAsync(
            _leader, "sh", "-ec", $"printf rotten | dd of={file} bs=1 seek=4000 conv=notrunc status=none");

        // The module refuses to call such a set good; it is there all the same.
        await _pgBackRest.RunAsync(
            _leader, "--stanza=zabbix-cluster", "--type=incr", "--log-level-console=off", "--log-level-stderr=off",
            "backup");
        var set = (await _pgBackRest.LabelsAsync(_leader))[^1];

        var run = fixture.Session.Run(
            "param($l) Get-PgBackRestBackup -Label $l | Invoke-PgRestoreDrill -Immediate -Confirm:$false", set);

        var drill = Assert.Single(run.As<PgRestoreDrill>());
        Assert.False(drill.Passed);
        var (pages, finding) = HasChecksums
            ? (CheckStatus.Fail, "checksum verification failed")
            : (CheckStatus.Skipped, "the database has no page checksums");

        // Only a checksum makes the query of the table fail at that page.
        var tables = HasChecksums ? CheckStatus.Fail : CheckStatus.Pass;
        Assert.Equal(
            [CheckStatus.Pass, CheckStatus.Pass, tables, CheckStatus.Fail, pages],
            drill.Checks.Select(check => check.Status));
        Assert.Contains("drill_turned", drill.Checks[3].Finding, StringComparison.Ordinal);
        Assert.Contains(finding, drill.Checks[4].Finding, StringComparison.Ordinal);
        Assert.StartsWith("RestoreDrillFailed,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal("", await LeftAsync(_standby));
        await _pgBackRest.RunAsync(
            _leader, "--stanza=zabbix-cluster", $"--set={set}", "--log-level-console=off", "expire");
    }

    [Fact]
    public async Task Ctrl_C_ends_it_on_the_node_and_removes_what_it_made()
    {
        var begun = Lab.ExecCheckedAsync(
            _standby, "sh", "-c",
            $"for attempt in $(seq 3000); do ls {Beside}/zabbixdr-drill-*/data/base 2>/dev/null && exit 0; "
                + "sleep 0.01; done; exit 1");

        var (run, stopping) = fixture.Session.RunAndStop(begun, "Invoke-PgRestoreDrill -Confirm:$false");

        Assert.Empty(run.Output);
        Assert.True(stopping < TimeSpan.FromSeconds(15), $"Ctrl+C was answered after {stopping}");
        Assert.Equal("", await LeftAsync(_standby));
        Assert.Equal(
            "",
            (await Lab.ExecAsync(
                _standby, "sh", "-c", "ls -d /var/lib/zabbixdr/units/*-drill; pgrep -f '[z]abbixdr-drill-'")).Output);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Where_the_disk_space_is_too_small_it_is_refused_and_where_the_recovery_fills_it_it_ends()
    {
        // The set does not fit at first. Then another program fills the disk while this WAL is replayed.
        await Lab.QueryAsync(
            _leader, "zabbix", "CREATE TABLE drill AS SELECT n, repeat('x', 500) FROM generate_series(1, 300000) n");
        await _pgBackRest.ArchiveWalAsync(_leader);
        await Lab.ExecCheckedAsync(
            _standby, "sh", "-ec", $"mkdir {Small}; mount -t tmpfs -o size=64m drill {Small}; chmod 0755 {Small}");
        try
        {
            var refused = Drill().SingleError;
            const string Fill =
                $"until [ -e {Small}/*/data/postmaster.pid ]; do sleep 0.05; done; cat /dev/zero >{Small}/filler";
            await Lab.ExecCheckedAsync(_standby, "mount", "-o", "remount,size=640m", Small);
            await Lab.ExecCheckedAsync(_standby, "systemd-run", "--collect", "sh", "-c", Fill);
            var filled = Drill();
            await Lab.ExecCheckedAsync(_standby, "rm", $"{Small}/filler");

            Assert.StartsWith("DrillPlaceMissing,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Contains($"{_standby}: {Small} has ", refused.Exception.Message, StringComparison.Ordinal);
            var drill = Assert.Single(filled.As<PgRestoreDrill>());
            Assert.Equal([CheckStatus.Pass, CheckStatus.Error], drill.Checks.Take(2).Select(check => check.Status));
            Assert.Matches("left free|No space left on device", drill.Checks[1].Finding);
            Assert.StartsWith(
                "RestoreDrillFailed,", filled.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Equal("", (await Lab.ExecCheckedAsync(_standby, "ls", Small)).Output);
        }
        finally
        {
            await Lab.ExecCheckedAsync(_standby, "sh", "-c", $"umount -l {Small}; rmdir {Small}");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_node_for_drills_that_does_not_see_the_set_is_passed_over_and_one_that_is_none_is_refused()
    {
        var topology = fixture.TopologyWith("roles: [zabbix-server]", "roles: [zabbix-server, scratch]");
        var library = $"{Lab.HostPaths.PostgresPrograms}/../lib/plpgsql.so";
        await Lab.ExecCheckedAsync("zbx-siteA", "mv", library, "/var/tmp/plpgsql.so");

        var run = fixture.Session.Run(
            "param($t) Invoke-PgRestoreDrill -Immediate -Skip Amcheck, Checksums -Confirm:$false -Topology $t",
            topology);
        await Lab.ExecCheckedAsync("zbx-siteA", "mv", "/var/tmp/plpgsql.so", library);
        Assert.Contains(run.Require().Warnings, text => text.Contains("the library plpgsql", StringComparison.Ordinal));
        var none = fixture.Session.Run("Invoke-PgRestoreDrill -Node etcd-1 -Confirm:$false").SingleError;
        var early = fixture.Session.Run(
            "Invoke-PgRestoreDrill -TargetTime '2020-01-01 00:00+00' -Confirm:$false").SingleError;

        Assert.Equal(_standby, Assert.Single(run.As<PgRestoreDrill>()).Node);
        Assert.Equal(
            2,
            run.Warnings.Count(
                warning => warning.StartsWith("The drill does not run on zbx-site", StringComparison.Ordinal)));
        Assert.StartsWith("NotAPlace,", none.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.StartsWith("RecoveryTargetUnreachable,", early.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal("", await LeftAsync(_standby));
    }

    private ScriptRun Drill() => fixture.Session.Run(
        "param($n, $d) Invoke-PgRestoreDrill -Latest -Node $n -Directory $d -Skip Amcheck, Checksums -Confirm:$false",
        _standby,
        Small);

    private async Task<string> LeftAsync(string host) =>
        (await Lab.ExecAsync(
            host, "sh", "-c",
            $"ls -d {Beside}/zabbixdr-drill-* /var/lib/zabbixdr/server-* 2>/dev/null; "
                + "systemctl list-units --plain --no-legend 'zabbixdr-*'")).Output;

    private async Task<string> TimelineAsync() =>
        await Lab.QueryAsync(_leader, "zabbix", "SELECT substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)");

    private async Task<string> HistoriesAsync() =>
        (await _pgBackRest.RunAsync(
            _leader, "--stanza=zabbix-cluster", "--log-level-console=off", "--filter=history$", "repo-ls",
            $"archive/zabbix-cluster/{Lab.Plan.Generation.PostgresVersion}-1")).Output;
}
