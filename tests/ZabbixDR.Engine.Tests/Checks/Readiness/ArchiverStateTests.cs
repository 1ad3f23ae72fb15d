using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Archiver;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ArchiverStateTests
{
    [Theory]
    [InlineData(20, 0, CheckStatus.Warn)]
    [InlineData(20, 900, CheckStatus.Fail)]
    [InlineData(900, 0, CheckStatus.Fail)]
    public void Statistics_that_a_crash_has_just_reset_prove_no_failure(int reset, int waiting, CheckStatus status)
    {
        var now = DateTimeOffset.UnixEpoch.AddYears(56);
        var archiver = new PgArchiver
        {
            Node = "db",
            IsInRecovery = false,
            ArchiveMode = PgArchiveMode.On,
            ArchiveCommand = "pgbackrest --stanza=zabbix archive-push %p",
            ArchiveTimeout = TimeSpan.FromMinutes(1),
            ArchivedCount = 0,
            FailedCount = 0,
            OldestWaiting = waiting == 0 ? null : TimeSpan.FromSeconds(waiting),
            StatisticsSince = now.AddSeconds(-reset),
            ObservedAt = now,
        };

        var result = ArchiverState.Evaluate(archiver, TimeSpan.FromMinutes(5), LayoutAdvice.SingleServer);

        Assert.Equal(status, result.Status);
        Assert.Contains("since PostgreSQL reset its statistics", result.Finding, StringComparison.Ordinal);
    }
}
