using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Checks.Readiness.Schedules;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ScheduleChecksTests
{
    private static readonly DateTimeOffset s_now = new(2026, 3, 18, 12, 0, 0, TimeSpan.Zero);
    private static readonly DrSchedule s_done = new()
    {
        Node = "a",
        Job = DrScheduledJob.FullBackup,
        Schedule = "Sun 01:00",
        State = DrScheduleState.Installed,
        Unit = "zabbixdr-lab-full-backup",
        LastRun = s_now.AddDays(-3),
        LastResult = DrScheduleResult.Succeeded,
        NextRun = s_now.AddDays(4),
    };

    private static readonly DrSchedule s_replica =
        s_done with { Node = "b", LastResult = DrScheduleResult.Skipped, Message = "this node is a replica" };

    [Fact]
    public void One_host_that_did_the_job_is_enough()
    {
        var check = Assert.Single(ScheduledJobRuns.Evaluate([s_done, s_replica], unread: null, s_now));

        Assert.Equal((CheckStatus.Pass, "a", "Succeeded, 3 d ago"), (check.Status, check.Node, check.Actual));
    }

    [Theory]
    [InlineData("inactive", "enabled", true)]
    [InlineData("failed", "enabled", true)]
    [InlineData("active", "enabled", false)]
    [InlineData("inactive", "disabled", false)]
    public void Cron_that_is_enabled_but_stopped_is_reported(string active, string file, bool warns)
    {
        var shown = $"ActiveState=inactive\nUnitFileState=\n\nActiveState={active}\nUnitFileState={file}\n";

        var checks = CronJobsRetired.OfUnits("a", UnitProperties.Parse(shown));

        Assert.Equal(warns ? ["systemctl start crond.service"] : [], checks.Select(one => one.Remediation?[^29..]));
    }

    [Fact]
    public void A_job_that_lacks_a_file_fails_although_its_last_run_succeeded()
    {
        var job = s_done with { State = DrScheduleState.Broken, BrokenReason = "the job lacks its key" };

        var check = Assert.Single(ScheduledJobRuns.Evaluate([job], unread: null, s_now));

        Assert.Equal((CheckStatus.Fail, "the job lacks its key"), (check.Status, check.Finding));
        Assert.StartsWith("Run Install-DrSchedule", check.Remediation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(DrScheduleResult.Succeeded, CheckStatus.Warn)]
    [InlineData(DrScheduleResult.Failed, CheckStatus.Fail)]
    public void A_job_of_root_without_a_home_directory_is_named(DrScheduleResult result, CheckStatus status)
    {
        var job = s_done with { State = DrScheduleState.Outdated, LacksHome = true, LastResult = result };

        var check = Assert.Single(ScheduledJobRuns.Evaluate([job], unread: null, s_now));

        Assert.Equal(status, check.Status);
        Assert.StartsWith("the job runs as root without a home directory", check.Finding, StringComparison.Ordinal);
        Assert.StartsWith("Run Install-DrSchedule", check.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_no_host_did_fails_unless_it_may_be_the_one_that_does_not_answer()
    {
        var away = DrException.Of(DrErrorKind.Unreachable, "a", "Connecting", "it is silent", "Start it.");

        var undone = Assert.Single(ScheduledJobRuns.Evaluate([s_replica], unread: null, s_now));
        var unknown = Assert.Single(ScheduledJobRuns.Evaluate([s_replica], away, s_now));

        Assert.Equal(CheckStatus.Fail, undone.Status);
        Assert.Contains("b: this node is a replica", undone.Finding, StringComparison.Ordinal);
        Assert.Equal((CheckStatus.Error, "a"), (unknown.Status, unknown.Node));
        Assert.Equal(CheckStatus.Error, Assert.Single(ScheduledJobRuns.Evaluate([s_done], away, s_now)).Status);
    }

    [Theory]
    [InlineData(DrScheduleResult.Failed, CheckStatus.Fail)]
    [InlineData(DrScheduleResult.Missed, CheckStatus.Fail)]
    [InlineData(DrScheduleResult.Running, CheckStatus.Pass)]
    public void A_job_that_failed_or_was_not_in_time_is_a_fault(DrScheduleResult result, CheckStatus status)
    {
        var job = s_done with { LastResult = result, Message = "the disk is full" };

        var check = Assert.Single(ScheduledJobRuns.Evaluate([job, s_replica], unread: null, s_now));

        Assert.Equal(status, check.Status);
        Assert.Equal(status == CheckStatus.Fail, check.Finding.Contains("the disk is full", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(DrScheduleState.Missing, true, CheckStatus.Fail)]
    [InlineData(DrScheduleState.Stopped, true, CheckStatus.Fail)]
    [InlineData(DrScheduleState.Changed, true, CheckStatus.Warn)]
    [InlineData(DrScheduleState.Outdated, true, CheckStatus.Warn)]
    [InlineData(DrScheduleState.Missing, false, CheckStatus.Warn)]
    public void A_job_of_the_schedule_in_use_that_will_not_run_fails(
        DrScheduleState state, bool isInUse, CheckStatus status) =>
        Assert.Equal(
            (status, "Run Install-DrSchedule."),
            ScheduledJobRuns.Evaluate([s_done with { State = state }], unread: null, s_now, isInUse)
                .Select(check => (check.Status, check.Remediation)).Single());

    // If every failure counted, one fault of the deployment would make this check fail for ever.
    [Theory]
    [InlineData(DrScheduleResult.Failed, "ERROR: NotReady: backup.age.", CheckStatus.Pass)]
    [InlineData(DrScheduleResult.Failed, "ERROR: Unknown: node.room.", CheckStatus.Pass)]
    [InlineData(DrScheduleResult.Running, "it failed, and is being retried now", CheckStatus.Pass)]
    [InlineData(DrScheduleResult.Failed, "ERROR: The specified module 'ZabbixDR' was not loaded", CheckStatus.Warn)]
    [InlineData(DrScheduleResult.Failed, "ERROR: Running the hook failed: 1. NotReady: backup.age.", CheckStatus.Warn)]
    public void The_readiness_job_is_at_fault_only_if_it_may_have_alerted_nobody(
        DrScheduleResult result, string message, CheckStatus status)
    {
        var job = s_done with { Job = DrScheduledJob.Readiness, LastResult = result, Message = message };

        Assert.Equal(status, Assert.Single(ScheduledJobRuns.Evaluate([job], unread: null, s_now)).Status);
    }

    [Theory]
    [InlineData(10, CheckStatus.Pass)]
    [InlineData(1, CheckStatus.Warn)]
    public void The_exit_code_tells_a_bad_verdict_from_a_broken_readiness_job(int code, CheckStatus status)
    {
        var run = JobRun.Parse($"begun 1798203024 1571\nover\nERROR: any wording\nended 1798203030 {code}")!;
        var job = s_done with
        {
            Job = DrScheduledJob.Readiness,
            LastResult = run.Result,
            ExitCode = run.ExitCode,
            Message = run.Message,
        };

        Assert.Equal(status, Assert.Single(ScheduledJobRuns.Evaluate([job], unread: null, s_now)).Status);
    }

    [Fact]
    public void The_last_verified_restore_is_reported_with_its_set_and_its_duration()
    {
        var limit = TimeSpan.FromDays(8);
        var old = new TestedRestore("20260301-010000F", "latest", s_now.AddDays(-17), TimeSpan.FromMinutes(9));
        var last = new TestedRestore("20260315-010000F", "latest", s_now.AddDays(-1), TimeSpan.FromMinutes(7));

        var proven = RestoreProven.Evaluate([("a", old), ("b", last)], s_now, limit);
        var late = RestoreProven.Evaluate([("a", old)], s_now, limit);

        Assert.Equal(
            (CheckStatus.Pass, "b", "1 d ago: 20260315-010000F to latest, in 7 min"),
            (proven.Status, proven.Node, proven.Actual));
        Assert.Equal(CheckStatus.Warn, late.Status);
        Assert.Equal((CheckStatus.Warn, "none"), (RestoreProven.Evaluate([], s_now, limit).Status,
            RestoreProven.Evaluate([], s_now, limit).Actual));
    }
}
