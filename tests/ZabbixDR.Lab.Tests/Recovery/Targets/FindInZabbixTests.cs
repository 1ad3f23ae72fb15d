using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>Mistakes that were made through Zabbix's API or in partitions, found among routine work.</summary>
[Collection(LabTestGroup.Name)]
public sealed class FindInZabbixTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private const string Cleanup = "DROP TABLE IF EXISTS find_days, find_other; DROP TABLE IF EXISTS find_chunks";

    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private readonly FrontendApi _api = new(fixture.Lab);
    private readonly string _prefix = $"f{Guid.NewGuid():N}"[..6];
    private string _leader = "";
    private string _after = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
        await QueryAsync(Cleanup);
        _after = await QueryAsync("SELECT to_jsonb(clock_timestamp())->>0");
    }

    public async ValueTask DisposeAsync()
    {
        await QueryAsync(Cleanup);
        await _api.StopAsync();
    }

    [Fact]
    public async Task Deleted_hosts_and_templates_are_reported_by_user_and_name_and_pipe_into_each_restore()
    {
        await _api.StartAsync();
        string[] hosts = [];
        foreach (var numbers in Enumerable.Range(1, 50).Chunk(10))
        {
            hosts = [.. hosts, .. await _api.CreateHostsAsync(numbers.Select(number => $"{_prefix}-{number:00}"))];
        }

        var group = await _api.CreateAsync(
            await _api.IsZabbix6Async() ? "hostgroup" : "templategroup", $$"""{"name":"{{_prefix}}"}""");
        var template = await _api.CreateAsync(
            "template", $$"""{"host":"{{_prefix}} Mail","groups":[{"groupid":"{{group}}"}]}""");
        await _api.CreateTrapperItemAsync(template, "mail");
        var linked = string.Join(',', hosts[..3].Select(id => $$"""{"hostid":"{{id}}"}"""));
        await _api.AskAsync("host.massadd", $$"""{"hosts":[{{linked}}],"templates":[{"templateid":"{{template}}"}]}""");
        await _api.AskAsync("host.update", $$"""{"hostid":"{{hosts[0]}}","templates":[]}""");
        await _api.AskAsync(
            "host.update", $$"""{"hostid":"{{hosts[1]}}","templates_clear":[{"templateid":"{{template}}"}]}""");
        await _api.DeleteAsync("template", template);
        await _api.DeleteAsync("host", hosts);
        var other = await QueryAsync(
            $"BEGIN; UPDATE {Lab.Plan.Generation.ZabbixSchema}.hosts SET status = status WHERE hostid = 10084; "
                + "SELECT txid_current() & 4294967295; COMMIT");
        await using var planted = await PlantedFunctions.OnAsync(Lab, ZabbixRows.SettingsTable);
        await _pgBackRest.ArchiveWalAsync(_leader);
        await planted.ForgetAsync();

        var found = Find("-Table hosts_templates, hosts -ExcludeHousekeeping");
        var named = Assert.Single(Find($"-Name {_prefix}-37 -User adm*"));

        await planted.WereNotRunAsync();
        Assert.Collection(
            found.Select(one => one.Activity),
            text => Assert.EndsWith(" unlinked a template", text?.Split(';')[0], StringComparison.Ordinal),
            text => Assert.Contains(" unlinked and cleared a template", text, StringComparison.Ordinal),
            text => Assert.StartsWith($"Admin deleted template {_prefix} Mail", text, StringComparison.Ordinal),
            text => Assert.StartsWith(
                $"Admin deleted 50 hosts: {_prefix}-01, {_prefix}-02, ", text, StringComparison.Ordinal));
        Assert.Equal(found[^1].Xid, named.Xid);
        Assert.Contains($"50 hosts: {_prefix}-37, ", named.Summary, StringComparison.Ordinal);
        Assert.Equal($"deleted 50 rows of {Lab.Plan.Generation.ZabbixSchema}.hosts", $"{named.Changes[0]}");

        fixture.Session.Run(
            """
            param($t)
            $t | Restore-PgPointInTime -Exclusive -WhatIf
            $t | Restore-PgTable hosts -NewName find_hosts -Exclusive -WhatIf
            $t | Restore-ZabbixHost -WhatIf
            """,
            named).Require();
        output.WriteLine(string.Join('\n', fixture.Session.Shown));
        var before = $"just before transaction {named.Xid}";
        Assert.True(fixture.Session.Shown.Count(text => text.Contains(before, StringComparison.Ordinal)) >= 2);
        Assert.Contains(fixture.Session.Shown, text => text.Contains("Bring back", StringComparison.Ordinal));
        var refused = fixture.Session.Run($"Restore-ZabbixHost -TargetXid {other} -WhatIf").SingleError;
        Assert.StartsWith("NothingToRestore,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        var both = fixture.Session.Run(
            $"param($t) [pscustomobject]@{{ Xid = {other} }}, $t | Restore-ZabbixHost -All -WhatIf", named).Require();
        Assert.Contains($"Transaction {other} is left out: it deleted no host.", both.Warnings);
    }

    [Fact]
    public async Task Partitions_and_chunks_count_for_their_table_also_after_they_were_dropped()
    {
        var hasChunks = Lab.Plan.Generation.IsReference;
        await QueryAsync("CREATE TABLE find_days (clock int PRIMARY KEY, value text) PARTITION BY RANGE (clock)");
        for (var day = 0; day < 3; day++)
        {
            await QueryAsync(
                $"CREATE TABLE find_days_{day} PARTITION OF find_days FOR VALUES FROM ({day}00) TO ({day + 1}00)");
        }

        await QueryAsync("INSERT INTO find_days SELECT generate_series(0, 299); CREATE TABLE find_other (n int)");
        await QueryAsync("DELETE FROM find_days WHERE clock BETWEEN 50 AND 249");
        await QueryAsync("DROP TABLE find_days_0");
        var mixed = await QueryAsync(
            "BEGIN; DROP TABLE find_days_1, find_other; SELECT txid_current() & 4294967295; COMMIT");
        if (hasChunks)
        {
            // They are created together with their table, so only the page of pg_inherits names their parent.
            await QueryAsync("BEGIN; CREATE TABLE find_chunks (clock int PRIMARY KEY, value text); "
                + "SELECT create_hypertable('find_chunks', 'clock', chunk_time_interval => 100); "
                + "INSERT INTO find_chunks SELECT generate_series(0, 299); COMMIT");
            await QueryAsync("CHECKPOINT");
            await QueryAsync("DELETE FROM find_chunks WHERE clock BETWEEN 50 AND 249");
            await QueryAsync("SELECT drop_chunks('find_chunks', older_than => 200)");
        }

        await _pgBackRest.ArchiveWalAsync(_leader);

        var found = Find("-Table find_days, find_chunks");
        var left = Find("-ExcludeHousekeeping");

        string[] tables = hasChunks ? ["find_days", "find_chunks"] : ["find_days"];
        var number = uint.Parse(mixed, CultureInfo.InvariantCulture);
        Assert.Equal(
            tables.SelectMany(table => new[]
            {
                $"deleted 200 rows of public.{table}",
                $"[retention] dropped {(table == "find_days" ? "partitions" : "chunks")} of public.{table}",
            }),
            found.Where(one => one.Xid != number).Select(one => one.Summary));
        Assert.Contains(left, one => one.Xid == number);
        Assert.DoesNotContain(left, one => one.Housekeeping != PgHousekeeping.None);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task An_audit_log_that_is_off_is_reported_and_the_housekeeper_is_marked()
    {
        await _api.StartAsync();
        var host = (await _api.CreateHostsAsync(_prefix))[0];
        var item = await _api.CreateTrapperItemAsync(host, "old");
        await QueryAsync($"INSERT INTO history_uint VALUES ({item}, extract(epoch FROM now()), 1, 0)");
        await _api.AskAsync("settings.update", """{"auditlog_enabled":0}""");
        try
        {
            await _api.DeleteAsync("host", host);
            await QueryAsync("INSERT INTO sessions (sessionid, userid, lastaccess) VALUES (md5(now()::text), 1, 1)");
            foreach (var server in Lab.Plan.WithRole(LabPlan.ZabbixRole))
            {
                await Lab.ExecAsync(server.Name, "zabbix_server", "-R", "housekeeper_execute");
            }

            var tasks = ZabbixReleases.NewSchema < 8000000
                ? $"SELECT count(*) FROM housekeeper WHERE value = {item} AND tablename = 'events'"
                : $"SELECT count(*) FROM {ZabbixRows.ItemTasks} WHERE itemid = {item}";
            for (var attempt = 0; await QueryAsync(tasks) != "0"; attempt++)
            {
                Assert.True(attempt < 200, "the housekeeper has not run");
                await Task.Delay(300);
            }

            await _pgBackRest.ArchiveWalAsync(_leader);

            var run = fixture.Session.Run("param($a) Find-PgRecoveryTarget -After $a", _after).Require();

            var found = run.As<PgWalTransaction>();
            output.WriteLine(string.Join('\n', found));
            Assert.Contains(run.Warnings, text => text.Contains("audit log is disabled", StringComparison.Ordinal));
            var schema = Lab.Plan.Generation.ZabbixSchema;
            Assert.Null(found.Single(one => one.Changes is [var first, ..] && first.Table == $"{schema}.hosts").User);
            var cleanups = found.Where(one => one.Changes is [{ Table: var only }]
                && only.Split('.')[^1] is "housekeeper" or "sessions" or "history_uint").ToList();
            Assert.True(cleanups.Count >= 2);
            Assert.All(cleanups, one => Assert.Equal(PgHousekeeping.Housekeeper, one.Housekeeping));
        }
        finally
        {
            await _api.AskAsync("settings.update", """{"auditlog_enabled":1}""");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_drop_has_the_last_name_of_its_table_and_never_an_earlier_one()
    {
        var hasImages = await QueryAsync("SELECT current_setting('server_version_num')::int >= 160000") == "t";
        await QueryAsync("CREATE TABLE find_first (n int PRIMARY KEY CHECK (n > 0)); CREATE TABLE find_second ()");
        await QueryAsync("ALTER TABLE find_first RENAME TO find_other");
        await QueryAsync("CHECKPOINT");
        await QueryAsync("DROP TABLE find_other");
        await QueryAsync("ALTER TABLE find_second RENAME TO find_days");
        await QueryAsync("DROP TABLE find_days");

        var found = Find("-Table find_other, find_first, find_second -ArchiveWal");

        string[] expected = hasImages ? ["dropped public.find_other; dropped 1 more file"] : [];
        Assert.Equal(expected, found.Select(one => one.Summary));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_change_without_an_entry_is_found_once_and_named_before_it_is_undone()
    {
        await _api.StartAsync();
        var host = (await _api.CreateHostsAsync(_prefix))[0];
        await _api.CreateAsync("usermacro", $$"""{"hostid":"{{host}}","macro":"{$OWNER}","value":"anna"}""");
        await QueryAsync($"DELETE FROM {Lab.Plan.Generation.ZabbixSchema}.auditlog");
        var change = Assert.Single(Find("-Table hostmacro -All -ArchiveWal"));
        var search = $"Find-PgRecoveryTarget '{_after}' -Name {_prefix} -All";
        Assert.Empty(fixture.Session.Run($"{search} -InformationVariable global:said").Require().Output);
        Assert.Matches("without an entry", string.Concat(fixture.Session.Run("$said").Output));

        // A plan reads a few segments anyway, to check that they continue each other. Only a search reads them all.
        var later = new List<string>();
        while (later.Count < 12)
        {
            later.Add(await QueryAsync(
                "CREATE TABLE find_other (); DROP TABLE find_other; SELECT pg_walfile_name(pg_switch_wal())"));
        }

        await _pgBackRest.ArchiveWalAsync(_leader);
        await using var log = await PgBackRestCalls.StartAsync(Lab);
        fixture.Session.Run(
            """
            param($t, $file)
            $serializer = [Management.Automation.PSSerializer]
            $serializer::Deserialize($serializer::Serialize($t)) |
                Restore-PgTable hosts -NewName find_hosts -Exclusive -WhatIf -Topology $file
            $t | Restore-PgPointInTime -Exclusive -WhatIf -Topology $file
            $t | Test-PgRecoveryTarget -Exclusive | Invoke-PgRestoreDrill -WhatIf
            """,
            change,
            Lab.TopologyFile).Require();

        await _api.DeleteAsync("host", host);
        var (calls, own) = (await log.ReadAsync(), await QueryAsync($"SELECT pg_walfile_name('{change.Lsn}')"));
        Assert.Contains(calls, call => call.Contains($"archive-get {own}", StringComparison.Ordinal));
        Assert.Contains(
            later, name => !calls.Any(call => call.Contains($"archive-get {name}", StringComparison.Ordinal)));
        Assert.Contains($"{{$OWNER}} of {_prefix}", string.Concat(fixture.Session.Shown), StringComparison.Ordinal);
    }

    private IReadOnlyList<PgWalTransaction> Find(string arguments)
    {
        var run = fixture.Session.Run($"param($a) Find-PgRecoveryTarget -After $a {arguments}", _after).Require();
        output.WriteLine(string.Join('\n', [arguments, .. run.Warnings, .. run.Output.Select(one => $"{one}")]));
        return run.As<PgWalTransaction>();
    }

    private Task<string> QueryAsync(string sql) => Lab.QueryAsync(_leader, "zabbix", sql);
}
