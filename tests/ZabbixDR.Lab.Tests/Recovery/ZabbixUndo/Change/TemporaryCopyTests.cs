using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>The copy without large tables, with each kind of backup set and table. Run it on each generation.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class TemporaryCopyTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Stanza = "--stanza=zabbix-cluster";
    private const string Macro = "SELECT value FROM globalmacro WHERE globalmacroid = 900";
    private const string Tables =
        """
        SET ROLE zabbix;
        INSERT INTO globalmacro (globalmacroid, macro, value) VALUES (900, '{$COPY}', 'right');
        CREATE TABLE history_days (itemid bigint, clock int, value text) PARTITION BY RANGE (clock);
        CREATE TABLE first_day PARTITION OF history_days DEFAULT TABLESPACE cold;
        INSERT INTO history_days SELECT 1, i, repeat('x', 300) FROM generate_series(1, 12000) i;
        INSERT INTO history_text SELECT 1, extract(epoch FROM now()), repeat('x', 300), i
        FROM generate_series(1, 12000) i
        """;

    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private string _leader = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
        foreach (var host in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await Lab.ExecCheckedAsync(host.Name, "install", "-d", "-o", "postgres", "/srv/cold");
        }

        await Lab.QueryAsync(_leader, "zabbix", "CREATE TABLESPACE cold OWNER zabbix LOCATION '/srv/cold'");
        await QueryAsync(Tables);
    }

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Fact]
    public async Task One_restore_without_history_serves_all_transactions_across_a_switchover()
    {
        var hasBlocks = !(await _pgBackRest.RunAsync(_leader, "info", "--output=json"))
            .Output.Contains("\"version\":\"2.45\"", StringComparison.Ordinal);
        string[] bundled = hasBlocks ? ["--repo1-bundle", "--repo1-block"] : ["--repo1-bundle"];
        foreach (var type in (string[])["full", "diff", "incr"])
        {
            await QueryAsync("UPDATE history_days SET value = 'y' WHERE clock = 1; UPDATE items SET name = name "
                + "WHERE itemid % 100 = 0");
            await BackUpAsync([$"--type={type}", .. bundled]);
        }

        await RemoveHistoryFromRepositoryAsync();
        await QueryAsync("DELETE FROM history_days WHERE clock % 7 = 0; DELETE FROM history_text WHERE ns % 7 = 0");
        await Lab.QueryAsync(_leader, "zabbix", "VACUUM");

        // The commit record lists each stale cache entry, so this one covers several pages.
        const string LongCommit = "DO $$ BEGIN FOR i IN 1..150 LOOP "
            + "EXECUTE format('CREATE TYPE t%s AS (a int, b int, c int)', i); "
            + "END LOOP; END $$";
        List<string> transactions = [await ChangeAsync("a"), await ChangeAsync("b", LongCommit)];
        fixture.Session.Run("Invoke-PatroniSwitchover -Confirm:$false").Require();
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();

        // This commit is the first record of a segment, unless Zabbix writes at that moment.
        transactions.Add(await ChangeAsync("c", "DO $$ BEGIN PERFORM pg_switch_wal(); END $$"));
        await _pgBackRest.ArchiveWalAsync(_leader);
        await using var calls = await PgBackRestCalls.StartAsync(Lab);

        var undone = fixture.Session.Run($"Undo-ZabbixChange {string.Join(',', transactions)} -Confirm:$false");

        Assert.Equal([1, 1, 1], undone.Require().As<ZabbixChangeUndo>().Select(result => result.Reverted));
        Assert.Empty(undone.Warnings);
        Assert.Equal("right", await QueryAsync(Macro));
        Assert.Single(await calls.ReadAsync(), call => call.EndsWith(" restore", StringComparison.Ordinal));
        var drill = fixture.Session.Run("Test-DrReadiness recovery.drill").As<DrCheck>();
        Assert.NotEqual(CheckStatus.Pass, Assert.Single(drill).Status);
        var table = $"Restore-PgTable globalmacro -TargetXid {transactions[0]} -Confirm:$false -NewName";
        fixture.Session.Run($"{table} lean").Require();
        Assert.Equal("a", await QueryAsync("SELECT value FROM lean WHERE globalmacroid = 900"));
        var full = fixture.Session.Run($"{table} whole -FullCopy").SingleError;
        Assert.StartsWith("RestoreDrillFailed,", full.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_values_come_back_after_their_table_was_rewritten_and_other_rows_are_an_error()
    {
        const string Values = "SELECT count(*), sum(hashtext(value)) FROM history_text WHERE clock < 1000";
        await QueryAsync(
            """
            INSERT INTO history_text (itemid, clock, value, ns)
            SELECT (SELECT min(itemid) FROM items), n, 'value ' || n, 0 FROM generate_series(1, 240) n;
            CREATE TABLE notes AS SELECT generate_series(1, 9) n
            """);
        await BackUpAsync(["--type=full"]);
        var (start, before) = (DateTimeOffset.UtcNow, await QueryAsync(Values));
        var values = await QueryAsync(Deleting("history_text WHERE clock < 1000 AND value LIKE 'value %'"));
        var notes = await QueryAsync(Deleting("notes"));
        await Lab.QueryAsync(_leader, "zabbix", "CHECKPOINT");
        await QueryAsync("CLUSTER history_text USING history_text_pkey; ALTER TABLE notes ALTER n TYPE bigint");
        var search = $"Find-PgRecoveryTarget '{start:O}' -ArchiveWal";

        var found = fixture.Session.Run(search).Require().As<PgWalTransaction>().ToList();
        var deletion = found.Single(one => $"{one.Xid}" == values);
        var other = found.Single(one => $"{one.Xid}" == notes);

        // This range ends before the rewrite, so only the copy can name the files.
        var undone = fixture.Session.Run(
            $"Find-PgRecoveryTarget '{start:O}' '{other.Time:O}' | Where-Object Xid -in {values}, {notes} | "
            + "Undo-ZabbixChange -Confirm:$false");

        Assert.Equal(before, await QueryAsync(Values));
        Assert.Equal([0, 240], undone.As<ZabbixChangeUndo>().Select(result => result.ValuesAdded));
        var error = undone.SingleError;
        Assert.StartsWith("DeletedRowsNotRestored,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains($"transaction {notes} deleted 9 rows", error.Exception.Message, StringComparison.Ordinal);
        if (int.Parse(await QueryAsync("SHOW server_version_num"), CultureInfo.InvariantCulture) >= 160000)
        {
            Assert.EndsWith(".history_text", Assert.Single(deletion.Changes).Table, StringComparison.Ordinal);
        }

        static string Deleting(string rows) => $"WITH gone AS (DELETE FROM {rows}) SELECT txid_current()";
    }

    [Fact]
    public async Task An_item_that_was_deleted_with_SQL_gets_its_values_although_a_table_of_it_was_rewritten()
    {
        await QueryAsync(
            """
            INSERT INTO hosts (hostid, host, status) VALUES (900002, 'rewritten', 1);
            INSERT INTO items (itemid, hostid, type, key_, value_type) VALUES (900002, 900002, 2, 'text', 4);
            INSERT INTO item_tag (itemtagid, itemid, tag) VALUES (900002, 900002, 'tag');
            INSERT INTO history_text SELECT 900002, extract(epoch FROM now()) - n, 'v', 0 FROM generate_series(1, 7) n
            """);
        await BackUpAsync(["--type=full"]);
        var xid = await QueryAsync(
            "WITH tags AS (DELETE FROM item_tag WHERE itemid = 900002), "
            + "gone AS (DELETE FROM items WHERE itemid = 900002) SELECT txid_current()");
        await QueryAsync("DELETE FROM history_text WHERE itemid = 900002");

        // The undo reads the WAL of a few seconds around the deletion, which must not show the rewrite.
        await Task.Delay(TimeSpan.FromSeconds(7));
        await QueryAsync("CLUSTER item_tag USING item_tag_pkey");
        await _pgBackRest.ArchiveWalAsync(_leader);

        fixture.Session.Run($"Undo-ZabbixChange {xid} -Confirm:$false").Require();

        Assert.Equal("7", await QueryAsync("SELECT count(*) FROM history_text WHERE itemid = 900002"));
    }

    [Fact]
    public async Task Where_that_copy_cannot_be_read_another_is_made_and_a_warning_says_why()
    {
        await BackUpAsync("--type=diff");
        var locked = await ChangeAsync("a", "LOCK TABLE hosts");
        await QueryAsync("ALTER TABLE history_days RENAME TO history_aside");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var undone = fixture.Session.Run($"Undo-ZabbixChange {locked} -Confirm:$false").Require();
        var renamed = fixture.Session
            .Run($"Restore-PgTable history_days -NewName old_days -TargetXid {locked} -Confirm:$false").Require();

        Assert.Contains("lock timeout", Assert.Single(undone.Warnings), StringComparison.Ordinal);
        Assert.Equal("right", await QueryAsync(Macro));
        Assert.Contains("table first_day was left out", Assert.Single(renamed.Warnings), StringComparison.Ordinal);
        Assert.Equal("12000", await QueryAsync("SELECT count(*) FROM old_days"));
    }

    private Task<CommandOutcome> BackUpAsync(params string[] options) =>
        _pgBackRest.RunAsync(_leader, [Stanza, "backup", "--start-fast", .. options]);

    // A restore that reads one of these files fails. They are too large for a bundle.
    private async Task RemoveHistoryFromRepositoryAsync()
    {
        var files = await QueryAsync(
            "SELECT pg_relation_filenode('first_day') || '|' || pg_relation_filenode(tableoid) "
                + "FROM history_text WHERE itemid = 1 LIMIT 1");
        var listed = await _pgBackRest.RunAsync(
            _leader, Stanza, "repo-ls", "--log-level-console=off", "--recurse",
            $@"--filter=/({files})(\.[a-z]+)?$", "backup");
        var paths = listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.True(paths.Length >= 2, listed.Output);
        foreach (var path in paths)
        {
            await _pgBackRest.RunAsync(_leader, Stanza, "repo-rm", $"backup/{path}");
        }
    }

    private Task<string> ChangeAsync(string value, string more = "") => QueryAsync(
        $"BEGIN; UPDATE globalmacro SET value = '{value}' WHERE globalmacroid = 900; {more}; "
            + "SELECT txid_current(); COMMIT");

    private Task<string> QueryAsync(string query) =>
        Lab.QueryAsync(_leader, "zabbix", $"SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {query}");
}
