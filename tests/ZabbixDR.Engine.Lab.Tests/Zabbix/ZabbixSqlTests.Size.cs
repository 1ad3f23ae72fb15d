using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

public sealed partial class ZabbixSqlTests
{
    private const string ManyItems =
        """
        INSERT INTO items (itemid, hostid, name, key_, type, value_type)
        SELECT 1000 + n, 11, 'port', 'port' || n, 2, 3 FROM generate_series(1, 10001) n;
        INSERT INTO item_rtdata (itemid) SELECT itemid FROM items WHERE itemid > 1000;
        DELETE FROM changelog
        """;

    [Fact]
    public async Task A_host_with_ten_thousand_items_comes_back()
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", DeleteHost, ManyItems);

        await change.RestoreHostAsync("web01");

        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Fact]
    public async Task A_backlog_of_the_housekeeper_does_not_hide_the_values_that_come_back()
    {
        var (copy, inUse) = await DivergeAsync(
            "7.0",
            $"""
            {ManyItems}; UPDATE config SET hk_history_global = 0; UPDATE items SET history = '1d';
            INSERT INTO history_uint SELECT itemid, 1700000000, 1, 0 FROM items WHERE itemid > 1000
            """,
            "DELETE FROM history_uint WHERE itemid = 11001");

        Assert.Equal(["history"], (await PrepareAsync(copy, inUse, s_goesBack)).Housekeeper);
    }

    [Fact]
    public async Task A_table_that_cannot_be_examined_counts_as_overdue()
    {
        var (copy, inUse) = await DivergeAsync("7.0", "REVOKE SELECT ON trends FROM zabbix", "SELECT");

        var (overdue, unread) = await RetentionRisk.ReadAsync(copy, inUse, default);

        Assert.Equal("trends", Assert.Single(overdue).Subject);
        Assert.Contains("permission denied", Assert.Single(unread), StringComparison.Ordinal);
    }

    // A server has too few locks for thousands of them.
    [Fact]
    public async Task The_search_for_the_newest_value_keeps_no_lock_on_a_partition()
    {
        var server = await postgres.CreateAsync("7.0");
        await postgres.QueryAsync(
            server.Database,
            """
            ALTER TABLE history RENAME TO plain;
            CREATE TABLE history (LIKE plain INCLUDING ALL) PARTITION BY RANGE (clock);
            SELECT format('CREATE TABLE day_%s PARTITION OF history FOR VALUES FROM (%s) TO (%s)', n, n, n + 1)
            FROM generate_series(1800000000, 1800000050) n \gexec
            INSERT INTO history SELECT 101, n, 1, 0 FROM generate_series(1800000000, 1800000050) n;
            DELETE FROM history WHERE clock > 1800000010
            """);

        var answer = await postgres.QueryAsync(
            server.Database,
            $"""
            BEGIN; {ZabbixContent.Query};
            SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid() AND relation::regclass::text ~ '^day_'
            """);

        Assert.EndsWith("|1800000010\n0", answer, StringComparison.Ordinal);
    }
}
