using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Tests.Evidence;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class RepositoriesTests
{
    [Theory]
    [InlineData(1, 2, CheckStatus.Pass, "1 h", null)]
    [InlineData(1, 72, CheckStatus.Warn, "3 d", "Run Invoke-PgBackRestBackup -Type Diff -Repository 2")]
    [InlineData(72, 1, CheckStatus.Warn, "3 d", "Run Invoke-PgBackRestBackup -Type Diff -Repository 1")]
    [InlineData(48, 72, CheckStatus.Fail, "2 d", "Run Invoke-PgBackRestBackup -Type Diff")]
    public void A_recent_backup_does_not_hide_a_repository_that_has_only_old_ones(
        int first, int second, CheckStatus status, string age, string? advice)
    {
        var set = ReportExample.Backup(0);
        var now = set.StoppedAt;
        PgBackRestBackup Aged(int repository, int hours) =>
            set with { Repository = repository, StoppedAt = now.AddHours(-hours) };
        var content = new StanzaContent([Aged(1, 500), Aged(2, 500), Aged(1, first), Aged(2, second)], []);

        var check = Repositories.OfNewest(content.Backups, "backup", now, TimeSpan.FromHours(30), "Diff")!;

        Assert.Equal((status, age, advice), (check.Status, check.Actual, check.Remediation?.Split(',')[0]));
    }
}
