using System.Diagnostics;
using System.Globalization;
using System.Management.Automation;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A host of Zabbix that is deleted in the frontend and brought back, held against the whole database.
/// </summary>
[Collection(LabTestGroup.Name)]
public sealed class HostRestoreTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Host = "Zabbix server";
    private const string HostId = "10084";
    private const string Syncer = "configuration syncer .syn";
    private const string Discovery = "lld manager";
    private const string Restore = "param($h) Restore-ZabbixHost $h -Confirm:$false";

    // Without what changes by itself: values, the state of hosts and triggers, the time of the last discovery, logins
    // and logs. A set of host groups gets a new id.
    private const string Dump =
        """
        pg_dump --inserts --data-only -d zabbix -T 'history*' -T 'trends*' -T auditlog -T changelog -T ids -T ha_node \
            -T sessions -T '*_rtdata' -T 'event*' -T 'problem*' -T housekeeper -T profiles -T users -T interface \
            -T config -T settings -T triggers -T item_discovery -T '*hgset*' -N '_timescaledb*' 2>/dev/null |
            grep '^INSERT' | sort
        psql -XAt -d zabbix -c "SELECT to_jsonb(t) - '{value,lastchange,state,error}'::text[] FROM triggers t
            ORDER BY triggerid"
        psql -XAt -d zabbix -c "SELECT to_jsonb(d) - 'lastcheck' FROM item_discovery d ORDER BY itemdiscoveryid"
        """;

    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private readonly FrontendApi _frontend = new(fixture.Lab);
    private string _leader = "";
    private bool _isZabbix6;

    private TwoSiteLab Lab => fixture.Lab;

    private string Schema => Lab.Plan.Generation.ZabbixSchema;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        await _frontend.StartAsync();
        _leader = await Lab.LeaderAsync();
        _isZabbix6 = await QueryAsync("SELECT mandatory < 6020000 FROM dbversion") == "t";
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
    }

    public async ValueTask DisposeAsync()
    {
        await SignalAsync("CONT", Syncer);
        await SignalAsync("CONT", Discovery);
        await _frontend.StopAsync();
    }

    [Fact]
    public async Task A_host_that_was_deleted_in_the_frontend_comes_back_with_all_that_it_had()
    {
        // Discovery would add rows between the two dumps.
        await SignalAsync("STOP", Discovery);
        await using var planted = await PlantedFunctions.OnAsync(Lab, "token");
        string[] changeLog = _isZabbix6 ? [] : ["changelog"];
        await planted.OnWritesToAsync(["housekeeper", "ids", "triggers", "history_uint", .. changeLog]);
        var before = await DumpAsync();
        var values = await CountValuesAsync();
        Assert.True(values > 0);

        // The Zabbix server does not learn of the deletion before the host is back.
        await SignalAsync("STOP", Syncer);
        await _frontend.DeleteAsync("host", HostId);
        Assert.Equal("0", await QueryAsync("SELECT count(*) FROM hosts WHERE hostid = 10084"));

        // Zabbix has already begun to delete its values.
        await QueryAsync($"DELETE FROM history_uint WHERE itemid IN (SELECT itemid FROM {ZabbixRows.ItemTasks})");
        await _pgBackRest.ArchiveWalAsync(_leader);
        await planted.ForgetAsync();

        var restored = Assert.Single(
            fixture.Session.Run(Restore, Host).Require().As<ZabbixHostRestore>());

        await SignalAsync("CONT", Syncer);
        await planted.WereNotRunAsync();
        Assert.Equal([Host], restored.Hosts);
        Assert.Equal(before, await DumpAsync());
        await SignalAsync("CONT", Discovery);
        Assert.Equal("0", await QueryAsync($"SELECT count(*) FROM {ZabbixRows.ItemTasks} JOIN items USING (itemid)"));

        // The old values are back, and the server adds new ones.
        var restoredValues = await CountValuesAsync();
        Assert.True(restoredValues >= values, $"{restoredValues} of {values} values");
        await WaitForNewValueAsync();

        var again = fixture.Session.Run(Restore, Host).SingleError;
        Assert.StartsWith("HostExists,", again.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_host_with_ten_thousand_items_comes_back()
    {
        var host = await _frontend.CreateAsync("host", """{"host":"core switch","groups":[{"groupid":"2"}]}""");
        var item = await _frontend.CreateAsync(
            "item", $$"""{"hostid":"{{host}}","name":"x","key_":"x","type":2,"value_type":3}""");
        await QueryAsync(
            $"""
            INSERT INTO items SELECT copy.* FROM items, generate_series(1, 10000) n,
                jsonb_populate_record(items, jsonb_build_object('itemid', 90000000 + n, 'key_', 'x' || n)) copy
            WHERE items.itemid = {item}
            """);
        var digest =
            $"SELECT count(*), md5(string_agg(i::text, '' ORDER BY itemid)) FROM items i WHERE hostid = {host}";
        var before = await QueryAsync(digest);
        await _frontend.DeleteAsync("host", host);
        await _pgBackRest.ArchiveWalAsync(_leader);

        fixture.Session.Run(Restore, "core switch").Require();

        Assert.StartsWith("10001|", before, StringComparison.Ordinal);
        Assert.Equal(before, await QueryAsync(digest));
        await _frontend.DeleteAsync("host", host);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_host_comes_back_into_the_Zabbix_of_today()
    {
        var racks = await _frontend.CreateAsync("hostgroup", """{"name":"Racks"}""");
        var doomed = await _frontend.CreateAsync("hostgroup", """{"name":"Doomed"}""");
        var template = await _frontend.CreateAsync("template", """{"host":"T-own","groups":[{"groupid":"1"}]}""");
        var item = await _frontend.CreateAsync(
            "item", $$"""{"hostid":"{{template}}","name":"x","key_":"x","type":2,"value_type":3}""");
        var rule = await _frontend.CreateAsync(
            "discoveryrule", $$"""{"hostid":"{{template}}","name":"vm","key_":"vm","type":2}""");
        await _frontend.CreateAsync(
            "hostprototype",
            $$"""{"ruleid":"{{rule}}","host":"{#VM}","groupLinks":[{"groupid":"{{racks}}"}]}""");
        var host = await _frontend.CreateAsync(
            "host",
            $$"""
            {"host":"db01","groups":[{"groupid":"{{racks}}"},{"groupid":"{{doomed}}"}],
             "templates":[{"templateid":"{{template}}"}]}
            """);
        var (rights, hostField) = _isZabbix6 ? ("rights", "hostids") : ("hostgroup_rights", "hostids.0");
        var right = $$"""[{"id":"{{racks}}","permission":2}]""";
        var readers = await _frontend.CreateAsync("usergroup", $$"""{"name":"readers","{{rights}}":{{right}}}""");
        var newcomers = await _frontend.CreateAsync("usergroup", """{"name":"newcomers"}""");
        var reader = await CreateUserAsync("reader", readers);
        var newcomer = await CreateUserAsync("newcomer", newcomers);
        var dashboard = await _frontend.CreateAsync(
            "dashboard",
            $$"""
            {"name":"db01","pages":[{"widgets":[{"type":"problems","width":12,"height":5,
              "fields":[{"type":3,"name":"{{hostField}}","value":"{{host}}"}]}]}]}
            """);
        var maintenance = await _frontend.CreateAsync(
            "maintenance",
            $$"""
            {"name":"db01","active_since":1700000000,"active_till":1700100000,"groups":[{"groupid":"{{racks}}"}],
             "timeperiods":[{"period":3600}]}
            """);
        await QueryAsync(
            $"""
            UPDATE hosts SET maintenanceid = {maintenance}, maintenance_status = 1 WHERE hostid = {host};
            CREATE TABLE unread (hostid bigint REFERENCES hosts ON DELETE CASCADE);
            CREATE TABLE dropped (hostid bigint REFERENCES hosts ON DELETE CASCADE);
            ALTER TABLE dropped OWNER TO zabbix;
            INSERT INTO dropped VALUES ({host});
            CREATE TABLE owned (code text PRIMARY KEY, hostid bigint REFERENCES hosts ON DELETE CASCADE);
            ALTER TABLE owned OWNER TO zabbix;
            INSERT INTO owned VALUES ('A-7', {host})
            """);

        await _frontend.DeleteAsync("host", host);
        await _frontend.AskAsync("usergroup.update", $$"""{"usrgrpid":"{{readers}}","{{rights}}":[]}""");
        await _frontend.AskAsync(
            "usergroup.update", $$"""{"usrgrpid":"{{newcomers}}","{{rights}}":{{right}}}""");
        await _frontend.DeleteAsync("hostgroup", doomed);
        await _frontend.DeleteAsync("item", item);
        await _frontend.DeleteAsync("dashboard", dashboard);
        await _frontend.DeleteAsync("maintenance", maintenance);
        await QueryAsync(
            """
            SET ROLE zabbix;
            DROP TABLE dropped;
            CREATE FUNCTION no_superuser() RETURNS int LANGUAGE plpgsql AS $f$ BEGIN
              ASSERT current_setting('is_superuser') = 'off'; RETURN 1; END $f$;
            ALTER TABLE hosts ADD new varchar(10) NOT NULL DEFAULT 'today', ADD newer int DEFAULT no_superuser()
            """);
        await _pgBackRest.ArchiveWalAsync(_leader);

        var restored = fixture.Session.Run(Restore, "db01");
        var seen = new[] { await CountHostsAsync("reader"), await CountHostsAsync("newcomer") };
        var row = await QueryAsync(
            $"""
            SELECT code, new, newer, maintenanceid, maintenance_status, items.templateid
            FROM hosts JOIN items USING (hostid) JOIN owned USING (hostid) WHERE hostid = {host} AND key_ = 'x'
            """);

        await QueryAsync(
            "ALTER TABLE hosts DROP new, DROP newer; DROP FUNCTION no_superuser; DROP TABLE unread, owned");
        await _frontend.DeleteAsync("host", host);
        await _frontend.DeleteAsync("template", template);
        await _frontend.DeleteAsync("hostgroup", racks);
        await _frontend.DeleteAsync("hostgroup", doomed);
        await _frontend.AskAsync("user.delete", $"""["{reader}","{newcomer}"]""");
        await _frontend.AskAsync("usergroup.delete", $"""["{readers}","{newcomers}"]""");
        Assert.Equal([0, 1], seen);
        Assert.Equal("A-7|today|||0|", row);
        Assert.Equal(
            [
                "Rows of dropped that were not restored: 1. The table no longer exists.",
                "Host group Doomed was deleted since. It is back, without user rights.",
                "Rows of widget_field that were not restored: 1. What they belonged to in widget was deleted since.",
                "Rows of items that belong to the host itself now: 1. Its template no longer has them.",
                $"Table {Schema}.unread was not searched for rows that belonged to the host: zabbix cannot read it, or "
                    + "it is in another schema.",
            ],
            restored.Require().Warnings);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Its_problems_are_reported_again_though_the_server_reads_its_configuration_once_an_hour()
    {
        await ConfigureServersAsync("echo CacheUpdateFrequency=3600 >>");
        var group = await _frontend.CreateAsync("hostgroup", """{"name":"Racks"}""");
        var host = await _frontend.CreateAsync("host", $$"""{"host":"db01","groups":[{"groupid":"{{group}}"}]}""");
        await _frontend.CreateAsync(
            "item",
            $$"""
            {"hostid":"{{host}}","name":"x","key_":"x","type":15,"value_type":3,"delay":"1s","params":"1"}
            """);
        var trigger = await _frontend.CreateAsync(
            "trigger", """{"description":"down","expression":"last(/db01/x)>0"}""");
        foreach (var server in Lab.Plan.WithRole(LabPlan.ZabbixRole))
        {
            await Lab.ExecAsync(server.Name, "zabbix_server", "-R", "config_cache_reload");
        }

        await WaitForProblemAsync(trigger);
        await _frontend.DeleteAsync("host", host);

        // As Zabbix does it within a minute.
        await QueryAsync($"DELETE FROM problem WHERE objectid = {trigger}");
        await _pgBackRest.ArchiveWalAsync(_leader);

        fixture.Session.Run(Restore, "db01").Require();

        await WaitForProblemAsync(trigger);
        await _frontend.DeleteAsync("host", host);
        await _frontend.DeleteAsync("hostgroup", group);
        await ConfigureServersAsync("sed -i /CacheUpdateFrequency/d");
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_template_comes_back_by_its_name_and_a_name_that_is_taken_is_reported_at_once()
    {
        const string Groups = "\"groups\":[{\"groupid\":\"4\"}]";
        var template = await _frontend.CreateAsync("template", """{"host":"T-gone","groups":[{"groupid":"1"}]}""");
        var first = await _frontend.CreateAsync("host", $"{{\"host\":\"db01\",{Groups}}}");
        var second = await _frontend.CreateAsync("host", $"{{\"host\":\"db02\",{Groups}}}");
        await _frontend.DeleteAsync("template", template);
        await _frontend.AskAsync("host.delete", $"[\"{first}\",\"{second}\"]");
        var again = await _frontend.CreateAsync("host", $"{{\"host\":\"db02\",{Groups}}}");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var refused = fixture.Session.Run(Restore, "db0*").SingleError;
        var restored = fixture.Session.Run(Restore, "T-gone").Require().As<ZabbixHostRestore>();

        Assert.Contains("there is a host with the name db02", refused.Exception.Message, StringComparison.Ordinal);
        Assert.Equal(["T-gone"], Assert.Single(restored).Hosts);
        await _frontend.DeleteAsync("template", template);
        await _frontend.DeleteAsync("host", again);
    }

    // Zabbix's schema for TimescaleDB overrides the items' history period. The housekeeper then skips deleted items.
    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task A_housekeeper_that_is_at_work_does_not_delete_the_values_again()
    {
        var values = await CountValuesAsync();
        var item = await QueryAsync(
            $"SELECT min(itemid) FROM history_uint JOIN items USING (itemid) WHERE hostid = {HostId}");
        await _frontend.DeleteAsync("host", HostId);
        await _pgBackRest.ArchiveWalAsync(_leader);

        // The housekeeper reads its tasks, and then waits for this row. On a slow machine, a short lock would end
        // before the restore writes. So the lock is held until the restore has twice said that it waits.
        var hold = $"BEGIN; SELECT 1 FROM {Schema}.history_uint WHERE itemid = {item} LIMIT 1 FOR UPDATE; "
            + "SELECT pg_sleep(300)";
        var locked = Lab.ExecAsync(
            _leader, ["runuser", "-u", "postgres", "--", "psql", "-d", "zabbix", "-c", hold], TimeSpan.FromMinutes(6));
        await WaitForSessionAsync("wait_event = 'PgSleep'");
        foreach (var server in Lab.Plan.WithRole(LabPlan.ZabbixRole))
        {
            await Lab.ExecAsync(server.Name, "zabbix_server", "-R", "housekeeper_execute");
        }

        await WaitForSessionAsync("wait_event_type = 'Lock' AND query ~ '^delete from history_uint'");
        var waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reports = 0;

        var restoring = Task.Run(() => fixture.Session.RunWatching(OnProgress, Restore, Host));
        await Task.WhenAny(waiting.Task, restoring);
        var isHeldBack = !restoring.IsCompleted
            && await QueryAsync($"SELECT count(*) FROM hosts WHERE hostid = {HostId}") == "0";
        await QueryAsync("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
        await locked;

        (await restoring).Require();
        Assert.True(isHeldBack, "the restore did not wait for the housekeeper");
        await Task.Delay(TimeSpan.FromSeconds(5));
        Assert.True(await CountValuesAsync() >= values, $"{await CountValuesAsync()} of {values} values");

        void OnProgress(ProgressRecord record)
        {
            if (record.StatusDescription.Contains("housekeeper", StringComparison.Ordinal) && ++reports == 2)
            {
                waiting.SetResult();
            }
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task An_audit_log_that_tells_no_transaction_is_read_as_its_owner_and_the_WAL_tells_it()
    {
        await using var planted = await PlantedFunctions.OnAsync(Lab, "token");
        await _frontend.DeleteAsync("host", await _frontend.CreateHostsAsync("db01"));
        var transaction = await QueryAsync(
            "SELECT xmin FROM auditlog WHERE action = 2 AND resourcename = 'db01' ORDER BY clock DESC LIMIT 1");
        await _pgBackRest.ArchiveWalAsync(_leader);

        // Like a compressed chunk, a view has no xmin.
        await QueryAsync(
            """
            SET ROLE zabbix;
            ALTER TABLE auditlog RENAME TO auditlog_away;
            CREATE VIEW auditlog AS SELECT * FROM auditlog_away WHERE public.planted(clock) > 0
            """);
        await planted.ForgetAsync();

        var restored = fixture.Session.Run(Restore, "db01");

        await QueryAsync("DROP VIEW auditlog; ALTER TABLE auditlog_away RENAME TO auditlog");
        await planted.WereNotRunAsync();
        Assert.Equal(transaction, $"{Assert.Single(restored.Require().As<ZabbixHostRestore>()).Transaction}");
        await _frontend.DeleteAsync("host", await QueryAsync("SELECT hostid FROM hosts WHERE host = 'db01'"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_function_that_a_superuser_would_run_is_refused_before_the_copy_is_made()
    {
        await _frontend.DeleteAsync("host", await _frontend.CreateHostsAsync("db01"));
        await using var planted = await PlantedFunctions.OnAsync(Lab, "hosts");
        await planted.ForgetAsync();

        var refused = fixture.Session.Run("Restore-ZabbixHost db01 -WhatIf").SingleError;

        await planted.WereNotRunAsync();
        Assert.StartsWith("HostTablesRunFunctions,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "reference")]
    public async Task So_is_a_function_that_sizes_the_chunks_of_a_hypertable()
    {
        await _frontend.DeleteAsync("host", await _frontend.CreateHostsAsync("db01"));
        await QueryAsync(
            """
            SET ROLE zabbix;
            CREATE FUNCTION own_size(int, bigint, bigint) RETURNS bigint LANGUAGE sql AS 'SELECT 86400::bigint';
            CREATE TABLE history_own (itemid bigint, clock int NOT NULL);
            SELECT create_hypertable(
                'history_own', 'clock', chunk_time_interval => 86400, chunk_sizing_func => 'own_size')
            """);

        var run = fixture.Session.Run("Restore-ZabbixHost db01 -WhatIf");

        await QueryAsync("DROP TABLE history_own; DROP FUNCTION own_size");
        Assert.Contains(
            "own_size of hypertable history_own", run.SingleError.Exception.Message, StringComparison.Ordinal);
    }

    // The host that monitors a proxy usually has the proxy's name. Zabbix 6.0 keeps both in one table.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_host_waits_for_its_visible_name_and_for_a_new_proxy_with_the_name_of_its_old_one()
    {
        var (newProxy, column) = _isZabbix6
            ? ("""{"host":"edge","status":5}""", "proxy_hostid")
            : ("""{"name":"edge","operating_mode":0}""", "proxyid");
        var proxy = await _frontend.CreateAsync("proxy", newProxy);
        var monitored = (_isZabbix6 ? "" : "\"monitored_by\":1,") + $"\"{column}\":\"{proxy}\"";
        var host = await _frontend.CreateAsync(
            "host", $$"""{"host":"edge","groups":[{"groupid":"2"}],{{monitored}} }""");
        await _frontend.AskAsync("host.update", $$"""{"hostid":"{{host}}","name":"Vienna's edge"}""");
        await _frontend.DeleteAsync("host", host);
        await _frontend.DeleteAsync("proxy", proxy);
        var other = await _frontend.CreateAsync(
            "host", """{"host":"other-edge","name":"Vienna's edge","groups":[{"groupid":"2"}]}""");
        await _pgBackRest.ArchiveWalAsync(_leader);

        var taken = fixture.Session.Run("Restore-ZabbixHost edge -WhatIf");
        await _frontend.DeleteAsync("host", other);
        var alone = fixture.Session.Run(Restore, "edge");
        proxy = await _frontend.CreateAsync("proxy", newProxy);
        var restored = fixture.Session.Run(Restore, "edge").Require();

        Assert.Equal(proxy, await QueryAsync($"SELECT {column} FROM hosts WHERE hostid = {host}"));
        await _frontend.DeleteAsync("host", host);
        await _frontend.DeleteAsync("proxy", proxy);
        Assert.StartsWith("VisibleNameTaken,", taken.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("deleted since: edge.", Assert.Single(alone.Warnings), StringComparison.Ordinal);
        Assert.Contains("needs the proxy edge,", alone.SingleError.Exception.Message, StringComparison.Ordinal);
        Assert.Contains("edge was created anew", Assert.Single(restored.Warnings), StringComparison.Ordinal);
    }

    private Task<string> CreateUserAsync(string name, string group) => _frontend.CreateAsync(
        "user",
        $$"""
        {"username":"{{name}}","passwd":"{{FrontendApi.Password}}","roleid":"1","usrgrps":[{"usrgrpid":"{{group}}"}]}
        """);

    private async Task<int> CountHostsAsync(string user) =>
        (await _frontend.AskAsync("host.get", """{"output":["hostid"]}""", user)).GetArrayLength();

    private async Task ConfigureServersAsync(string edit)
    {
        foreach (var server in Lab.Plan.WithRole(LabPlan.ZabbixRole))
        {
            await Lab.ExecCheckedAsync(
                server.Name, "sh", "-c", $"{edit} /etc/zabbix/zabbix_server.conf; systemctl restart zabbix-server");
        }

        await Lab.WaitHealthyAsync();
    }

    private async Task WaitForProblemAsync(string trigger)
    {
        var query = $"SELECT count(*) FROM problem WHERE source = 0 AND objectid = {trigger}";
        for (var clock = Stopwatch.StartNew(); await QueryAsync(query) == "0"; await Task.Delay(1000))
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(1), "no problem of the host");
        }
    }

    private Task WaitForSessionAsync(string condition) => Wait.UntilAsync(
        $"a session with {condition}",
        TimeSpan.FromSeconds(30),
        async _ => await QueryAsync($"SELECT count(*) FROM pg_stat_activity WHERE {condition}") == "0" ? "none" : null,
        default);

    private async Task SignalAsync(string signal, string process)
    {
        foreach (var host in Lab.Plan.WithRole(LabPlan.ZabbixRole))
        {
            await Lab.ExecAsync(host.Name, "pkill", "-" + signal, "-f", $"zabbix_server: {process}");
        }
    }

    private async Task WaitForNewValueAsync()
    {
        var clock = Stopwatch.StartNew();
        for (var known = await CountValuesAsync(); await CountValuesAsync() <= known; await Task.Delay(1000))
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(3), "no new value of the host");
        }
    }

    private async Task<long> CountValuesAsync() => long.Parse(
        await QueryAsync("SELECT count(*) FROM history_uint JOIN items USING (itemid) WHERE hostid = 10084"),
        CultureInfo.InvariantCulture);

    private Task<string> QueryAsync(string query) =>
        Lab.QueryAsync(_leader, "zabbix", $"SET search_path = {Schema}; {query}");

    private async Task<string> DumpAsync() =>
        (await Lab.ExecCheckedAsync(_leader, "runuser", "-u", "postgres", "--", "sh", "-c", Dump)).Output;
}
