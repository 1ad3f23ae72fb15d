using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class PastRetentionTests
{
    private static readonly PgBackRestBackup s_recent =
        DrillSamples.Set("recent", Now) with { KeptAs = PgBackRestKeep.Weekly };

    // Young enough for every limit of age.
    private static readonly PgBackRestBackup s_past =
        DrillSamples.Set("past", Now.AddHours(-1)) with { KeptAs = PgBackRestKeep.Protected, IsPastRetention = true };

    private static readonly StateCheck[] s_checks = [new BackupExists(), new BackupAge(), new FullBackupAge()];

    [Fact]
    public void A_set_past_the_retention_passes_no_check_of_backups()
    {
        var state = With(s_past);

        Assert.All(s_checks.Select(check => check.First(state)), row =>
        {
            Assert.Equal(CheckStatus.Fail, row.Status);
            Assert.Contains("past the retention", row.Finding, StringComparison.Ordinal);
        });
        Assert.Equal(CheckStatus.Skipped, new BackupPageErrors().First(state).Status);
        Assert.Null(DescribeStatus.Of(state).Backup);
    }

    [Fact]
    public void A_kept_set_within_the_retention_counts_like_any_other()
    {
        var state = With(s_past, s_recent);

        Assert.All(s_checks, check => Assert.Equal(CheckStatus.Pass, check.First(state).Status));
        Assert.True(ScenarioRules.Of(state).IsHealthy);
    }

    [Fact]
    public void A_set_past_the_retention_is_not_offered_in_place_of_a_damaged_one() => Assert.EndsWith(
        "no usable set is left there",
        new BackupPageErrors().First(With(s_past, s_recent with { HasPageErrors = true })).Finding,
        StringComparison.Ordinal);

    [Fact]
    public void The_scenario_asks_for_a_full_backup_if_only_sets_past_the_retention_are_left()
    {
        var scenario = ScenarioRules.Of(With(s_past));

        Assert.Equal("There is no usable backup within the retention", scenario.Title);
        Assert.Equal("Invoke-PgBackRestBackup -Type Full", scenario.Next);
    }

    [Fact]
    public void The_scenario_names_a_repository_that_has_only_sets_past_the_retention() => Assert.Equal(
        "Repository 2 has only backups past the retention",
        ScenarioRules.Of(With(s_past with { Repository = 2 }, s_recent)).Title);

    [Fact]
    public void Without_a_server_the_loss_counts_from_the_end_of_the_last_kept_set()
    {
        var readings = new SampleDeployment { Bare = [A, B] }.Readings;

        var scenario = ScenarioRules.Of(new DeploymentState(readings with { Backups = new(Content([s_past])) }));

        Assert.StartsWith(
            "what was committed after 2026-03-14 01:45:00Z, when past ended", scenario.Loses, StringComparison.Ordinal);
    }

    private static StanzaContent Content(PgBackRestBackup[] sets) =>
        new(sets, []) { Repositories = [.. sets.Select(set => set.Repository).Distinct()] };

    private static DeploymentState With(params PgBackRestBackup[] sets) =>
        new SampleDeployment().Where(all => all with { Backups = new(Content(sets)) });
}
