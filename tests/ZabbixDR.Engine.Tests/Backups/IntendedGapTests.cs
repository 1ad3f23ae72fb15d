using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class IntendedGapTests
{
    private readonly ArchivedCluster _cluster = new ArchivedCluster().Write(1, 1, 0, 20)
        .Set("first", 1, 1, 0).Set("incr", 1, 4, 3, builtOn: "first").Set("second", 1, 8, 7).Set("third", 1, 14, 13);

    [Fact]
    public async Task The_expired_WAL_after_a_kept_chain_is_no_fault()
    {
        var check = Assert.Single(await WalAsync(_cluster.TrimBefore("second", "first", "incr")));

        Assert.Equal(CheckStatus.Pass, check.Status);
        Assert.Equal("15 segments, none missing; the WAL after incr and earlier sets has expired", check.Finding);
    }

    [Fact]
    public async Task A_gap_after_a_set_within_the_retention_is_a_fault_although_that_set_is_kept()
    {
        var content = await ContentAsync(_cluster.TrimBefore("second", "first", "incr").Lose(1, 10));
        var sets = content.Backups.Select(set => set with { KeptAs = PgBackRestKeep.Weekly });

        var check = Assert.Single(Wal(content with { Backups = [.. sets] }));

        Assert.Equal((CheckStatus.Fail, "00000001000000000000000A is missing"), (check.Status, check.Finding));
    }

    [Fact]
    public async Task A_kept_set_without_its_own_WAL_is_lost_and_no_other_set_replaces_it()
    {
        var check = Assert.Single(await WalAsync(_cluster.TrimBefore("second", "first", "incr").Lose(1, 4)));

        Assert.Equal((CheckStatus.Fail, "incr"), (check.Status, Assert.Single(check.SetsLost)));
        Assert.Equal("Lost: incr. That is past the retention, so no other set has its state.", check.Consequence);
        Assert.DoesNotContain("full backup", check.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repository_fails_if_only_sets_past_the_retention_are_left()
    {
        var content = await ContentAsync(_cluster.TrimBefore("second", "first", "incr"));

        var check = Assert.Single(Wal(content with { Backups = [.. content.Backups.Take(2)] }));

        Assert.Equal(CheckStatus.Fail, check.Status);
        Assert.StartsWith("Take a full backup now", check.Remediation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "second", CheckStatus.Fail)]
    [InlineData(2, "second", CheckStatus.Pass)]
    [InlineData(2, "third", CheckStatus.Fail)]
    [InlineData(1, "third", CheckStatus.Pass)]
    [InlineData(4, "second", CheckStatus.Fail)]
    public async Task Retention_archive_explains_only_the_gaps_before_the_sets_that_it_counts(
        int? archive, string firstWithWal, CheckStatus status)
    {
        var content = await ContentAsync(_cluster.TrimBefore(firstWithWal));

        var checks = Wal(content, new Retention(9, null, null) { Archive = archive });

        Assert.Equal(status, checks.Select(check => check.Status).Distinct().Single());
    }

    private static async Task<RepositoryContent> ContentAsync(ArchivedCluster cluster) =>
        (await cluster.ReadAsync()).Read.Repositories[0];

    private static async Task<List<PgBackRestRepositoryCheck>> WalAsync(ArchivedCluster cluster) =>
        Wal(await ContentAsync(cluster));

    private static List<PgBackRestRepositoryCheck> Wal(RepositoryContent content, params Retention[] retentions) =>
    [
        .. new RepositoryAudit("zabbix", content, [], TimeSpan.Zero, ArchivedCluster.At(60)).Judge(retentions)
            .Where(check => check.Id == "repository.wal"),
    ];
}
