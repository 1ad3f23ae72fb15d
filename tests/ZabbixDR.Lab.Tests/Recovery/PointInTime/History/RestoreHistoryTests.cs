namespace ZabbixDR.Lab.Tests;

/// <summary>History is carried in databases and at moments that make it hard.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "5")]
public sealed class RestoreHistoryTests(LabFixture fixture) : HistoryGround(fixture)
{
    private const int Many = 600_000;

    // The values of host "old" by key, since its items change their ids.
    private const string Digest =
        """
        SELECT key_, count(*), md5(string_agg(concat_ws('|', clock, ns, value), '' ORDER BY clock, ns, value))
        FROM items JOIN hosts USING (hostid) JOIN (
            SELECT itemid, clock, ns, value::text FROM history
            UNION ALL SELECT itemid, clock, ns, value::text FROM history_uint
            UNION ALL SELECT itemid, clock, ns, value FROM history_str
            UNION ALL SELECT itemid, clock, ns, value FROM history_log) carried USING (itemid)
        WHERE host = 'old' GROUP BY key_ ORDER BY key_
        """;

    [Fact]
    public async Task Interrupted_and_repeated_it_carries_each_value_once_into_tables_of_any_kind()
    {
        try
        {
            await Frontend.StartAsync();
            await CarryIntoAnyTableAsync();
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    private async Task CarryIntoAnyTableAsync()
    {
        var host = (await Frontend.CreateHostsAsync("old"))[0];
        var (real, text) = (await ItemAsync("real", 0), await ItemAsync("text", 1));
        var (log, again) = (await ItemAsync("log", 2), await ItemAsync("again", 3));
        var trended = await ItemAsync("trended", 3);
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await QueryAsync(
            $"""
            SET ROLE zabbix;
            ALTER TABLE history DROP CONSTRAINT history_pkey;
            CREATE INDEX history_1 ON history (itemid, clock);
            CREATE TABLE parted (LIKE history_str, PRIMARY KEY (itemid, clock, ns)) PARTITION BY RANGE (clock);
            DROP TABLE history_str;
            ALTER TABLE parted RENAME TO history_str;
            CREATE TABLE early PARTITION OF history_str FOR VALUES FROM (0) TO ({now});
            INSERT INTO history SELECT {real}, {now} - 20 * n, n / 7.0, 0 FROM generate_series(1, 999) n
            """);
        await using var planted = await PlantedFunctions.OnAsync(Lab, "items");
        await planted.OnWritesToAsync("history", "history_uint", "trends_uint");
        var target = await ClockAsync();

        // An item gets a new id. Late values come between those that are there, and the rest in a hurry.
        await Frontend.DeleteAsync("item", again);
        var second = await ItemAsync("again", 3);
        await QueryAsync(
            $"""
            SET ROLE zabbix;
            CREATE TABLE "made later" PARTITION OF history_str FOR VALUES FROM ({now}) TO ({now + 86400});
            INSERT INTO history SELECT {real}, {now} - 10 - 20 * n, 1e300, 0 FROM generate_series(1, 999) n;
            INSERT INTO history SELECT {real}, {now} - 3600 * n - 1, n, 0 FROM generate_series(6, 60) n; -- a backlog
            INSERT INTO history_uint SELECT {second}, {now} - n / 100, n, n FROM generate_series(1, {Many}) n;
            INSERT INTO history_str VALUES ({text}, {now} + 5, E'größe\t\\.\n\\.\n', 0);
            INSERT INTO history_log (itemid, clock, value) VALUES ({log}, {now} + 5, 'a line');
            UPDATE item_rtdata SET lastlogsize = 4711 WHERE itemid = {log};
            INSERT INTO trends_uint VALUES ({trended}, {now / 3600 * 3600}, 7, 1, 2, 3)
            """);
        var values = await QueryAsync(Digest);

        // A mistyped pattern carries nothing, and does not hold up the recovery.
        var run = Run($"Restore-PgPointInTime '{target:O}' -KeepHistory -ExcludeItem /old/r_al");
        var result = Assert.Single(run.As<PgPointInTimeRestore>());
        Assert.Equal((DrRunStatus.Succeeded, null), (result.Status, result.History));
        Assert.StartsWith("HistoryNotCarried,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("matches /old/r_al", run.SingleError.Exception.Message, StringComparison.Ordinal);
        var kept = await KeptStateAsync(result.KeptData!);

        var small = new SmallTablespace(Lab, Leader);
        await small.CreateAsync();
        await small.LeaveAsync(Leader, 40);
        var refused = Run("Restore-ZabbixHistory").SingleError;
        Assert.StartsWith("DiskSpaceMissing,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal("0", await QueryAsync($"SELECT count(*) FROM history_uint WHERE itemid = {again}"));
        await small.LeaveAsync(Leader, 250);

        await planted.ForgetAsync();
        var carrying = UntilAsync($"EXISTS (SELECT FROM history_uint WHERE itemid = {again})");
        Fixture.Session.RunAndStop(carrying, "Get-PgKeptData | Restore-ZabbixHistory -Confirm:$false");
        await carrying;
        var rest = Carry();
        await planted.WereNotRunAsync();

        Assert.InRange(rest.Values, 0, Many);
        Assert.NotNull(rest.Restarted);
        Assert.Equal(values, await QueryAsync(Digest));
        Assert.Equal("7", await QueryAsync($"SELECT num FROM trends_uint WHERE itemid = {trended}"));
        Assert.Equal("4711", await QueryAsync($"SELECT lastlogsize FROM item_rtdata WHERE itemid = {log}"));
        Assert.Equal("zabbix", await QueryAsync("SELECT tableowner FROM pg_tables WHERE tablename = 'made later'"));
        Assert.Equal(kept, await KeptStateAsync(result.KeptData!));

        await small.LeaveAsync(Leader, 5);
        var nothing = Carry();
        Assert.Equal((0, 0, null), (nothing.Values, nothing.Trends, nothing.Restarted));
        await LeftNothingAsync();

        Task<string> ItemAsync(string key, int type) => Frontend.CreateTrapperItemAsync(host, key, type);
    }
}
