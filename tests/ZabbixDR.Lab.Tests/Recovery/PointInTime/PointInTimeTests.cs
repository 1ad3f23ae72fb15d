using System.Globalization;
using System.Management.Automation;

namespace ZabbixDR.Lab.Tests;

/// <summary>The cluster brought back to a point in time, with a writer that commits numbered rows all along.</summary>
[Collection(LabTestGroup.Name)]
public sealed class PointInTimeTests(LabFixture fixture, ITestOutputHelper output) : PointInTimeGround(fixture)
{
    private const string Resume =
        "Get-DrRun | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false";

    // 15 s on a quiet machine. Other labs and tests may run beside this one.
    private static readonly TimeSpan s_mostOutage = TimeSpan.FromSeconds(45);

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_dropped_table_is_back_to_the_row_and_the_service_runs_until_the_cutover()
    {
        var identifier = await Lab.QueryAsync(Leader, "zabbix", "SELECT system_identifier FROM pg_control_system()");
        var configuration = await ConfigurationAsync();
        var timeline = await TimelineAsync();
        await using var planted = await PlantedFunctions.OnAsync(Lab, "hosts");
        await Lab.QueryAsync(Leader, "zabbix", $"CREATE ROLE {Login} LOGIN PASSWORD 'of then'");
        await using var service = await ConfirmedRows.BeginAsync(Lab, TimeSpan.FromSeconds(0.2));
        var writer = WriteAsync();
        var (target, inserted) = await TargetAmongCommitsAsync();
        await Lab.QueryAsync(Leader, "zabbix", $"ALTER ROLE {Login} PASSWORD 'of now'; DROP TABLE {Table}");
        await writer;
        await planted.ForgetAsync();

        var run = Fixture.Session.Run("param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false", target)
            .Require();

        var result = Assert.Single(run.As<PgPointInTimeRestore>());
        await planted.WereNotRunAsync();
        await Lab.WaitHealthyAsync();
        await ServiceWasDownBrieflyAsync(service, result);
        FactsOfThePromptAreInTheResult(result, run.Warnings);
        await LastRowBeforeTheTargetIsTheLastOneAsync(result, target, inserted);
        await ClusterIsAsBeforeOnANewTimelineAsync(result, identifier, configuration, timeline);
        await NoSettingOfTheRecoveryStaysAsync(result);
        await NewTimelineIsBackedUpAndArchivedAsync(result);
        await ServicesLogInWithTodaysPasswordAsync();
        await OnlyTheOldDataIsKeptUntilItIsRemovedAsync(result);
    }

    [Fact]
    public async Task A_target_is_tested_with_the_parameters_that_restore_it()
    {
        var time = await LoseAsync();
        await new LabPgBackRest(Lab).ArchiveWalAsync(Leader);
        const string Script =
            """
            param($t)
            $t | Test-PgRecoveryTarget
            (Find-PgRecoveryTarget $t)[-1] | Test-PgRecoveryTarget -Exclusive
            Get-PgBackRestBackup -Latest | Test-PgRecoveryTarget -Immediate
            Get-PgBackRestBackup -Latest | Test-PgRecoveryTarget
            @(Get-PgRecoveryWindow | Where-Object IsCurrent)[0] | Test-PgRecoveryTarget
            Test-PgRecoveryTarget -Latest
            Test-PgRecoveryTarget -Time $t -BackupSet 20200101-000000F
            Restore-PgPointInTime -Time $t -WhatIf
            """;

        var targets = Fixture.Session.Run(Script, time).Require().As<PgRecoveryTarget>();

        Assert.Equal(
            ["Time True", "Xid True", "Immediate True", "Immediate True", "Lsn True", "Latest True", "Time False"],
            targets.Select(one => $"{one.Target.Kind} {one.IsReachable}"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_saved_plan_and_a_resumed_run_clean_up_after_a_no()
    {
        const string Undone = "The run was rolled back. The service runs as before.";
        var started = await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()");
        var invoke = $"New-DrPlan {{ Restore-PgPointInTime '{await LoseAsync():O}' }} | Invoke-DrPlan";

        Assert.Contains(Undone, await AnswerAsync(invoke, "Y", "N"), StringComparison.Ordinal);
        await LeftNothingAsync();

        // Without an answer, the run stops at the question.
        Assert.Contains("to roll back: Undo-DrRun", await AnswerAsync(invoke, "Y"), StringComparison.Ordinal);
        var resumed = await AnswerAsync("Get-DrRun | Where-Object CanUndo | Resume-DrRun", "Y", "N");
        Assert.Contains(Undone, resumed, StringComparison.Ordinal);
        await LeftNothingAsync();
        Assert.Equal(started, await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Declined_at_the_prompt_it_leaves_the_service_as_it_was()
    {
        var started = await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()");

        // The transaction also locks a table that is read for the question. The one after it archives the WAL.
        await Lab.QueryAsync(Leader, "zabbix", $"BEGIN; LOCK TABLE history_uint; DROP TABLE {Table}; COMMIT");
        await new LabPgBackRest(Lab).ArchiveWalAsync(Leader);

        var said = await AnswerAsync(
            "(Find-PgRecoveryTarget ([DateTimeOffset]::UtcNow.AddMinutes(-1)))[-2] | Restore-PgPointInTime -Exclusive",
            "Y",
            "N");

        Assert.Contains($"comes back: public.{Table}", said, StringComparison.Ordinal);
        Assert.Contains("still locks one of Zabbix's tables", said, StringComparison.Ordinal);
        Assert.Equal(started, await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()"));
        Assert.Empty(Fixture.Session.Run("Get-PgKeptData").Require().Output);
        await LeftNothingAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task It_recovers_further_without_a_second_restore()
    {
        await Lab.QueryAsync(Leader, "zabbix", $"INSERT INTO {Table} SELECT n, now() FROM generate_series(1, 10) n");
        var early = await ClockAsync();
        var later = await LoseAsync();

        var said = await AnswerAsync(
            $"Restore-PgPointInTime -TargetTime '{early:O}'", "Y", "T", $"{early:O}", "T", $"{later:O}", "Y");

        Assert.Contains("a recovery can only move forward", said, StringComparison.Ordinal);
        await Lab.WaitHealthyAsync();
        Assert.Equal("1010", await Lab.QueryAsync(Leader, "zabbix", $"SELECT count(*) FROM {Table}"));
        await LeftNothingAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_target_that_cannot_be_reached_is_refused_and_nothing_is_stopped()
    {
        var started = await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()");

        var early = Fixture.Session.Run(
            "Restore-PgPointInTime -TargetTime '2020-01-01 00:00:00+00' -Confirm:$false").SingleError;
        var late = Fixture.Session.Run(
            "param($t) Restore-PgPointInTime -TargetTime $t -Confirm:$false",
            DateTimeOffset.UtcNow.AddHours(1)).SingleError;
        var bare = Fixture.Session.Run(
            "Restore-PgPointInTime -TargetTime '2026-01-01 00:00:00' -Confirm:$false").SingleError;
        var beyond = Fixture.Session.Run("Restore-PgPointInTime -TargetLsn FFFF/0 -Confirm:$false").SingleError;

        Assert.Equal(
            ["RecoveryTargetUnreachable", "TargetInFuture", "TargetTimeWithoutOffset", "RecoveryTargetUnreachable"],
            new[] { early, late, bare, beyond }.Select(error => error.FullyQualifiedErrorId.Split(',')[0]));
        Assert.Contains("no backup set had stopped by 2020-01-01", early.Exception.Message, StringComparison.Ordinal);

        // That a transaction never was is known once the primary has archived all. The run has begun by then,
        // and gives the lock back.
        const string Typed = "Restore-PgPointInTime -TargetXid 4000000000 -Confirm:$false";
        Assert.StartsWith("ExclusiveMissing,", Fixture.Session.Run(Typed).SingleError.FullyQualifiedErrorId);
        var mistyped = Fixture.Session.Run($"{Typed} -Exclusive:$false").SingleError;
        Assert.Equal("NothingBegun", mistyped.FullyQualifiedErrorId.Split(',')[0]);
        Assert.Contains(
            "Nothing that is in use was changed.",
            mistyped.Exception.Message,
            StringComparison.Ordinal);
        Assert.Equal(
            DrRunStatus.Abandoned, Assert.Single(Fixture.Session.Run("Get-DrRun").Require().As<DrRun>()).Status);
        Assert.Equal(started, await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_postmaster_start_time()"));
        await LeftNothingAsync();
    }

    [Fact]
    public async Task An_interrupted_recovery_to_the_latest_state_is_resumed_by_another_operator()
    {
        await Lab.QueryAsync(
            Leader, "zabbix", $"INSERT INTO {Table} SELECT n, clock_timestamp() FROM generate_series(1, 1000) n");
        await KilledOperator.RunUntilAsync(
            Lab, StateFolder, "Restore-PgPointInTime -Latest -Confirm:$false", $"recover-{Leader}");
        AnotherOperator();
        var held = Assert.Single(Fixture.Session.Run("Test-DrReadiness lock.free").Require().As<DrCheck>());
        Assert.Equal(CheckStatus.Fail, held.Status);
        Assert.Contains("Resume-DrRun", held.Remediation, StringComparison.Ordinal);
        Assert.StartsWith(
            "LockHeld,",
            Fixture.Session.Run("Restore-PgPointInTime -Latest -WhatIf").SingleError.FullyQualifiedErrorId,
            StringComparison.Ordinal);
        Assert.Equal(
            "KeptDataNeeded",
            Fixture.Session.Run("Get-PgKeptData | Remove-PgKeptData -Confirm:$false").SingleError.FullyQualifiedErrorId
                .Split(',')[0]);

        var run = Assert.Single(
            Fixture.Session.Run("Get-DrRun | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false")
                .Require().As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        await Lab.WaitHealthyAsync();
        await IsBackAsync();
        await LeftNothingAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Until_the_new_timeline_is_archived_it_can_be_rolled_back()
    {
        var target = await LoseAsync();
        await Lab.QueryAsync(Leader, "zabbix", $"CREATE TABLE {Table} (n bigint)");
        await KilledOperator.RunUntilAsync(
            Lab,
            StateFolder,
            $"Restore-PgPointInTime -TargetTime '{target:O}' -Confirm:$false",
            $"check-data-{Leader}");

        var undo = Assert.Single(
            Fixture.Session.Run("Get-DrRun | Where-Object Status -in Failed, Unfinished | Undo-DrRun -Confirm:$false")
                .Require().As<DrRun>());

        // The cluster is what it was when the recovery began: with the new table, which has no time in it.
        Assert.Equal(DrRunStatus.Succeeded, undo.Status);
        await Lab.WaitHealthyAsync();
        Assert.Equal(
            "n",
            await Lab.QueryAsync(
                Leader,
                "zabbix",
                "SELECT string_agg(attname, ',') FROM pg_attribute "
                    + $"WHERE attrelid = '{Table}'::regclass AND attnum > 0"));
        Assert.Equal(Leader, await Lab.LeaderAsync());
        await LeftNothingAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_standby_without_its_fence_stops_the_run_and_a_dead_one_does_not_keep_the_service_down()
    {
        var target = await LoseAsync();
        var script = $"Restore-PgPointInTime -TargetTime '{target:O}' -Confirm:$false";
        await KilledOperator.RunUntilAsync(Lab, StateFolder, script, $"move-aside-{Leader}");
        await MissingFenceStopsTheRunAsync();
        await Lab.KillAsync(Standby);
        try
        {
            // Get-DrRun reports that it cannot read the standby's journals.
            var run = Fixture.Session.Run(Resume);
            var error = (run.Terminated as IContainsErrorRecord)?.ErrorRecord ?? run.Errors[^1];

            Assert.StartsWith("StepFailed,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Contains(Standby, error.Exception.Message, StringComparison.Ordinal);
            output.WriteLine(error.Exception.Message);
            Assert.Equal("f", await Lab.QueryAsync(Leader, "zabbix", "SELECT pg_is_in_recovery()"));
            await IsBackAsync();
        }
        finally
        {
            await Lab.StartAsync(Standby);
        }

        Fixture.Session.Run(Resume).Require();
        await Lab.WaitHealthyAsync();
        await IsBackAsync();
        await LeftNothingAsync();
    }

    private async Task ServiceWasDownBrieflyAsync(ConfirmedRows rows, PgPointInTimeRestore result)
    {
        Assert.True(await rows.GrowsAsync(TimeSpan.FromSeconds(30)), "nothing is written after the recovery");
        var steps = result.Steps.Select(step => $"{step.Step} {step.Elapsed?.TotalSeconds:0.0}");
        output.WriteLine($"No row for {rows.Outage.TotalSeconds:0.0} s. {string.Join(", ", steps)}");
        Assert.True(rows.Outage < s_mostOutage, $"no row was confirmed for {rows.Outage}");
    }

    private void FactsOfThePromptAreInTheResult(PgPointInTimeRestore result, IEnumerable<string> warnings)
    {
        Assert.Equal(
            Lab.Plan.Generation.IsReference ? "not checked: the database has no checksums" : "correct in the backup",
            result.Checks["page checksums"]);

        // All of them could be read in spite of the planted functions.
        Assert.Equal([$"public.{Table}"], result.Findings.Single(finding => finding.Id == "tables.back").Names);
        Assert.DoesNotContain(result.Findings, finding => finding.Id is "unread" or "ids" or "schema");
        Assert.DoesNotContain(warnings, text => text.Contains("comes back") || text.Contains("housekeeper"));
    }

    private async Task LastRowBeforeTheTargetIsTheLastOneAsync(
        PgPointInTimeRestore result, DateTimeOffset target, int inserted)
    {
        // PostgreSQL's own words tell the times of that row and of the next one.
        var rows = (await Lab.QueryAsync(Leader, "zabbix", $"SELECT n || '|' || at FROM {Table} ORDER BY n"))
            .Split('\n');
        Assert.Equal(
            Enumerable.Range(1, rows.Length),
            rows.Select(row => int.Parse(row.Split('|')[0], CultureInfo.InvariantCulture)));
        Assert.InRange(rows.Length, inserted - 1, inserted);
        Assert.InRange(result.ReachedTime!.Value, target.AddSeconds(-30), target);
        Assert.Matches("^before commit of transaction [0-9]+, time ", result.Stop);
        Assert.True(DateTimeOffset.Parse(result.Stop.Split(", time ")[1], CultureInfo.InvariantCulture) > target);
    }

    private async Task ClusterIsAsBeforeOnANewTimelineAsync(
        PgPointInTimeRestore result, string identifier, string configuration, int timeline)
    {
        Assert.Equal(
            identifier, await Lab.QueryAsync(Leader, "zabbix", "SELECT system_identifier FROM pg_control_system()"));
        Assert.Equal((Leader, configuration), (await Lab.LeaderAsync(), await ConfigurationAsync()));
        Assert.Equal((Leader, await TimelineAsync()), (result.Node, result.Timeline));
        Assert.True(result.Timeline > timeline);
        Assert.Equal(
            "1",
            await Lab.QueryAsync(
                Leader, "zabbix", "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"));
        Assert.True(result.Lost > TimeSpan.Zero);
    }

    private async Task NoSettingOfTheRecoveryStaysAsync(PgPointInTimeRestore result)
    {
        var data = Lab.HostPaths.PostgresData;
        var settings = await Lab.ExecCheckedAsync(Leader, "cat", $"{data}/postgresql.auto.conf");
        Assert.DoesNotMatch("(?m)^(recovery_|restore_command)", settings.Output);

        // The new history begins where the standby's does.
        var history = await Lab.ExecCheckedAsync(Leader, "cat", $"{data}/pg_wal/{result.Timeline:X8}.history");
        Assert.StartsWith("1\t", history.Output, StringComparison.Ordinal);
    }

    private async Task NewTimelineIsBackedUpAndArchivedAsync(PgPointInTimeRestore result)
    {
        var sets = await new LabPgBackRest(Lab).LabelsAsync(Leader);
        Assert.Equal((result.Backup, true), (sets[^1], sets.Contains(result.Set)));
        Fixture.Session
            .Run("Test-PgBackRestStanza | Where-Object { -not $_.IsChecked } | ForEach-Object { throw $_.Reason }")
            .Require();
    }

    private async Task ServicesLogInWithTodaysPasswordAsync()
    {
        var host = Lab.Plan.Generation.IsReference ? "127.0.0.1" : $"{Lab.Plan.Host(Leader).Address}";
        await Lab.ExecCheckedAsync(
            Leader, "psql", $"host={host} dbname=zabbix user={Login} password='of now'", "-c", "SELECT 1");
    }

    private async Task OnlyTheOldDataIsKeptUntilItIsRemovedAsync(PgPointInTimeRestore result)
    {
        await Lab.ExecCheckedAsync(Leader, "test", "-e", $"{result.KeptData}/global/pg_control");
        await LeftNothingAsync();
        var kept = Assert.Single(Fixture.Session.Run("Get-PgKeptData").Require().As<PgKeptData>());
        Assert.Equal(
            (Leader, result.KeptData, result.Id, DrRunStatus.Succeeded, null),
            (kept.Node, kept.Path, kept.Run, kept.RunStatus, kept.Needed));
        Assert.NotNull(result.History);
        Assert.True(kept.Size > 10 << 20, $"its size is {kept.Size}");
        Fixture.Session.Run("Get-PgKeptData | Remove-PgKeptData -Confirm:$false").Require();
        Assert.Empty(Fixture.Session.Run("Get-PgKeptData").Require().Output);
    }

    private async Task MissingFenceStopsTheRunAsync()
    {
        const string Fence = "/etc/systemd/system/patroni.service.d/zabbixdr-fence.conf";
        await Lab.ExecCheckedAsync(Standby, "sh", "-ec", $"mv {Fence} /root/fence; systemctl daemon-reload");
        var run = Fixture.Session.Run(Resume);
        await Lab.ExecCheckedAsync(Standby, "sh", "-ec", $"mv /root/fence {Fence}; systemctl daemon-reload");

        Assert.StartsWith("StepFailed,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains(
            $"Checking that the other servers are still stopped on {Standby}",
            run.SingleError.Exception.Message,
            StringComparison.Ordinal);
    }
}
