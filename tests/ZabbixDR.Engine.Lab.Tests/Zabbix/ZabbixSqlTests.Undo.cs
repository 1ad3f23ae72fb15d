using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

public sealed partial class ZabbixSqlTests
{
    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Each_rule_of_uniqueness_fits_the_schema(string version)
    {
        const string Each = """
            SELECT replace(format(
                'SELECT %s, (%s)::text FROM %I one %s LIMIT 0', scope, name, relname, joined), '@', 'public')
            FROM unique_rules \gexec
            SELECT count(*) > 40 FROM unique_rules
            """;
        var server = await postgres.CreateAsync(version);

        Assert.Equal("t", await postgres.QueryAsync(server.Database, EmbeddedText.Read("unique-rules.sql") + Each));
    }

    // Rule 500 has the rule prototype 501. Discovery has made the rule 510 of it, which has found an item and a host.
    [Theory]
    [InlineData("7.4")]
    [InlineData("8.0")]
    public async Task A_discovered_rule_comes_back_with_its_prototypes_and_with_what_they_have_discovered(
        string version)
    {
        const string Nested = """
            INSERT INTO items (itemid, hostid, flags, key_, value_type) VALUES (500, 11, 1, 'databases', 4),
                (501, 11, 3, 'spaces[{#DB}]', 4), (502, 11, 2, 'size[{#DB},{#TS}]', 3), (510, 11, 5, 'spaces[b]', 4),
                (511, 11, 6, 'size[b,{#TS}]', 3), (512, 11, 4, 'size[b,x]', 3);
            INSERT INTO item_discovery (itemdiscoveryid, itemid, parent_itemid, lldruleid) VALUES (501, 501, NULL, 500),
                (502, 502, NULL, 501), (510, 510, 501, NULL), (511, 511, 502, 510), (512, 512, 511, NULL);
            INSERT INTO hosts (hostid, flags, host, name)
            VALUES (50, 2, '{#DB}-{#TS}', '{#DB}-{#TS}'), (51, 6, 'b-{#TS}', 'b-{#TS}'), (52, 4, 'b-x', 'b-x');
            INSERT INTO host_discovery (hostid, parent_hostid, lldruleid)
            VALUES (50, NULL, 501), (51, 50, 510), (52, 51, NULL);
            INSERT INTO lld_macro_export VALUES (1, 510, '{#DB}', 'b');
            INSERT INTO history_uint VALUES (512, 1700000000, 42, 0);
            """;
        const string Caches = """
            INSERT INTO host_template_cache SELECT hostid, hostid FROM hosts WHERE hostid >= 50;
            INSERT INTO item_template_cache SELECT itemid, hostid FROM items WHERE itemid >= 500 AND flags & 1 = 0;
            INSERT INTO items (itemid, hostid, flags, key_) VALUES (402, 10, 2, 'size[{#DB},{#TS}]');
            UPDATE items SET templateid = 402 WHERE itemid = 502;
            INSERT INTO item_template_cache VALUES (402, 10), (502, 10), (511, 10), (512, 10)
            """;
        const string Deletion = """
            DELETE FROM hosts WHERE hostid = 52; DELETE FROM hosts WHERE hostid = 51;
            DELETE FROM item_discovery WHERE lldruleid = 510; DELETE FROM items WHERE itemid >= 510
            """;
        var change = await SampleChange.MakeAsync(
            postgres, version, Deletion, Nested + (version == "8.0" ? Caches : ""));
        await change.QueryAsync("DELETE FROM history_uint WHERE itemid = 512");

        await change.UndoAsync();

        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Fact]
    public async Task An_equal_tag_is_back_already_and_a_namesake_with_another_expression_is_no_duplicate()
    {
        var change = await SampleChange.MakeAsync(
            postgres, "7.0", "DELETE FROM host_tag; DELETE FROM functions; DELETE FROM triggers");
        await change.QueryAsync("""
            INSERT INTO host_tag (hosttagid, hostid, tag, value) VALUES (2, 11, 'rack', '7');
            INSERT INTO triggers (triggerid, description, expression) VALUES (202, 'high load', '{302}>5');
            INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES (302, 101, 202, 'min', '$')
            """);

        var result = await change.UndoAsync();

        Assert.Equal((2, "web01"), (result.Rows, Assert.Single(result.Owners)));
        Assert.Equal("2", await change.QueryAsync("SELECT hosttagid FROM host_tag"));
    }

    // An import of a template finds its objects by their uuid, also under another name.
    [Fact]
    public async Task An_object_is_refused_while_another_of_its_kind_has_its_uuid()
    {
        string[] tables = ["items", "triggers", "graphs", "httptest", "dashboard", "valuemap", "hosts", "hstgrp"];
        var deletion = string.Concat(tables.Select(table => $"DELETE FROM {table} WHERE uuid <> '';"));
        var change = await SampleChange.MakeAsync(postgres, "7.0", deletion, Objects(900));
        await change.QueryAsync(Objects(901));

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.UndoAsync(overwrites: true));
        await change.QueryAsync("""
            UPDATE items SET flags = 2 WHERE itemid = 901; UPDATE hstgrp SET type = 1 WHERE groupid = 901;
            UPDATE triggers SET templateid = 201 WHERE triggerid = 901; UPDATE graphs SET flags = 2;
            DELETE FROM httptest; DELETE FROM dashboard; DELETE FROM valuemap; DELETE FROM hosts WHERE hostid = 901
            """);
        var result = await change.UndoAsync(overwrites: true);

        Assert.Equal(tables.Length, refusal.Finding.Split("(id 901) by its uuid").Length - 1);
        Assert.Equal(tables.Length, result.Rows);

        static string Objects(int id) => $"""
            INSERT INTO items (itemid, hostid, key_, uuid) VALUES ({id}, 10, 'n{id}', 'a');
            INSERT INTO triggers (triggerid, description, uuid) VALUES ({id}, 'n{id}', 'a');
            INSERT INTO graphs (graphid, name, uuid) VALUES ({id}, 'n{id}', 'a');
            INSERT INTO httptest (httptestid, hostid, name, uuid) VALUES ({id}, 10, 'n{id}', 'a');
            INSERT INTO dashboard (dashboardid, templateid, name, uuid) VALUES ({id}, 10, 'n{id}', 'a');
            INSERT INTO valuemap (valuemapid, hostid, name, uuid) VALUES ({id}, 10, 'n{id}', 'a');
            INSERT INTO hosts (hostid, host, name, flags, uuid) VALUES ({id}, 'n{id}', 'n{id}', 2, 'a');
            INSERT INTO hstgrp (groupid, name, uuid) VALUES ({id}, 'n{id}', 'a')
            """;
    }

    [Fact]
    public async Task A_preview_has_both_values_and_the_conflicts_but_no_secret_and_writes_nothing()
    {
        var change = await SampleChange.MakeAsync(
            postgres,
            "7.0",
            "UPDATE items SET delay = '1h', password = 'new' WHERE itemid = 101; DELETE FROM hostmacro",
            "UPDATE hostmacro SET type = 1; UPDATE items SET delay = '1m', password = 'old'");
        await change.QueryAsync("UPDATE items SET delay = '2h' WHERE itemid = 101");
        var now = await change.DumpAsync();

        var rows = Assert.Single(await change.UndoAllAsync(isPreview: true)).Preview;

        Assert.Equal(
            [
                "Revert item load delay 2h 1m", "Revert item load password ****** ******",
                "Restore macro {$PORT} value  ******",
            ],
            rows.Select(row => $"{row.Action} {row.Object} {row.Field} {row.Present} {row.Restored}"));
        Assert.All(rows, row => Assert.Equal((row.Present, row.Restored), (row.PresentText, row.RestoredText)));
        Assert.All(rows, row => Assert.Equal(("web01", row.Field == "delay"), (row.Host, row.Conflict is not null)));
        Assert.Equal(now, await change.DumpAsync());
    }

    [Theory]
    [InlineData("", "{301}>5||301")]
    [InlineData("{304}=0", "{301}>5|{304}=0|301,304")]
    public async Task An_overwritten_expression_takes_its_functions_with_it(string recovery, string expected)
    {
        const string Replace =
            "DELETE FROM functions; INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES";
        var change = await SampleChange.MakeAsync(
            postgres, "7.0", $"{Replace} (302, 101, 201, 'min', '$'); UPDATE triggers SET expression = '{{302}}>1'");
        await change.QueryAsync(
            $"{Replace} (303, 102, 201, 'max', '$'), (304, 102, 201, 'last', '$'); "
            + $"UPDATE triggers SET expression = '{{303}}>1', recovery_expression = '{recovery}'");

        await change.UndoAsync(true);

        Assert.Equal(expected, await change.QueryAsync(
            """
            SELECT expression, recovery_expression, string_agg(functionid::text, ',' ORDER BY functionid)
            FROM triggers JOIN functions USING (triggerid) GROUP BY triggerid
            """));
    }

    // Zabbix replaces the functions of a trigger when an expression changes.
    [Theory]
    [InlineData("7.0", "UPDATE config SET severity_name_4 = 'Major'")]
    [InlineData("7.4", "DELETE FROM settings WHERE name = 'severity_name_4'; "
        + "INSERT INTO settings (name, type, value_str) VALUES ('severity_name_4', 1, 'Major')")]
    public async Task A_preview_has_expressions_names_and_words_as_the_frontend_shows_them(
        string version, string renameSeverity)
    {
        const string Change =
            """
            DELETE FROM functions; UPDATE items SET key_ = 'get[http://u:secret@web]' WHERE itemid = 102;
            INSERT INTO functions (functionid, itemid, triggerid, name, parameter)
            VALUES (302, 102, 201, 'avg', '$,{$SPAN}'), (303, 101, 201, 'min', '$,5m');
            UPDATE triggers SET expression = '{302}>{$MAX} or "{303}"="\""', recovery_expression = '{303}<1',
                priority = 9, type = 1;
            INSERT INTO proxy (proxyid, name) VALUES (5, 'edge');
            UPDATE hosts SET status = 1, proxyid = 5 WHERE hostid = 11;
            UPDATE items SET type = 7 WHERE itemid = 101; UPDATE sla SET status = 0;
            UPDATE users SET roleid = 3, passwd = 'other' WHERE userid = 2
            """;
        const string Before = "UPDATE triggers SET priority = 4; INSERT INTO sla (slaid, name) VALUES (1, 'Shop')";
        var change = await SampleChange.MakeAsync(postgres, version, Change, $"{Before}; {renameSeverity}");

        var result = Assert.Single(await change.UndoAllAsync(isPreview: true));

        var rows = result.Preview.Where(row => row.Action == ZabbixUndoAction.Revert).ToList();
        Assert.Equal(
            [
                "host web01, proxyid: edge > none",
                "host web01, status: Disabled > Enabled",
                "item load, key_: get[http://u:******@web] > load",
                "item load, type: Zabbix agent (active) > Zabbix trapper",
                "sla Shop, status: Disabled > Enabled",
                """trigger high load, expression: avg(/web02/get[http://u:******@web],{$SPAN})>{$MAX} or "{303}"="""
                    + "\"\\\"\" > last(/web01/load)>5",
                "trigger high load, priority: 9 > Major",
                "trigger high load, recovery_expression: min(/web01/load,5m)<1 > ",
                "trigger high load, type: Multiple > Single",
                "user anna, passwd: ****** > ******",
                "user anna, roleid: Super admin role > User role",
            ],
            rows.Select(row => $"{row.Object}, {row.Field}: {row.PresentText} > {row.RestoredText}")
                .Order(StringComparer.Ordinal));
        Assert.Contains(rows, row => row is { Field: "roleid", Present: "3", Restored: "1" });
        Assert.Contains(rows, row => row is { Field: "expression", Restored: "{301}>5" });
        Assert.Equal(["The old password of user anna would work again."], result.Warnings);
    }

    [Fact]
    public async Task A_preview_names_the_item_or_trigger_that_a_row_belongs_to()
    {
        const string Before =
            """
            INSERT INTO triggers (triggerid, description, expression) VALUES (202, 'no ping', '{302}=0');
            INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES (302, 102, 202, 'last', '$');
            INSERT INTO trigger_depends (triggerdepid, triggerid_down, triggerid_up) VALUES (1, 201, 202);
            INSERT INTO trigger_tag (triggertagid, triggerid, tag, value) VALUES (1, 201, 'scope', 'speed');
            INSERT INTO item_tag (itemtagid, itemid, tag, value) VALUES (1, 101, 'component', 'cpu');
            INSERT INTO item_preproc (item_preprocid, itemid, type, error_handler) VALUES (1, 101, 1, 1)
            """;
        const string Change =
            """
            DELETE FROM trigger_depends; DELETE FROM trigger_tag; DELETE FROM item_tag;
            UPDATE item_preproc SET error_handler = 0
            """;
        var change = await SampleChange.MakeAsync(postgres, "7.0", Change, Before);

        var result = Assert.Single(await change.UndoAllAsync(isPreview: true));

        Assert.Equal(
            [
                "web01, dependency of trigger high load on trigger web02: no ping: ",
                "web01, preprocessing step of item load: Discard value",
                "web01, tag component of item load: cpu",
                "web01, tag scope of trigger high load: speed",
            ],
            result.Preview.Select(row => $"{row.Host}, {row.Object}: {row.RestoredText}")
                .Order(StringComparer.Ordinal));
    }

    // TimescaleDB keeps a batch as a row with a plain itemid, in a table with columns of this type.
    [Fact]
    public async Task A_deleted_batch_selects_the_values_of_its_item_on_a_server_that_can_read_them()
    {
        var change = await SampleChange.MakeAsync(
            postgres,
            "7.0",
            "DELETE FROM batches; DELETE FROM history_uint WHERE itemid = 102",
            """
            CREATE DOMAIN compressed_data AS text; CREATE TABLE batches (itemid bigint, clock compressed_data);
            INSERT INTO batches VALUES (101, ''); GRANT SELECT ON batches TO PUBLIC
            """);
        await change.QueryAsync("DELETE FROM history_uint");
        var deleted = ValueSelection.Deleted(2);

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.MergeAsync((_, _) => deleted));
        var result = await change.MergeAsync(
            (_, _) => deleted with { Choice = $"SET timescaledb.license = timescale; {deleted.Choice}" });

        Assert.Contains("cannot read compressed chunks", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((2, 2), (result.Found, result.Added));
    }

    // The sample overrides the periods of its items, with Zabbix's default of 31 days.
    [Theory]
    [InlineData("7.0", "UPDATE config SET hk_history_global = 0")]
    [InlineData("7.4", "UPDATE settings SET value_int = 0 WHERE name = 'hk_history_global'")]
    public async Task Only_a_storage_period_that_is_still_too_short_gives_a_warning(string version, string endOverride)
    {
        var change = await SampleChange.MakeAsync(
            postgres, version, "UPDATE items SET history = CASE itemid WHEN 101 THEN '2w' ELSE '90d' END");
        var (recent, old) = (await change.WarnOfExpiryAsync(days: 20), await change.WarnOfExpiryAsync(days: 40));
        await change.QueryAsync(endOverride);
        var own = await change.WarnOfExpiryAsync(days: 20);

        Assert.Empty(recent);
        Assert.Contains("it is 31d for 2 items.", Assert.Single(old), StringComparison.Ordinal);
        Assert.Contains("it is 2w for item 101.", Assert.Single(own), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Values_among_existing_ones_come_back_once_to_a_table_without_a_key()
    {
        var change = await SampleChange.MakeAsync(
            postgres,
            "7.0",
            "DELETE FROM history_uint WHERE ns % 3 = 1 OR clock > 400000",
            """
            ALTER TABLE history_uint DROP CONSTRAINT history_uint_pkey;
            INSERT INTO history_uint SELECT 101 + n % 2, n / 8 * 200, n, n FROM generate_series(1, 30000) n
            """);

        var result = await change.MergeAsync((_, _) => ValueSelection.Of([101, 102]));

        Assert.Equal(30002, result.Found);
        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Fact]
    public async Task Values_wait_for_a_held_lock_and_none_is_lost_between_slices()
    {
        var change = await SampleChange.MakeAsync(
            postgres,
            "7.0",
            "DELETE FROM history_uint",
            "INSERT INTO history_uint SELECT 101 + n % 2, n % 7 * 500000, n, n FROM generate_series(1, 9000) n");
        var holding = change.QueryAsync("BEGIN; LOCK history_uint IN EXCLUSIVE MODE; SELECT pg_sleep(3); COMMIT");

        var result = await change.MergeAsync((_, _) => ValueSelection.Deleted(9002));
        await holding;

        Assert.Equal(9002, result.Added);
        Assert.Equal(change.Before, await change.DumpAsync());
    }
}
