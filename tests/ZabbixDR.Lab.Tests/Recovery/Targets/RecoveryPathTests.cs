namespace ZabbixDR.Lab.Tests;

/// <summary>Which path a recovery takes where the archive does not tell the truth.</summary>
[Collection(LabTestGroup.Name)]
public sealed class RecoveryPathTests(LabFixture fixture) : PointInTimeGround(fixture)
{
    private const string Copy = "/var/tmp/copy";
    private const string Archive = "/mnt/backup/pgbackrest/archive/zabbix-cluster";

    [Fact]
    public async Task The_timeline_that_a_restored_copy_archived_is_removed_and_its_WAL_is_kept()
    {
        const string Check = "Test-DrReadiness recovery.timeline";
        var foreign = FormattableString.Invariant($"{await TimelineAsync() + 1:X8}");
        var isRemoved = false;
        try
        {
            await RestoreCopyAsync();
            await ArchiveFromCopyAsync();
            await RemoveCopyAsync();
            Assert.Contains($"{foreign}.history", await FilesAsync(Archive), StringComparison.Ordinal);
            Assert.Equal(CheckStatus.Fail, One<DrCheck>(Check).Status);

            Assert.Equal(DrRunStatus.Succeeded, One<DrRun>("Remove-PgForeignTimeline -Confirm:$false").Status);

            Assert.DoesNotContain($"/{foreign}", await FilesAsync(Archive), StringComparison.Ordinal);
            Assert.Equal(CheckStatus.Pass, One<DrCheck>(Check).Status);
            var kept = await FilesAsync(One<PgKeptData>("Get-PgKeptData").Path);
            Assert.Contains($"{foreign}.history", kept, StringComparison.Ordinal);
            Assert.Matches($"/{foreign}[0-9A-F]{{16}}", kept);
            Fixture.Session.Run("Get-PgKeptData | Remove-PgKeptData -Confirm:$false").Require();
            isRemoved = true;
        }
        finally
        {
            // With that timeline in the archive, no server would start again.
            if (!isRemoved) await Lab.ResetAsync();
        }

        T One<T>(string command) => Assert.Single(Fixture.Session.Run(command).Require().As<T>());

        async Task<string> FilesAsync(string folder) =>
            (await Lab.ExecCheckedAsync(Leader, "find", folder, "-type", "f")).Output;
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_restored_copy_that_archives_is_not_followed_and_a_WAL_gap_stops_a_recovery_before_it_begins()
    {
        var timeline = await TimelineAsync();
        try
        {
            await RestoreCopyAsync();
            var target = await LoseAsync();
            await Lab.QueryAsync(Leader, "zabbix", "CREATE TABLE undone()");
            var undone = await ClockAsync();
            var hole = await SwitchAsync("CREATE TABLE later()");
            await SwitchAsync("DROP TABLE later");
            await WaitArchivedAsync(Leader, Lab.HostPaths.PostgresData);
            await ArchiveFromCopyAsync();

            var windows = Fixture.Session.Run("Get-PgRecoveryWindow").Require().As<PgRecoveryWindow>();
            Assert.Equal([timeline], windows.Where(window => window.IsCurrent).Select(window => window.Timeline));
            Assert.Contains(PgTimelineBranch.Stray, windows.Select(window => window.Branch));

            // A server that restarts now would look for the copy's timeline.
            var newer = Assert.Single(
                Fixture.Session.Run("Test-DrReadiness recovery.timeline").Require().As<DrCheck>());
            Assert.Equal(CheckStatus.Fail, newer.Status);
            Assert.Contains("Remove-PgForeignTimeline", newer.Remediation, StringComparison.Ordinal);

            await LatestIsRefusedWithoutAsync($"*/{hole}-*", $"the WAL segment {hole} is missing");

            Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", target).Require();
            await Lab.WaitHealthyAsync();
            await IsBackAsync();
            Assert.Equal("", await Lab.QueryAsync(Leader, "zabbix", "SELECT to_regclass('copied')"));

            Fixture.Session.Run(
                "Test-DrReadiness recovery.timeline | Where-Object Status -ne Pass | "
                    + "ForEach-Object { throw $_.Finding }").Require();
            var twice = Assert.Single(
                Fixture.Session.Run("param($t) Test-PgRecoveryTarget $t", undone).Require().As<PgRecoveryTarget>());
            Assert.False(twice.IsReachable);
            Assert.Contains("there are two states", twice.Reason, StringComparison.Ordinal);
            var now = await TimelineAsync();
            Assert.Equal(
                $"Specify the one that you mean: -TargetTimeline {timeline} or -TargetTimeline {now}.",
                twice.Remediation);

            // The newest set is of this timeline.
            var history = FormattableString.Invariant($"{await TimelineAsync():X8}.history");
            (await RunWithoutAsync(history, "Restore-PgPointInTime -Latest -WhatIf")).Require();
        }
        finally
        {
            await RemoveCopyAsync();
        }
    }

    private async Task LatestIsRefusedWithoutAsync(string file, string reason)
    {
        var started = await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()");

        var error = (await RunWithoutAsync(file, "Restore-PgPointInTime -Latest -Confirm:$false")).SingleError;

        Assert.StartsWith("RecoveryTargetUnreachable,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains(reason, error.Exception.Message, StringComparison.Ordinal);
        Assert.Equal(started, await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()"));
    }

    private async Task<ScriptRun> RunWithoutAsync(string file, string command)
    {
        var path = (await Lab.ExecCheckedAsync(
            Leader, "sh", "-c", $"ls {Archive}/*/{file}")).Output.Trim();
        await Lab.ExecCheckedAsync(Leader, "mv", path, "/mnt/backup/away");
        try
        {
            return Fixture.Session.Run(command);
        }
        finally
        {
            await Lab.ExecCheckedAsync(Leader, "mv", "/mnt/backup/away", path);
        }
    }

    private Task<string> SwitchAsync(string statement) =>
        Lab.QueryAsync(Leader, "zabbix", $"{statement}; SELECT pg_walfile_name(pg_switch_wal())");

    private Task<CommandOutcome> WaitArchivedAsync(string host, string data) =>
        Lab.ExecCheckedAsync(
            host, "sh", "-c",
            $"for attempt in $(seq 100); do ls {data}/pg_wal/archive_status/*.ready >/dev/null 2>&1 || exit 0; "
                + "sleep 0.2; done; exit 1");

    private async Task ArchiveFromCopyAsync()
    {
        await Lab.ExecCheckedAsync(
            Standby, "runuser", "-u", "postgres", "--", "psql", "-h", "/var/tmp", "-p", "5499", "-d", "zabbix",
            "-c", "CREATE TABLE copied()", "-c", "SELECT pg_switch_wal()");
        await WaitArchivedAsync(Standby, Copy);
    }

    private Task<CommandOutcome> RemoveCopyAsync() => Lab.ExecAsync(
        Standby, "sh", "-c",
        $"pid=$(head -n 1 {Copy}/postmaster.pid); kill -INT $pid; while kill -0 $pid; do sleep 0.2; done; "
            + $"rm -rf {Copy} {Copy}.lock {Copy}.log");

    // A test restore as it goes wrong: in the place and with the configuration of production, so that it archives what
    // it writes once it is promoted.
    private async Task RestoreCopyAsync()
    {
        var script =
            $"""
            data={Lab.HostPaths.PostgresData} copy=$0
            install -d -o postgres -g postgres -m 700 "$copy"
            mount --bind "$copy" "$data"
            cd /
            export PGBACKREST_ARCHIVE_ASYNC=n
            runuser -u postgres -- pgbackrest --stanza=zabbix-cluster --log-level-console=off --lock-path="$copy.lock" restore
            runuser -u postgres -- {Lab.HostPaths.PostgresPrograms}/pg_ctl -D "$data" -w -t 60 -l "$copy.log" -o "-c config_file={Lab.HostPaths.PostgresConfig}/postgresql.conf -c external_pid_file=$data/pid -c port=5499 -c listen_addresses= -c unix_socket_directories=/var/tmp -c synchronous_standby_names=" start
            until runuser -u postgres -- psql -h /var/tmp -p 5499 -Atc 'SELECT pg_is_in_recovery()' | grep -q f; do sleep 0.2; done
            """;
        await Lab.ExecCheckedAsync(
            Standby, ["unshare", "-m", "--propagation", "private", "sh", "-ec", script, Copy], TimeSpan.FromMinutes(2));
    }
}
