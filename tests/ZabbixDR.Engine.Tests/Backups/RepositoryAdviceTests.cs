using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class RepositoryAdviceTests
{
    [Theory]
    [InlineData(true, "Take a full backup now")]
    [InlineData(false, "No primary was found")]
    public async Task A_WAL_gap_asks_for_a_backup_at_once_only_if_there_is_a_primary(bool hasPrimary, string advice)
    {
        var windows = await new ArchivedCluster().Write(1, 1, 0, 6).Set("full", 1, 1, 0).Lose(1, 3).ReadAsync();
        var content = windows.Read.Repositories[0];
        var judge = new RepositoryAudit("zabbix", content, [], TimeSpan.Zero, ArchivedCluster.At(60))
        {
            HasPrimary = hasPrimary,
        };

        var gap = judge.Judge().Single(check => check.Id == "repository.wal");

        Assert.StartsWith(advice, gap.Remediation, StringComparison.Ordinal);
    }
}
