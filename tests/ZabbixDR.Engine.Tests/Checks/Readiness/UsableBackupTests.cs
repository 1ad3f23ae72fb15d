using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class UsableBackupTests
{
    private static readonly PgBackRestBackup s_old = DrillSamples.Set("old", Now.AddDays(-9));
    private static readonly PgBackRestBackup s_damaged = DrillSamples.Set("damaged", Now) with { HasPageErrors = true };

    [Fact]
    public void A_damaged_set_fails_and_does_not_keep_the_ages_green()
    {
        var state = With([s_old, s_damaged]);

        StateCheck[] checks = [new BackupAge(), new FullBackupAge()];
        var damage = new BackupPageErrors().First(state);

        Assert.All(checks, check => Assert.Equal(CheckStatus.Fail, check.First(state).Status));
        Assert.Equal(CheckStatus.Fail, damage.Status);
        Assert.Contains("the newest usable one is old", damage.Finding, StringComparison.Ordinal);
        Assert.Equal("old", DescribeStatus.Of(state).Backup?.Label);
    }

    [Fact]
    public void Damaged_sets_and_those_of_another_database_are_no_backups() => Assert.Equal(
        CheckStatus.Fail, new BackupExists().First(With([s_old with { SystemIdentifier = "8" }, s_damaged])).Status);

    [Theory]
    [InlineData(null, CheckStatus.Fail)]
    [InlineData(true, CheckStatus.Fail)]
    [InlineData(false, CheckStatus.Pass)]
    public void A_set_that_depends_on_a_damaged_one_counts_only_if_it_reports_no_error(bool? error, CheckStatus status)
    {
        var diff = DrillSamples.Set("diff", Now.AddMinutes(9)) with { References = ["damaged"], HasPageErrors = error };

        Assert.Equal(status, new BackupPageErrors().First(With([s_damaged, diff])).Status);
    }

    [Fact]
    public void A_recent_set_does_not_hide_a_repository_that_could_not_be_read()
    {
        var rows = new BackupAge().Rows(With([DrillSamples.Set("new", Now)], SampleAnswers.Silence));

        Assert.Equal([CheckStatus.Pass, CheckStatus.Error], rows.Select(row => row.Status));
    }

    private static DeploymentState With(PgBackRestBackup[] sets, params DrException[] failures) =>
        new SampleDeployment()
            .Where(all => all with { Backups = new(new StanzaContent(sets, failures) { Repositories = [1] }) });
}
