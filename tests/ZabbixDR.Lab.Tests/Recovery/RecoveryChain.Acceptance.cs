namespace ZabbixDR.Lab.Tests;

// Faults that only the acceptance test of recovered data notices. They are the same on both layouts.
public abstract partial class RecoveryChain
{
    private const string Latest = "Restore-PgPointInTime -Latest";
    private const string QuickDrill = "Invoke-PgRestoreDrill -Latest -Skip Amcheck, Checksums";
    private const string OldRows = "SELECT count(*) FROM trends WHERE itemid < 0";
    private const string FillTable =
        "TRUNCATE trends; INSERT INTO trends (itemid, clock) SELECT -n, 2e9 FROM generate_series(1, 20000) n";

    private string? _primary;

    /// <summary>The newest backup has empty pages in place of old rows. Every query on them succeeds.</summary>
    /// <param name="command">The recovery.</param>
    /// <param name="disaster">What happens after that backup.</param>
    /// <param name="afterFailure">What the operator does before asking for advice.</param>
    /// <param name="losesWal">Whether the disaster destroys the WAL that is not archived.</param>
    protected async Task RejectBackupWithoutRowsAsync(
        string command = Latest, Func<Task>? disaster = null, string afterFailure = "", bool losesWal = false)
    {
        await SqlAsync(FillTable);
        var intact = BackUp("Full");
        await EmptyPagesAsync("trends", first: 0, count: 100);
        BackUp("Diff");
        var archived = Rows.Count;
        await ArchiveAsync(await Lab.LeaderAsync());
        Assert.True(await Rows.GrowsAsync(s_patience));
        await (disaster?.Invoke() ?? Task.CompletedTask);

        Refuse(command, "StepFailed", ".trends lacks rows", $"-BackupSet '{intact}'");
        Run(afterFailure);
        Run(Advice($"-BackupSet '{intact}'"));

        await RequireServiceAsync(lostAfter: losesWal ? archived : null);
        Assert.Equal("20000", await SqlAsync(OldRows));
    }

    /// <summary>A drill finds lost rows in the newest backup. The scenario's advice then brings them back.</summary>
    protected async Task FollowAdviceAfterDrillAsync()
    {
        await SqlAsync(FillTable);
        BackUp("Full");
        await EmptyPagesAsync("trends", first: 0, count: 100);
        var set = BackUp("Diff");

        Refuse(QuickDrill, "RestoreDrillFailed", ".trends lacks rows");

        Assert.True(Run($"Get-PgBackRestBackup {set}").As<PgBackRestBackup>()[0].IsDamaged);
        var scenario = Run("Get-DrScenario").As<DrScenario>()[0];
        Assert.Contains("trends", scenario.Cause, StringComparison.Ordinal);
        var followed = new List<string>();
        for (; !scenario.IsHealthy; scenario = Run("Get-DrScenario").As<DrScenario>()[0])
        {
            followed.Add($"{scenario.Title}: {scenario.Next}");
            Assert.True(followed.Count < 8 && scenario.Next is not null, string.Join('\n', followed));
            Run(scenario.Next!);
            await Lab.WaitHealthyAsync();
        }

        // The server that had the empty pages still has the rows in its memory.
        foreach (var host in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            const string Header = "SELECT pg_read_binary_file(pg_relation_filepath('trends'), 14, 2) <> '\\x0000'";
            Assert.Equal("20000", await Lab.QueryAsync(host.Name, "zabbix", OldRows));
            Assert.Equal("t", await Lab.QueryAsync(host.Name, "zabbix", Header));
        }
    }

    /// <summary>No backup is intact. The drill, the recovery to a time and the result all say so.</summary>
    protected async Task AcceptDamageOfAllBackupsAsync()
    {
        await SqlAsync(FillTable);
        await EmptyPagesAsync("trends", first: 20, count: 1);
        var set = BackUp("Full");
        KeepOnly(set);
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);

        Refuse(QuickDrill, "RestoreDrillFailed", ".trends lacks rows");
        Refuse($"Restore-PgPointInTime '{target:O}'", "RecoveryTargetUnreachable", set, "-BackupSet");
        Refuse($"Restore-PgPointInTime '{target:O}' -BackupSet {set}", "StepFailed", ".trends", "-AcceptDamage");
        Assert.StartsWith("Undo-DrRun", Advice(""), StringComparison.Ordinal);
        var run = Run($"Resume-DrRun {FailedRun()} -AcceptDamage").As<PgPointInTimeRestore>()[0];

        await RequireServiceAsync(lostAfter: kept);
        Assert.Contains("damaged", run.Impact, StringComparison.Ordinal);
        Assert.Contains(run.ToDo, task => task.Contains(".trends", StringComparison.Ordinal));
        Assert.Contains(run.Findings, finding => finding.Id == "damage.accepted");
        await SqlAsync("TRUNCATE trends");
    }

    /// <summary>The error has the command that repairs an index and the planner's statistics.</summary>
    protected async Task RepairIndexAndStatisticsAsync()
    {
        await SqlAsync("ANALYZE");
        await EmptyPagesAsync("item_tag_1", first: 1, count: 1);
        await EmptyPagesAsync("pg_toast.pg_toast_2619", first: 0, count: 100);
        BackUp("Full");

        var error = Refuse(Latest, "StepFailed", "REINDEX INDEX", ".item_tag_1", "TRUNCATE pg_statistic");
        await ShellOnPrimaryAsync(error.Split('\n').Single(line => line.Contains("sudo -u")), _primary);
        var run = Run(Advice("Resume-DrRun")).As<DrRun>()[0];

        await RequireServiceAsync();
        Assert.Contains("nothing lost", run.Impact, StringComparison.Ordinal);
    }

    /// <summary>A segment is damaged before it is archived, so that its name has the right checksum.</summary>
    protected async Task StopBeforeLastCommitAsync()
    {
        // The search for the last commit gets the names of up to 64 segments.
        await SqlAsync("SELECT pg_logical_emit_message(true, 'test', ''), pg_switch_wal() FROM generate_series(1, 64)");
        BackUp("Full");
        var kept = Rows.Count;
        await DamageNextSegmentAsync();
        Assert.True(await Rows.GrowsAsync(s_patience));
        await ArchiveAsync(await Lab.LeaderAsync());

        // A standby that restarts from an earlier checkpoint would read the damaged segment, and never get past it.
        await SqlAsync("CHECKPOINT");
        Assert.True(await Rows.GrowsAsync(s_patience));
        await Task.WhenAll(
            Lab.Plan.WithRole(LabPlan.PostgresRole).Select(host => Lab.QueryAsync(host.Name, "zabbix", "CHECKPOINT")));

        Refuse(QuickDrill, "RestoreDrillFailed", "lacks the commits");
        Refuse(Latest, "StepFailed", "lacks the commits", "-AcceptLoss");
        Run(Advice("Undo-DrRun"));
        await RequireServiceAsync();

        Refuse(Latest, "StepFailed", "lacks the commits");
        var run = Run($"Resume-DrRun {FailedRun()} -AcceptLoss").As<DrRun>()[0];

        await RequireServiceAsync(lostAfter: kept);
        Assert.True(run.Lost > TimeSpan.Zero, run.Impact);
    }

    /// <summary>Tables of a role that may not log in are checked too, and the role stays as it is.</summary>
    protected async Task CheckTablesOfGroupRoleAsync()
    {
        await SqlAsync(
            """CREATE ROLE "an owner"; REASSIGN OWNED BY zabbix TO "an owner"; GRANT "an owner" TO zabbix""");

        var drill = Run($"Invoke-PgBackRestBackup Full | {QuickDrill}").As<PgRestoreDrill>()[0];
        var run = Run(Latest).As<PgPointInTimeRestore>()[0];

        Assert.Equal(await SqlAsync("SELECT count(*) FROM hosts"), drill.Content["hosts"]);
        Assert.Equal(drill.Content["hosts"], run.Checks["hosts"]);
        Assert.Equal("", await SqlAsync("SELECT rolname FROM pg_roles WHERE rolcanlogin AND rolname ~ 'owner|check'"));
    }

    /// <summary>All of it runs while psql warns at each login, and pgBackRest at each start.</summary>
    protected async Task AcceptUnloggedTableAsync()
    {
        await SqlAsync("UPDATE pg_database SET datcollversion = '2.28' WHERE datname IN ('postgres', 'zabbix')");
        await ShellOnPrimaryAsync(
            @"find /etc/pgbackrest* -name pgbackrest.conf | xargs sed -i '/^\[global]/a later=y'");
        await SqlAsync("ALTER TABLE history_uint SET UNLOGGED");
        BackUp("Full");
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);

        var check = Run("Test-DrReadiness zabbix.history").As<DrCheck>().Single(one => one.Status == CheckStatus.Fail);
        Refuse(QuickDrill, "RestoreDrillFailed", "history_uint SET LOGGED");
        Refuse($"Restore-PgPointInTime '{target:O}'", "StepFailed", "unlogged", ".history_uint", "-AcceptDamage");
        var run = Run($"Resume-DrRun {FailedRun()} -AcceptDamage").As<PgPointInTimeRestore>()[0];

        await RequireServiceAsync(lostAfter: kept);
        Assert.Contains(run.ToDo, task => task.Contains("history_uint SET LOGGED", StringComparison.Ordinal));
        await SqlAsync(check.Remediation![check.Remediation!.IndexOf("ALTER", StringComparison.Ordinal)..]);
        Run($"Invoke-PgBackRestBackup Full | {QuickDrill}");
        Assert.Equal("", Findings("zabbix.history, recovery.drill, recovery.point-in-time"));
    }

    protected string BackUp(string type) => Run($"Invoke-PgBackRestBackup {type}").As<PgBackRestBackup>()[0].Label;

    protected void KeepOnly(string set) => Run(
        $"Get-PgBackRestBackup -Type Full | Where-Object Label -ne {set} | Remove-PgBackRestBackup");

    /// <summary>The scenario's next command, which must have a text.</summary>
    protected string Advice(string text)
    {
        var next = Run("Get-DrScenario").As<DrScenario>()[0].Next;
        Assert.Contains(text, next, StringComparison.Ordinal);
        return next!;
    }

    /// <summary>Overwrites pages with zeros. The running server keeps those that it has in memory.</summary>
    protected async Task EmptyPagesAsync(string relation, int first, int count)
    {
        // A later vacuum would put whole pages into the WAL, and so heal them.
        await SqlAsync("VACUUM FREEZE trends, item_tag, pg_statistic");
        await SqlAsync("CHECKPOINT");
        var file = $"{Lab.HostPaths.PostgresData}/{await SqlAsync($"SELECT pg_relation_filepath('{relation}')")}";

        // A differential backup finds a changed file by its time, in whole seconds.
        await ShellOnPrimaryAsync(
            $"sleep 1; dd if=/dev/zero of={file} bs=8192 seek={first} count={count} conv=notrunc");
    }

    /// <summary>Changes bytes of a new segment after the standbys have it, and before it is archived.</summary>
    protected async Task DamageNextSegmentAsync(bool withZeros = false)
    {
        const string Filler = "pg_logical_emit_message(true, 'test', repeat('x', 40000))";
        await SqlAsync("SELECT pg_switch_wal()");
        var place = await SqlAsync(
            $"SELECT file_name || ' seek=' || file_offset - 30000 FROM pg_walfile_name_offset({Filler})");
        await SqlAsync($"SELECT {Filler}");
        var bytes = withZeros ? "head -c 20000 /dev/zero" : "echo damage";
        await ShellOnPrimaryAsync(
            $"sleep 1; {bytes} | dd bs=1 conv=notrunc of={Lab.HostPaths.PostgresData}/pg_wal/{place}");
    }

    /// <summary>The message of a command's error; null if it succeeds.</summary>
    protected string? Try(string command)
    {
        var run = _session.Run($"$ConfirmPreference = 'None'; {command}");
        return run is { Errors: [], Terminated: null } ? null : run.SingleError.Exception.Message;
    }

    protected string FailedRun() => Run("Get-DrRun | Where-Object Status -eq Failed").As<DrRun>()[0].Id;

    private async Task<string> SqlAsync(string query) =>
        await Lab.QueryAsync(_primary = await Lab.LeaderAsync(), "zabbix", query);

    private async Task ShellOnPrimaryAsync(string line, string? host = null) =>
        await Lab.ExecCheckedAsync(host ?? await Lab.LeaderAsync(), "sh", "-ec", $"cd /; {line}");
}
