using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.Recovery.Targets;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ExpiryCaseTests;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

public sealed class KeepingSettingsTests
{
    private const string Guard = "[global]\nrepo1-retention-full=9999999\nrepo1-retention-diff=9999999\n";

    [Fact]
    public void A_repository_that_keeps_backups_gets_an_unlimited_retention_in_every_section()
    {
        var entries = ConfigurationContent.OfRepository(WithKeep(null) with { RetentionDays = 7 }, (_, _) => "");
        const string Own = "[global]\nretention-diff=3\n[s:backup]\nrepo1-retention-full=7\n"
            + "repo1-retention-full-type=time\n";

        var merged = ConfigurationMerge.Of(Own, "", "s", [.. entries]);

        Assert.NotNull(RetentionGuard.RemovingIn(ConfigurationText.Parse(Own), "s", 1));
        Assert.Equal(Retention.Guard, Retention.In(merged, "s", 1));
        Assert.Equal(Retention.Guard, Retention.In(merged, "s", 1, "backup"));
    }

    [Fact]
    public void A_retention_of_differential_backups_that_only_the_file_had_is_named_when_it_is_lost()
    {
        var before = ConfigurationText.Parse("[global]\nrepo1-retention-full=2\nrepo1-retention-diff=5\n");
        var losses = new ConfigurationLosses(before, ConfigurationText.Parse(Guard), "s");

        Assert.Matches("add diff: 5", Assert.Single(losses.OfRetention(1, new(2, null, null))));
        Assert.Empty(losses.OfRetention(1, new(2, null, 5)));
    }

    [Theory]
    [InlineData(Guard, true, null)]
    [InlineData("[global]\nrepo1-host=backup\n", true, null)]
    [InlineData(Guard + "[s:backup]\nrepo1-retention-full=2\n", true, "limits repository 1 to 2 full backups")]
    [InlineData(Guard + "[global:expire]\nretention-diff=1\n", true, "1 differential backup")]
    [InlineData("[global]\nrepo1-retention-full=2\n", false, "would delete kept backups")]
    [InlineData(Guard, false, "nothing expires")]
    public void Readiness_names_a_retention_that_would_delete_a_kept_set(string file, bool keeps, string? finding)
    {
        var repository = WithKeep() with { RetentionKeep = keeps };

        var fault = KeptBackupGuard.Evaluate(new("pg", "s", ConfigurationText.Parse(file), []), repository);

        Assert.Equal(finding is not null, fault?.Status == CheckStatus.Fail);
        Assert.Contains(finding ?? "", fault?.Finding ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PGBACKREST_REPO1_RETENTION_FULL", true)]
    [InlineData("PGBACKREST_REPO2_RETENTION_FULL", false)]
    [InlineData("PGBACKREST_REPO1_RETENTION_ARCHIVE", false)]
    public void A_variable_can_override_the_unlimited_retention(string variable, bool isFault)
    {
        var node = new NodeRetention("pg", "s", ConfigurationText.Parse(Guard), new() { [variable] = "2" });

        Assert.Equal(isFault ? variable : null, node.FaultOf(WithKeep())?.Setting);
    }

    [Theory]
    [InlineData("F2027-01-01 F2027-01-08 F2027-01-15", null)]
    [InlineData("F2027-01-01 F2027-01-08 F2027-01-15 D2027-01-16", CheckStatus.Fail)]
    [InlineData("F2027-01-01=forever F2027-01-08 F2027-01-15 D2027-01-16", CheckStatus.Fail)]
    [InlineData("F2027-01-01 F2027-01-08! F2027-01-15 D2027-01-16", CheckStatus.Warn)]
    [InlineData("F2027-01-01=soon", CheckStatus.Fail)]
    public void Readiness_names_a_repository_where_two_backups_expired_nothing(string sets, CheckStatus? status) =>
        Assert.Equal(status, BackupExpiry.OfSets(WithKeep(), Make(WithKeep(), sets).Read())?.Status);

    [Theory]
    [InlineData("repo=1,full=2,monthly=12", null)]
    [InlineData("repo=1,full=2,monthly=6", "may remove backups that the topology keeps")]
    [InlineData("repo=12,full=2,monthly=12", "never expire anything")]
    public void Readiness_names_a_job_with_another_retention_than_the_topology(string installed, string? finding)
    {
        var fault = BackupExpiry.OfJobs("pg", WithKeep() with { RetentionMonthly = 12 }, [installed]);

        Assert.Equal(finding is null, fault is null);
        Assert.Contains(finding ?? "", fault?.Finding ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_stalled_expiry_is_shown_by_a_set_that_will_be_removed()
    {
        var sets = Make(WithKeep(), "F2026-12-01=forever F2027-01-01 F2027-01-08 F2027-01-15 D2027-01-16").Read();

        Assert.Matches(": 20270101-000000F is past", BackupExpiry.OfSets(WithKeep(), sets)!.Finding);
    }

    [Fact]
    public void A_mark_promises_nothing_if_the_topology_does_not_keep_backups()
    {
        var set = Make(WithKeep() with { RetentionKeep = null }, "F2027-01-01=forever").Read()[0];

        Assert.Matches("may delete it", set.KeepReason);
    }

    [Fact]
    public void An_annotation_always_names_its_repository() =>
        Assert.Contains("--repo=1", new PgBackRestCommands("s", "postgres", null).Annotate(1).Arguments);

    [Theory]
    [InlineData("2999-06-30", "2999-06-30T23:59:59Z")]
    [InlineData("2999-06-30 12:00:00.75+02", "2999-06-30T10:00:00Z")]
    [InlineData(null, "forever")]
    public void The_end_of_a_protection_is_a_date_or_a_time_with_an_offset(string? until, string stored) =>
        Assert.Equal(stored, KeepArguments.Read(until, null).Annotations[0].Value);

    [Theory]
    [InlineData("2020-06-30", "KeepTimePassed")]
    [InlineData("2999-06-30 12:00", "KeepTimeUnreadable")]
    [InlineData("2999-02-30", "KeepTimeUnreadable")]
    [InlineData("next year", "KeepTimeUnreadable")]
    public void Any_other_end_is_refused(string until, string id) =>
        Assert.Equal(id, Assert.Throws<DrException>(() => KeepArguments.Read(until, null)).Id);
}
