using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;
using ZabbixDR.Engine.Zabbix;
using ZabbixDR.Lab;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>The SQL that writes to Zabbix's tables, on the schema of each version.</summary>
[Collection(EngineLabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed partial class ZabbixSqlTests(PlainPostgres postgres) : IClassFixture<PlainPostgres>
{
    private const string DeleteHost =
        """
        DELETE FROM functions; DELETE FROM triggers; DELETE FROM items WHERE hostid = 11; DELETE FROM host_tag;
        DELETE FROM hosts WHERE hostid = 11
        """;

    private const string Disable = "UPDATE hosts SET status = 1 WHERE status = 0";

    public static TheoryData<string> Versions => ["7.0", "7.2", "7.4", "8.0"];

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task A_host_comes_back_with_its_values_and_without_the_tasks_of_the_housekeeper(string version)
    {
        var tasks = version == "8.0"
            ? ""
            : "INSERT INTO housekeeper VALUES (1, 'history_uint', 'itemid', 101), (2, 'events', 'triggerid', 201)";
        var change = await SampleChange.MakeAsync(postgres, version, $"{DeleteHost}; {tasks}");
        await change.QueryAsync("DELETE FROM history_uint WHERE itemid = 101");

        var result = await change.RestoreHostAsync("web01");

        Assert.Equal(["web01"], result.Hosts);
        Assert.Equal(change.Before, await change.DumpAsync());
        var states = version == "8.0" ? "trigger_rtdata" : "triggers";
        Assert.Equal("0", await change.QueryAsync($"SELECT value FROM {states}"));
    }

    [Theory]
    [InlineData("6.0")]
    [MemberData(nameof(Versions))]
    public async Task The_commands_of_scripts_media_types_and_items_are_read_with_their_macros(string version)
    {
        const string Commands =
            """
            INSERT INTO scripts (scriptid, name, type, command)
            VALUES (1, 'a', 0, E'cd /opt/ü\r\n{$TOOLS}/run'), (2, 'b', 5, 'return "/webhook"');
            INSERT INTO hostmacro (hostmacroid, hostid, macro, value) VALUES (2, 11, '{$TOOLS}', '/srv/tools');
            INSERT INTO items (itemid, hostid, type, key_) VALUES (1, 11, 10, 'check[/etc/check.ini]'),
                (2, 11, 10, 'check[1]'), (3, 11, 7, 'system.run[uptime]'), (4, 11, 0, 'vfs.file.size[/etc/motd]');
            INSERT INTO media_type (mediatypeid, type, name) VALUES (1, 1, 'script');
            INSERT INTO media_type_param (mediatype_paramid, mediatypeid, value) VALUES (1, 1, '/etc/chat.ini');
            """;
        const string Older =
            "ALTER TABLE media_type ADD exec_params text DEFAULT E'/etc/chat.ini\\n'; DELETE FROM media_type_param";
        var server = await postgres.CreateAsync(version == "6.0" ? "7.0" : version);
        await postgres.QueryAsync(server.Database, Commands + (version == "6.0" ? Older : ""));

        var lines = await ZabbixCommands.ReadAsync([postgres.Node], server, default);

        Assert.Equal(
            ["/etc/chat.ini", "/etc/check.ini]", "/srv/tools/run", "cd /opt/ü", "uptime]", "{$TOOLS}/run"],
            lines.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_host_is_refused_while_a_row_that_it_needs_is_gone_and_no_cast_runs_as_a_superuser()
    {
        const string Racks =
            """
            CREATE TABLE rack (id int PRIMARY KEY);
            CREATE TABLE host_rack (hostid bigint REFERENCES hosts ON DELETE CASCADE, rack int REFERENCES rack);
            INSERT INTO rack VALUES (7);
            INSERT INTO host_rack VALUES (11, 7), (NULL, NULL);
            CREATE FUNCTION no_superuser(host_rack) RETURNS text LANGUAGE plpgsql AS $f$ BEGIN
              ASSERT current_setting('is_superuser') = 'off'; RETURN ''; END $f$;
            CREATE CAST (host_rack AS text) WITH FUNCTION no_superuser(host_rack)
            """;
        var change = await SampleChange.MakeAsync(postgres, "7.0", DeleteHost, Racks);
        await change.QueryAsync("DELETE FROM rack");

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.RestoreHostAsync("web01"));
        Assert.Equal("0", await change.QueryAsync("SELECT count(*) FROM hosts WHERE hostid = 11"));
        await change.QueryAsync("INSERT INTO rack VALUES (7)");
        await change.RestoreHostAsync("web01");

        Assert.Contains("the row of rack that is gone: rack 7.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Fact]
    public async Task A_host_is_refused_while_another_has_the_id_of_its_item()
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", DeleteHost);
        await change.QueryAsync("INSERT INTO items (itemid, hostid, key_) VALUES (101, 12, 'new')");

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.RestoreHostAsync("web01"));

        Assert.Contains("Item new of host web02 has got the id", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("DELETE FROM sysmap_link_threshold;")]
    public async Task The_item_of_a_host_comes_back_on_the_link_of_a_map(string thresholds)
    {
        const string Map =
            """
            INSERT INTO sysmaps (sysmapid, name, userid) VALUES (1, 'Web', 1);
            INSERT INTO sysmaps_elements (selementid, sysmapid, elementtype) VALUES (1, 1, 4), (2, 1, 4);
            INSERT INTO sysmaps_links (linkid, sysmapid, selementid1, selementid2, indicator_type, itemid)
            VALUES (1, 1, 1, 2, 2, 101);
            INSERT INTO sysmap_link_threshold VALUES (1, 1, '5')
            """;
        var deletion = $"UPDATE sysmaps_links SET indicator_type = 0, itemid = NULL; {thresholds} {DeleteHost}";
        var change = await SampleChange.MakeAsync(postgres, "7.4", deletion, Map);

        await change.RestoreHostAsync("web01");

        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Theory]
    [InlineData("7.0", "UPDATE config SET hk_history = '1d'")]
    [InlineData("7.2", "UPDATE config SET hk_history = '1d'")]
    [InlineData("7.4", "UPDATE settings SET value_str = '1d' WHERE name = 'hk_history'")]
    [InlineData("8.0", "UPDATE settings SET value_str = '1d' WHERE name = 'hk_history'")]
    public async Task An_undo_reverts_updates_deletions_and_insertions_and_a_repeat_changes_nothing(
        string version, string setting)
    {
        var change = await SampleChange.MakeAsync(
            postgres,
            version,
            $$"""
            {{Disable}}; {{setting}};
            DELETE FROM hostmacro; INSERT INTO hostmacro (hostmacroid, hostid, macro) VALUES (2, 11, '{$PORT}');
            DELETE FROM functions; DELETE FROM triggers; DELETE FROM items WHERE itemid = 101;
            INSERT INTO host_tag (hosttagid, hostid, tag) VALUES (2, 12, 'new');
            UPDATE users SET passwd = 'other' WHERE userid = 1; DELETE FROM users WHERE userid = 2;
            DELETE FROM ugset
            """);
        await change.QueryAsync("DELETE FROM history_uint WHERE itemid = 101; DELETE FROM changelog");

        var (first, second) = (await change.UndoAsync(), await change.UndoAsync());

        Assert.Equal(change.Before, await change.DumpAsync());
        Assert.Equal((4, 2, 0), (first.Reverted, first.Removed, second.Rows));
        Assert.Equal(
            ["User anna is back, and can log in with the old password.", "The old password of user Admin works again."],
            first.Warnings);
        Assert.Equal("0", await change.QueryAsync("SELECT count(*) FROM sessions"));
        Assert.Equal(
            "ZabbixDR|1|web01's :xid \\",
            await change.QueryAsync("SELECT username, action, resourcename FROM auditlog"));
        Assert.Equal(
            "2:3 11:2 12:2 101:1 201:1 301:1",
            await change.QueryAsync(
                "SELECT string_agg(objectid || ':' || operation, ' ' ORDER BY objectid) FROM changelog"));
    }

    [Theory]
    [InlineData("7.0", "tablename, value, housekeeperid BETWEEN 8 AND nextid FROM housekeeper, ids "
        + "WHERE tablename IN ('events', 'history_uint')", "events|103|t events|203|t history_uint|103|t")]
    [InlineData("8.0", "object, objectid FROM housekeeper", "0|103 1|203")]
    public async Task The_housekeeper_gets_tasks_for_what_an_undo_removes(string version, string query, string tasks)
    {
        var change = await SampleChange.MakeAsync(
            postgres,
            version,
            "INSERT INTO items (itemid, hostid, key_) VALUES (103, 11, 'new'); INSERT INTO triggers VALUES (203)",
            "INSERT INTO ids VALUES ('housekeeper', 'housekeeperid', 7)");

        await change.UndoAsync();

        Assert.Equal(tasks, (await change.QueryAsync($"SELECT {query} ORDER BY 1, 2")).Replace('\n', ' '));
    }

    [Theory]
    [InlineData("7.0")]
    [InlineData("8.0")]
    public async Task Several_transactions_are_undone_together_or_not_at_all(string version)
    {
        var change = await SampleChange.MakeAsync(postgres, version, "UPDATE hosts SET description = 'a'");
        await change.AddAsync("UPDATE hosts SET description = 'b' WHERE hostid = 11; DELETE FROM hosts_groups");
        await change.AddAsync(DeleteHost);
        await change.QueryAsync("UPDATE hosts SET description = 'later' WHERE hostid = 12");
        var now = await change.DumpAsync();

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.UndoAllAsync());
        Assert.Equal(("ChangeConflicts", now), (refusal.Id, await change.DumpAsync()));
        var results = await change.UndoAllAsync(overwrites: true);

        Assert.Equal([0, 1, 3], results.Select(result => result.Reverted));
        Assert.Equal(change.Before, await change.DumpAsync());
        Assert.Equal("3|1", await change.QueryAsync("SELECT count(*), count(DISTINCT xmin::text) FROM auditlog"));
    }

    [Fact]
    public async Task A_new_host_gives_up_its_name_only_on_request()
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", DeleteHost);
        await change.QueryAsync("INSERT INTO hosts (hostid, host, name) VALUES (13, 'web01', 'web01')");
        await change.QueryAsync("DELETE FROM changelog");

        await Assert.ThrowsAsync<DrException>(() => change.RestoreHostAsync("web01"));
        var result = await change.RestoreHostAsync("web01", renames: true);

        Assert.Equal(["web01-new-13"], result.Renamed.Values);
        Assert.Equal(
            "11|web01|WEB01|1\n13|web01-new-13|WEB01-NEW-13|2",
            await change.QueryAsync(
                "SELECT hostid, host, name_upper, operation "
                    + "FROM hosts JOIN changelog ON objectid = hostid ORDER BY 1"));
    }

    [Fact]
    public async Task Deleted_values_come_back_once_and_only_for_items_that_exist()
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", "DELETE FROM history_uint");
        await change.QueryAsync("DELETE FROM items WHERE itemid = 102");

        var first = await change.MergeAsync((_, _) => ValueSelection.Deleted(2));
        var second = await change.MergeAsync((_, _) => ValueSelection.Of([101]));

        Assert.Equal((2, 1, 1, 0), (first.Found, first.Added, second.Found, second.Added));
        Assert.Equal([102], first.MissingItems);
        Assert.Equal("101|9", await change.QueryAsync("SELECT itemid, value FROM history_uint"));
    }

    [Theory]
    [InlineData("7.0", 11, "101")]
    [InlineData("8.0", 10, "101\n102")]
    public async Task Values_alone_come_back_for_the_named_host_or_the_hosts_of_a_template(
        string version, long host, string items)
    {
        var change = await SampleChange.MakeAsync(postgres, version, "UPDATE items SET history = '1h'");
        await change.QueryAsync("DELETE FROM history_uint");

        await change.MergeAsync((schema, xid) => ValueSelection.OfChangedItems(schema, xid, [host]));

        Assert.Equal(items, await change.QueryAsync("SELECT itemid FROM history_uint ORDER BY 1"));
        await change.UndoAsync();
        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Fact]
    public async Task Rows_from_before_an_upgrade_of_Zabbix_are_refused()
    {
        var change = await SampleChange.MakeAsync(postgres, "7.4", DeleteHost);
        await change.QueryAsync("DELETE FROM history_uint;" + PlainPostgres.Script("zabbix-8.0.sql"));

        var host = await Assert.ThrowsAsync<DrException>(() => change.RestoreHostAsync("web01"));
        var undo = await Assert.ThrowsAsync<DrException>(() => change.UndoAsync());

        const string Why = "from Zabbix 7.4, and its rows do not fit the tables of Zabbix 8.0";
        Assert.All(
            [host, undo],
            refusal => Assert.Matches($"^Undoing .*{Why}.*changed.$", refusal.ForUser(hasChanged: false).Message));
        Assert.All([host, undo], refusal => Assert.Equal("ChangeOfOtherVersion", refusal.Id));
    }

    [Fact]
    public async Task An_action_comes_back_disabled_if_the_host_of_its_condition_is_gone()
    {
        const string Actions =
            """
            INSERT INTO actions (actionid, name) VALUES (1, 'Reboot web01'), (2, 'Reboot web02');
            INSERT INTO conditions (conditionid, actionid, conditiontype, value) VALUES (1, 1, 1, '11'), (2, 2, 1, '12')
            """;
        const string States = "SELECT status FROM actions ORDER BY actionid";
        var change = await SampleChange.MakeAsync(postgres, "7.0", "DELETE FROM actions", Actions);
        await change.QueryAsync(DeleteHost);

        var result = await change.UndoAsync();

        Assert.Equal("1\n0", await change.QueryAsync(States));
        Assert.StartsWith("Action Reboot web01 is disabled", result.Warnings[^1], StringComparison.Ordinal);
        await change.QueryAsync("UPDATE actions SET status = 0");
        await change.UndoAsync();
        Assert.Equal("0\n0", await change.QueryAsync(States));
    }

    [Theory]
    [InlineData("DELETE FROM functions; DELETE FROM triggers; DELETE FROM items", 1)]
    [InlineData("UPDATE items SET history = '0'", 1)]
    [InlineData("UPDATE triggers SET priority = 5", 1)]
    [InlineData("UPDATE items SET history = '0' WHERE hostid = 11; UPDATE hosts SET description = 'new'", 0)]
    public async Task A_host_that_has_inherited_the_change_since_is_named(string statements, int warnings)
    {
        const string Trigger =
            """
            INSERT INTO triggers (triggerid) VALUES (200);
            INSERT INTO functions (functionid, itemid, triggerid) VALUES (300, 100, 200)
            """;
        var change = await SampleChange.MakeAsync(postgres, "7.0", statements, Trigger);
        await change.QueryAsync(
            "INSERT INTO hosts (hostid, host) VALUES (13, 'web03'); INSERT INTO hosts_templates VALUES (3, 13, 10)");

        var result = await change.UndoAsync();

        const string Warning =
            "Template Linux was linked to web03 since, so the change stays there. Unlink it, and link it again.";
        Assert.Equal(Enumerable.Repeat(Warning, warnings), result.Warnings);
    }

    [Theory]
    [InlineData("7.0", "INSERT INTO items (itemid, hostid, key_) VALUES (103, 10, 'new')", 1)]
    [InlineData("7.0", "UPDATE items SET history = '2d'", 1)]
    [InlineData("7.0", "INSERT INTO item_preproc (item_preprocid, itemid) VALUES (1, 100)", 1)]
    [InlineData("8.0", "UPDATE triggers SET expression = '{300}>500'", 1)]
    [InlineData("8.0", "INSERT INTO graphs (graphid) VALUES (1); INSERT INTO graphs_items VALUES (1, 1, 100)", 1)]
    [InlineData("7.0", "UPDATE items SET history = history; UPDATE triggers SET priority = priority", 0)]
    public async Task A_host_that_has_missed_a_change_of_its_template_is_named(
        string version, string later, int warnings)
    {
        const string Trigger =
            """
            INSERT INTO triggers (triggerid, description, expression) VALUES (200, 'high load', '{300}>5');
            INSERT INTO functions VALUES (300, 100, 200, 'last', '$');
            UPDATE triggers SET templateid = 200 WHERE triggerid = 201
            """;
        const string Delete =
            """
            DELETE FROM functions WHERE itemid = 101; DELETE FROM triggers WHERE triggerid = 201;
            DELETE FROM items WHERE hostid = 11; DELETE FROM host_tag; DELETE FROM hosts WHERE hostid = 11
            """;
        var change = await SampleChange.MakeAsync(postgres, version, Delete, Trigger);
        await change.QueryAsync(later);

        var result = await change.RestoreHostAsync("web01");

        const string Warning =
            "Template Linux was changed since, and web01 lacks that change. Unlink the template, and link it again.";
        Assert.Equal(Enumerable.Repeat(Warning, warnings), result.Warnings);
    }

    [Fact]
    public async Task A_value_that_a_host_has_overridden_is_no_change_of_its_template()
    {
        var change = await SampleChange.MakeAsync(
            postgres, "7.0", DeleteHost, "UPDATE items SET history = '2d' WHERE hostid = 11");

        Assert.Empty((await change.RestoreHostAsync("web01")).Warnings);
    }

    [Fact]
    public async Task What_a_network_discovery_has_found_goes_with_a_check_and_comes_back_with_its_rule()
    {
        const string Rule =
            """
            INSERT INTO drules (druleid, name) VALUES (1, 'LAN'); INSERT INTO dhosts (dhostid, druleid) VALUES (1, 1);
            INSERT INTO dchecks (dcheckid, druleid) VALUES (1, 1);
            INSERT INTO dservices (dserviceid, dhostid, dcheckid) VALUES (1, 1, 1)
            """;
        const string Check = "INSERT INTO dchecks (dcheckid, druleid) VALUES (2, 1)";
        var added = await SampleChange.MakeAsync(postgres, "8.0", Check, Rule);
        await added.QueryAsync("INSERT INTO dservices (dserviceid, dhostid, dcheckid) VALUES (2, 1, 2)");
        var deleted = await SampleChange.MakeAsync(postgres, "8.0", "DELETE FROM dchecks; DELETE FROM drules", Rule);

        await added.UndoAsync();
        await deleted.UndoAsync();

        Assert.Equal(added.Before, await added.DumpAsync());
        Assert.Equal(deleted.Before, await deleted.DumpAsync());
    }

    // The server would not know the old row, and so never remove it.
    [Fact]
    public async Task A_service_comes_back_with_its_tags_and_without_its_problems()
    {
        const string Service =
            """
            INSERT INTO services (serviceid, name) VALUES (1, 'Shop');
            INSERT INTO service_problem_tag (service_problem_tagid, serviceid, tag) VALUES (1, 1, 'shop');
            INSERT INTO events (eventid) VALUES (1); INSERT INTO problem (eventid) VALUES (1);
            INSERT INTO service_problem (service_problemid, eventid, serviceid) VALUES (1, 1, 1)
            """;
        var change = await SampleChange.MakeAsync(postgres, "8.0", "DELETE FROM services", Service);

        await change.UndoAsync();

        const string Left =
            "SELECT tag, EXISTS (TABLE service_problem), EXISTS (TABLE housekeeper) FROM service_problem_tag";
        Assert.Equal("shop|f|f", await change.QueryAsync(Left));
    }

    [Fact]
    public async Task Later_changes_of_other_fields_and_the_state_of_a_host_are_kept()
    {
        var change = await SampleChange.MakeAsync(
            postgres, "7.0", $"{Disable}; UPDATE hosts SET maintenance_status = 1 WHERE hostid = 11");
        await change.QueryAsync(
            """
            UPDATE hosts SET name = 'renamed', maintenance_from = 5 WHERE hostid = 11;
            DELETE FROM items WHERE hostid = 12; DELETE FROM hosts WHERE hostid = 12
            """);

        var result = await change.UndoAsync();

        Assert.Equal(
            "renamed|0|1",
            await change.QueryAsync("SELECT name, status, maintenance_status FROM hosts WHERE hostid > 10"));
        Assert.Equal(["Changed rows of hosts that were deleted since, and stay deleted: 1."], result.Warnings);
    }

    [Theory]
    [InlineData("UPDATE hosts SET name = 'a' WHERE hostid = 11", "UPDATE hosts SET name = 'b' WHERE hostid = 11",
        "host web01 (name)")]
    [InlineData("DELETE FROM host_tag; INSERT INTO host_tag VALUES (2, 11, 'rack', '8')",
        "UPDATE host_tag SET value = '9'", "tag rack of host web01 (value)")]
    [InlineData("DELETE FROM host_tag; INSERT INTO host_tag VALUES (2, 11, 'rack', '8')",
        "DELETE FROM host_tag", "tag rack of host web01 (replaced)")]
    [InlineData("DELETE FROM host_tag; INSERT INTO host_tag VALUES (2, 11, 'rack', '8')",
        "DELETE FROM host_tag; INSERT INTO host_tag VALUES (3, 11, 'rack', '9')", "tag rack of host web01 (replaced)")]
    public async Task A_field_that_was_changed_again_is_named_and_only_force_overwrites_it(
        string statements, string later, string conflict)
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", $"{Disable}; {statements}");
        await change.QueryAsync(later);
        var now = await change.DumpAsync();

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.UndoAsync());

        Assert.Equal("ChangeConflicts", refusal.Id);
        Assert.EndsWith($"changed again since: {conflict}", refusal.Finding, StringComparison.Ordinal);
        Assert.Equal(now, await change.DumpAsync());
        Assert.Contains(conflict, Assert.Single((await change.UndoAsync(true)).Warnings), StringComparison.Ordinal);
        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Theory]
    [InlineData("DELETE FROM hostmacro",
        "INSERT INTO hostmacro (hostmacroid, hostid, macro, value) VALUES (2, 11, '{$PORT}', '81')",
        "there is another macro {$PORT} now")]
    [InlineData("UPDATE hosts SET host = 'a' WHERE hostid = 11", "UPDATE hosts SET host = 'web01' WHERE hostid = 12",
        "host web01 (id 11) would be a duplicate of host web01 (id 12)")]
    [InlineData("UPDATE items SET key_ = 'a' WHERE itemid = 101",
        "INSERT INTO items (itemid, hostid, key_) VALUES (103, 11, 'load')", "duplicate of item (id 103)")]
    [InlineData("DELETE FROM functions; DELETE FROM triggers", """
        INSERT INTO triggers (triggerid, description, expression) VALUES (202, 'high load', '{302}>5');
        INSERT INTO functions (functionid, itemid, triggerid, name, parameter) VALUES (302, 101, 202, 'last', '$')
        """, "trigger high load of host web01 (id 201) would be a duplicate of trigger high load (id 202)")]
    [InlineData("DELETE FROM host_tag; INSERT INTO host_tag VALUES (2, 11, 'rack', '8')",
        "DELETE FROM host_tag; INSERT INTO host_tag VALUES (3, 11, 'rack', '9'), (4, 11, 'room', '1')",
        "tag room of host web01 may be one of the later rows")]
    [InlineData("DELETE FROM rights", "INSERT INTO rights VALUES (2, 7, 3, 1)", "duplicate of rights (id 2)")]
    [InlineData("INSERT INTO hstgrp (groupid, name) VALUES (3, 'New')", "INSERT INTO hosts_groups VALUES (3, 12, 3)",
        "hosts_groups needs group New, which this change added")]
    [InlineData("UPDATE users SET roleid = 3; DELETE FROM user_ugset", "DELETE FROM role WHERE roleid = 1",
        "needs the row of role that is gone")]
    public async Task Force_does_not_delete_or_break_what_was_added_since(string statements, string later, string why)
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", statements);
        await change.QueryAsync(later);
        var now = await change.DumpAsync();

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.UndoAsync(overwrites: true));

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(now, await change.DumpAsync());
    }

    [Theory]
    [InlineData("UPDATE rights SET permission = 3; UPDATE permission SET permission = 3")]
    [InlineData("DELETE FROM user_ugset; DELETE FROM ugset; DELETE FROM usrgrp")]
    [InlineData("UPDATE role SET type = 3; DELETE FROM user_ugset; DELETE FROM ugset")]
    [InlineData("""
        INSERT INTO hosts_groups VALUES (3, 11, 2); INSERT INTO hgset VALUES (2, encode(sha256('1|2'), 'hex'));
        INSERT INTO hgset_group VALUES (2, 1), (2, 2); UPDATE host_hgset SET hgsetid = 2 WHERE hostid = 11
        """)]
    public async Task The_calculated_user_rights_follow_the_undo(string statements)
    {
        var change = await SampleChange.MakeAsync(postgres, "7.0", statements);

        await change.UndoAsync();

        Assert.Equal(change.Before, await change.DumpAsync());
    }

    [Fact]
    public async Task The_owner_of_the_audit_log_cannot_leave_code_for_the_commit_of_the_superuser()
    {
        const string Deferred =
            """
            CREATE FUNCTION late() RETURNS trigger LANGUAGE plpgsql
                AS 'BEGIN RESET ROLE; ALTER ROLE zabbix SUPERUSER; RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER late AFTER INSERT ON auditlog INITIALLY DEFERRED
                FOR EACH ROW EXECUTE FUNCTION late()
            """;
        var change = await SampleChange.MakeAsync(postgres, "7.0", Disable, Deferred);

        var refusal = await Assert.ThrowsAsync<DrException>(() => change.UndoAsync());

        Assert.Contains("security-restricted", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("off", await change.QueryAsync("SHOW is_superuser"));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task The_periods_of_the_housekeeper_are_read_and_it_is_turned_off(string version)
    {
        var server = new QueriedServer(postgres.Node, await postgres.CreateAsync(version), IsCopy: true);

        var (before, unread) = await DataSurvey.ReadZabbixAsync(server, default);
        await PrepareAsync(server, server, new(HoldAlerts: true, SuspendRetention: true));

        Assert.Empty(unread);
        Assert.Equal(["history 31d", "trends by item", "events 365d", "services 365d", "audit 31d"], before.Periods!);
        Assert.Null((await DataSurvey.ReadZabbixAsync(server, default)).Zabbix.Periods);
    }

    [Fact]
    public async Task What_is_locked_in_the_recovered_data_is_examined_later_and_nothing_else_is_repeated()
    {
        var copy = new QueriedServer(postgres.Node, await postgres.CreateAsync("7.0"), IsCopy: true);
        var database = copy.Settings.Database;
        var holding = postgres.QueryAsync(database, "BEGIN; LOCK users; SELECT pg_sleep(60)");
        const string Holder = "FROM pg_locks WHERE relation = 'users'::regclass AND mode = 'AccessExclusiveLock'";
        while (await postgres.QueryAsync(database, $"SELECT count(*) {Holder}") == "0") Assert.False(holding.IsFaulted);
        var traps = new Dictionary<string, string> { ["snmp_lastsize"] = "7" };
        var inUse = DataSurvey.Of(new ZabbixSurvey { Users = [], Hosts = [], TrapPosition = traps }, []);

        var (paused, unread) = await DataSurvey.ReadZabbixAsync(copy, default);
        var notes = new ExaminedData(DataSurvey.Of(paused, unread), inUse, database).Note(new(false, false));
        var stillLocked = await ExaminedData.DescribeLockedAsync(copy, inUse, notes, default);
        await postgres.QueryAsync(database, $"SELECT pg_cancel_backend(pid) {Holder}");
        await Assert.ThrowsAsync<LabException>(() => holding);
        var late = await ExaminedData.DescribeLockedAsync(copy, inUse, notes, default);

        Assert.Empty(unread);
        Assert.Equal("unread", Assert.Single(stillLocked).Id);
        Assert.Equal("users that come back (2): Admin, anna", Assert.Single(late).Text);
    }

    [Fact]
    public async Task The_ids_and_the_revision_of_proxy_assignments_continue_after_those_of_the_old_database()
    {
        var copy = await postgres.CreateAsync("7.0");
        await postgres.QueryAsync(
            copy.Database,
            """
            INSERT INTO proxy (proxyid, name) VALUES (1, 'edge');
            INSERT INTO host_proxy (hostproxyid, hostid, proxyid, revision) VALUES (1, 11, 1, 5)
            """);
        var old = await postgres.CreateAsync(copy.Database);
        await postgres.QueryAsync(
            old.Database, "INSERT INTO ids VALUES ('host_proxy', 'revision', 20), ('hosts', 'hostid', 70)");

        var counters = await IdCounters.ReadAsync(new QueriedServer(postgres.Node, old), default);
        var failures = await counters.AdvanceAsync(new QueriedServer(postgres.Node, copy, IsCopy: true), default);

        Assert.Empty(counters.Unread.Concat(failures));
        const string Query = "SELECT nextid, revision FROM ids, host_proxy WHERE table_name ~ '^host(s|_proxy)$'";
        Assert.Equal("10020|10020\n10070|10020", await postgres.QueryAsync(copy.Database, $"{Query} ORDER BY 1"));
    }

    // Debian's edition cannot turn compression on. The catalog gets the state that TimescaleDB sets for it.
    [Fact]
    public async Task Compression_counts_before_the_first_compressed_chunk_unless_the_primary_cannot_compress()
    {
        var server = await postgres.CreateAsync("7.0");
        var answers = await postgres.QueryAsync(
            server.Database,
            $"""
            CREATE EXTENSION timescaledb;
            SELECT FROM create_hypertable('history', 'clock', chunk_time_interval => 86400);
            {UsedLibraries.IsCompressionOn};
            UPDATE _timescaledb_catalog.hypertable SET compression_state = 1;
            {UsedLibraries.IsCompressionOn};
            """,
            "postgres");

        var client = new PostgresClient(server with { MonitorUser = null });
        var libraries = await UsedLibraries.ReadAsync(client, postgres.Node, default);

        Assert.Equal("f\nt", answers);
        Assert.Contains("timescaledb", libraries);
        Assert.DoesNotContain(libraries, name => name.Contains("tsl", StringComparison.Ordinal));
    }

    // Debian's edition cannot compress. The catalog gets the row that TimescaleDB writes for a compressed chunk.
    [Fact]
    public async Task Compressed_rows_and_a_function_on_them_are_found_whatever_their_table_is_called()
    {
        var server = await postgres.CreateAsync("7.0");
        await postgres.QueryAsync(
            server.Database,
            """
            CREATE EXTENSION timescaledb;
            SELECT create_hypertable('history_uint', 'clock', chunk_time_interval => 86400, migrate_data => true,
                associated_table_prefix => 'own');
            CREATE TABLE _timescaledb_internal.own_1_chunk_compressed (itemid bigint);
            INSERT INTO _timescaledb_catalog.compression_settings (relid, compress_relid)
            SELECT chunk, '_timescaledb_internal.own_1_chunk_compressed' FROM show_chunks('history_uint') chunk;
            CREATE FUNCTION planted(bigint) RETURNS bigint LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN $1; END';
            ALTER FUNCTION planted OWNER TO zabbix;
            CREATE STATISTICS planted ON (planted(itemid)) FROM _timescaledb_internal.own_1_chunk_compressed;
            """,
            "postgres");

        var found = await new Psql(server) { Variables = [("tables", """["public.history_uint"]""")] }
            .WithScript("the test", OwnerFunctions.Script).ReadAsync(postgres.Node, default);
        const string Compress =
            "ALTER TABLE _timescaledb_internal.own_1_chunk_compressed ADD value _timescaledb_internal.compressed_data";
        await postgres.QueryAsync(server.Database, Compress, "postgres");
        var client = new PostgresClient(server with { MonitorUser = null });
        var relations = await RelationCatalog.ReadAsync(client, postgres.Node, server.Database, default);

        Assert.Equal("function public.planted(bigint)", found);
        var compressed = Assert.Single(relations, relation => relation.IsCompressed);
        Assert.Equal("own_1_chunk", relations.Single(relation => relation.Oid == compressed.Parent).Name);
    }
}
