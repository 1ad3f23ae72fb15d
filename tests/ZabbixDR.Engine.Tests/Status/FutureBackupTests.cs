using System.Globalization;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Checks.Readiness;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>Backups that a wrong clock or a time zone has dated in the future. It is 2026-03-14 02:45 UTC.</summary>
public sealed class FutureBackupTests
{
    private const string Future = "20260314-074500F";
    private const string History = $"backup/zabbix-cluster/backup.history/2026/{Future}.manifest.gz";
    private const string Wait = "Test-DrReadiness backup.label";

    [Fact]
    public void The_advice_removes_the_set_and_then_its_history_file()
    {
        var withSet = ScenarioRules.Of(With([Full(-2), Full(5)], History));
        var withFile = ScenarioRules.Of(With([Full(-2)], History));

        Assert.Equal($"Remove-PgBackRestBackup -Label '{Future}' -Repository 1", withSet.Next);
        Assert.Contains("2026-03-14 07:45:00Z", withSet.Decision, StringComparison.Ordinal);
        Assert.Contains(History, withSet.Decision, StringComparison.Ordinal);
        Assert.EndsWith($"--repo=1 repo-rm {History}", withFile.Next, StringComparison.Ordinal);
        Assert.True(ScenarioRules.Of(With([Full(-2)])).IsHealthy);
    }

    [Fact]
    public void Readiness_fails_for_a_label_that_only_the_history_has()
    {
        var state = With([Full(-2)], History);

        var row = Assert.Single(new BackupLabels().Rows(state, state.Readings.BackupHistory));

        Assert.Equal((CheckStatus.Fail, Future), (row.Status, row.Actual));
        Assert.EndsWith($"repo-rm {History}", row.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void The_only_full_backup_is_kept() =>
        Assert.Equal(Wait, ScenarioRules.Of(With([Full(5)], History)).Next);

    [Fact]
    public void A_set_past_the_retention_does_not_replace_the_future_one() =>
        Assert.Equal(Wait, ScenarioRules.Of(With([Full(-2) with { IsPastRetention = true }, Full(5)], History)).Next);

    [Fact]
    public void The_advice_does_not_remove_a_kept_set()
    {
        var kept = Full(5) with { KeptAs = PgBackRestKeep.Protected, KeepReason = "audit" };

        var scenario = ScenarioRules.Of(With([Full(-2), kept], History));

        Assert.Equal(Wait, scenario.Next);
        Assert.Contains("kept indefinitely: audit", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_WAL_gap_between_the_earlier_set_and_the_future_one_keeps_the_future_one()
    {
        Assert.False(BackupHistory.HasEarlierSet([Full(-2)], Full(5), Now));
        Assert.False(BackupHistory.HasEarlierSet([Full(4), Full(5)], Full(5), Now));
        Assert.True(BackupHistory.HasEarlierSet([Full(-2), Full(5)], Full(5), Now));
    }

    [Fact]
    public void The_incremental_backups_of_a_job_in_local_time_are_only_a_warning()
    {
        var local = Full(-1) with { Label = $"{Full(-2).Label}_20260314-074500I", Type = PgBackRestBackupType.Incr };
        var state = With([Full(-2), local]);

        var row = Assert.Single(new BackupLabels().Rows(state, state.Readings.BackupHistory));

        Assert.Equal((CheckStatus.Warn, true), (row.Status, ScenarioRules.Of(state).IsHealthy));
        Assert.Contains("TZ=UTC", row.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void A_set_whose_label_is_in_local_time_is_kept_and_counts_as_recent()
    {
        var state = With([Full(-100), Full(-1) with { Label = Future }], History);

        var scenario = ScenarioRules.Of(state);

        Assert.Equal(Wait, scenario.Next);
        Assert.Contains("TZ=UTC", scenario.Decision, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Pass, new BackupAge().First(state).Status);
    }

    [Fact]
    public void A_differential_backup_from_the_future_blocks_only_until_the_next_full_backup()
    {
        var diff = Full(5) with { Label = $"{Full(-2).Label}_20260314-074500D", Type = PgBackRestBackupType.Diff };

        Assert.Equal(
            "Invoke-PgBackRestBackup -Type Full -Repository 1", ScenarioRules.Of(With([Full(-2), diff])).Next);
        Assert.True(ScenarioRules.Of(With([Full(-2), diff, Full(0)])).IsHealthy);
    }

    [Fact]
    public void Each_repository_has_its_own_labels() => Assert.StartsWith(
        "Backups into repository 2 fail",
        ScenarioRules.Of(With([Full(-2), Full(5) with { Repository = 2 }])).Title,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(new[] { -2, 9000 }, CheckStatus.Pass, "2 h")]
    [InlineData(new[] { -48, 9000 }, CheckStatus.Fail, "2 d")]
    [InlineData(new[] { 5 }, CheckStatus.Fail, "5 h in the future")]
    public void The_age_of_the_newest_backup_ignores_a_set_from_the_future(int[] hours, CheckStatus status, string age)
    {
        var row = new BackupAge().First(With([.. hours.Select(Full)]));

        Assert.Equal((status, age), (row.Status, row.Actual));
    }

    [Theory]
    [InlineData(5, 4)]
    [InlineData(-5, -1)]
    public void No_set_is_blamed_while_the_clocks_differ(int skew, int set)
    {
        var state = With([Full(-20), Full(set)])
            .WithServer(A, one => one with { Facts = new(one.Facts.Value! with { Skew = TimeSpan.FromHours(skew) }) });

        Assert.Equal(CheckStatus.Pass, Assert.Single(new BackupLabels().Rows(state, default)).Status);
        Assert.Equal("Test-DrReadiness node.clock", ScenarioRules.Of(state).Next);
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    public void A_skipped_backup_is_due_until_a_full_backup_of_its_timeline_exists(int offset, bool isTaken)
    {
        var timeline = With([]).Primary!.Postgres.Status!.Timeline;
        var due = new DueBackups([new("one", 1, timeline)]);
        var sets = With([Full(0) with { Timeline = timeline + offset }]);
        var state = new DeploymentState(sets.Readings with { DueBackups = new(due) });

        Assert.Equal(isTaken ? CheckStatus.Pass : CheckStatus.Fail, new BackupDue().Rows(state, due).Single().Status);
        Assert.Equal(isTaken, ScenarioRules.Of(state).IsHealthy);
    }

    private static PgBackRestBackup Full(int hours)
    {
        var time = Now.AddHours(hours);
        return DrillSamples.Set(time.ToString("yyyyMMdd-HHmmss'F'", CultureInfo.InvariantCulture), time);
    }

    private static DeploymentState With(PgBackRestBackup[] sets, params string[] history) =>
        new SampleDeployment().Where(all => all with
        {
            Backups = new(new(sets, []) { Repositories = [.. sets.Select(set => set.Repository).Distinct()] }),
            BackupHistory = new(new BackupHistory(new Dictionary<int, IReadOnlyList<string>> { [1] = history })
            {
                WithEarlierSet = sets.Any(set => BackupHistory.HasEarlierSet(sets, set, Now)) ? [1] : [],
            }),
        });
}
