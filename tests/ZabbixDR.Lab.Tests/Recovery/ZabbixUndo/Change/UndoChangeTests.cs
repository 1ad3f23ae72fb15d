using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>Changes that were made through Zabbix's API are undone, and the API shows the result.</summary>
[Collection(LabTestGroup.Name)]
public sealed class UndoChangeTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Find = "Find-PgRecoveryTarget -After $since -User Admin -All -ArchiveWal";
    private const string Undo = "Undo-ZabbixChange -Confirm:$false";

    private readonly FrontendApi _frontend = new(fixture.Lab);
    private string _leader = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        await _frontend.StartAsync();
        _leader = await Lab.LeaderAsync();
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
    }

    public async ValueTask DisposeAsync() => await _frontend.StopAsync();

    [Fact]
    public async Task A_mass_update_is_undone_and_a_later_change_of_one_of_its_hosts_is_kept()
    {
        var since = $"{DateTimeOffset.UtcNow:O}";
        var hosts = await _frontend.CreateHostsAsync("undo01", "undo02", "undo03");
        var named = string.Join(',', hosts.Select(host => $$"""{"hostid":"{{host}}","status":1}"""));
        await _frontend.AskAsync("host.update", $"[{named}]");
        await _frontend.AskAsync("host.update", $$"""{"hostid":"{{hosts[0]}}","description":"later"}""");
        var found = fixture.Session.Run($"param($since) {Find} -Name undo02", since).Require().As<PgWalTransaction>();

        var created = fixture.Session.Run($"param($one) $one | {Undo}", found[0]);
        var undone = fixture.Session.Run($"param($one) $one | {Undo}", found[1]);

        var rows = await QueryAsync("SELECT status, description FROM hosts WHERE host ~ '^undo' ORDER BY host");
        var log = await _frontend.AskAsync("auditlog.get", """{"filter":{"username":"ZabbixDR"},"countOutput":true}""");
        await _frontend.DeleteAsync("host", hosts);
        Assert.StartsWith("ChangeOnlyCreates,", created.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        var result = Assert.Single(undone.Require().As<ZabbixChangeUndo>());
        Assert.Equal(["enable 3 hosts: undo01, undo02, undo03"], result.Actions);
        Assert.Equal("0|later\n0|\n0|", rows);
        Assert.NotEqual("0", $"{log}");
    }

    [Fact]
    public async Task Several_transactions_need_one_reading_of_the_archive_and_one_restore()
    {
        var hosts = await _frontend.CreateHostsAsync("once01", "once02");
        var item = await _frontend.CreateTrapperItemAsync(hosts[0], "load");
        await QueryAsync($"INSERT INTO history_uint VALUES ({item}, extract(epoch FROM now()) - 5, 1, 0)");
        var since = $"{DateTimeOffset.UtcNow:O}";
        foreach (var host in hosts) await _frontend.DeleteAsync("host", host);
        var found = fixture.Session.Run($"param($since) {Find} -Name once0*", since).Require().As<PgWalTransaction>();
        Assert.Equal(2, found.Count);
        await using var recorder = await PgBackRestCalls.StartAsync(Lab);

        fixture.Session.Run("param($found) $found | Undo-ZabbixChange -WhatIf", found).Require();

        var calls = await recorder.ReadAsync();
        Assert.Single(calls, call => call.Contains("repo-ls archive/", StringComparison.Ordinal));
        var earlier = await QueryAsync($"SELECT pg_walfile_name('{found[0].Lsn}'::pg_lsn - 16777216)");
        Assert.DoesNotContain(calls, call => call.EndsWith($"{earlier} /dev/stdout", StringComparison.Ordinal));

        var wildcard = fixture.Session.Run("'once0*', 'once02' | Restore-ZabbixHost -WhatIf").Require();
        var newcomer = await _frontend.CreateHostsAsync("once01");
        var taken = fixture.Session.Run("param($one) $one | Undo-ZabbixChange -WhatIf", found[0]);
        var early = fixture.Session.Run("param($one) $one | Undo-ZabbixChange -ValuesOnly -WhatIf", found[0]);
        var undone = fixture.Session.Run($"param($found) $found | {Undo} -RenameNewHost", found).Require()
            .As<ZabbixChangeUndo>();
        var repeated = fixture.Session.Run("Restore-ZabbixHost once0* -WhatIf").SingleError;
        var names = await QueryAsync("SELECT host FROM hosts WHERE host ~ '^once' ORDER BY hostid");
        await _frontend.DeleteAsync("host", [.. hosts, .. newcomer]);

        Assert.Contains(wildcard.Warnings, text => text.Contains("stay deleted: once01.", StringComparison.Ordinal));
        Assert.StartsWith("HostNameTaken,", taken.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.StartsWith("ValuesWithoutItem,", early.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("already been restored", repeated.Exception.Message, StringComparison.Ordinal);
        Assert.Equal($"once01\nonce02\nonce01-new-{newcomer[0]}", names);
        Assert.Equal([(found[1].Xid, 0L), (found[0].Xid, 1L)], undone.Select(one => (one.Transaction, one.Values)));
        Assert.Single(await recorder.ReadAsync(), call => call.EndsWith(" restore", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_conflict_a_short_storage_period_and_a_namesake_are_named_before_a_copy_is_made()
    {
        await _frontend.DeleteAsync("host", await _frontend.CreateHostsAsync("twice"));
        await _frontend.DeleteAsync("host", await _frontend.CreateHostsAsync("twice"));
        var since = $"{DateTimeOffset.UtcNow:O}";
        var host = (await _frontend.CreateHostsAsync("brief"))[0];
        var item = await _frontend.CreateTrapperItemAsync(host, "brief");
        await _frontend.AskAsync("item.update", $$"""{"itemid":"{{item}}","history":"2h"}""");
        await _frontend.AskAsync("item.update", $$"""{"itemid":"{{item}}","history":"1h"}""");
        var found = fixture.Session.Run($"Find-PgRecoveryTarget '{since}' -Name brief -IncludeDiscovery -ArchiveWal")
            .Require().As<PgWalTransaction>();

        var conflict = fixture.Session.Run("param($one) $one | Undo-ZabbixChange -WhatIf", found[^2]).SingleError;
        var values = fixture.Session.Run("param($one) $one | Undo-ZabbixChange -ValuesOnly -WhatIf", found[^1]);
        fixture.Session.Run("Restore-ZabbixHost twice -WhatIf").Require();
        await _frontend.DeleteAsync("host", host);

        Assert.DoesNotContain(found, one => one.Audit.All(entry => entry.Action == ZabbixAuditAction.Add));
        Assert.Contains("again since: item brief (history)", conflict.Exception.Message, StringComparison.Ordinal);
        Assert.StartsWith("The housekeeper", Assert.Single(values.Require().Warnings), StringComparison.Ordinal);
        Assert.Contains(fixture.Session.Shown, text => text.Contains("an earlier twice", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_unknown_version_of_the_schema_is_refused_before_a_copy_is_made()
    {
        await QueryAsync("UPDATE dbversion SET mandatory = mandatory + 9000000");
        var undone = fixture.Session.Run("Undo-ZabbixChange 1000 -WhatIf");
        var restored = fixture.Session.Run("Restore-ZabbixHost web01 -WhatIf");
        await QueryAsync("UPDATE dbversion SET mandatory = mandatory - 9000000");

        Assert.All(
            [undone, restored],
            run => Assert.StartsWith(
                "ZabbixVersionUnknown,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "reference")]
    public async Task What_discovery_deleted_is_found_by_name_with_the_change_of_its_rule_and_comes_back()
    {
        const string Data = """[{"{#Q}":"a"},{"{#Q}":"b"},{"{#Q}":"c"}]""";
        const string Items = "FROM items WHERE key_ ~ '^queue' AND flags = 4";
        var rule = await BusyHosts.CreateQueueRuleAsync(_frontend);
        await Trapper.SendAsync(Lab, "lld01", "queues", Data);
        await WaitForAsync("SELECT count(*) = 3 FROM auditlog WHERE resourcename ~ '^vm-.$'");
        var ids = await QueryAsync($"SELECT itemid {Items} ORDER BY 1");
        var since = $"{DateTimeOffset.UtcNow:O}";
        await _frontend.AskAsync(
            "discoveryrule.update",
            $$"""{"filter":{"evaltype":0,"conditions":[{"macro":"{#Q}","value":"a"}]},"itemid":"{{rule}}"}""");
        await Trapper.SendAsync(Lab, "lld01", "queues", Data);
        await WaitForAsync("SELECT count(*) = 1 FROM auditlog WHERE action = 2 AND resourcename = 'Queue b'");
        var logger = await QueryAsync("SELECT xmin FROM auditlog WHERE action = 2 AND resourcename = 'Queue b'");

        var deletion = fixture.Session.Run($"Find-PgRecoveryTarget '{since}' -Name 'Queue b' -ArchiveWal").Require();
        var all = fixture.Session.Run($"Find-PgRecoveryTarget '{since}' -Name Queues -IncludeDiscovery").Require();
        var refused = fixture.Session.Run($"Undo-ZabbixChange {logger} -WhatIf").SingleError;
        fixture.Session.Run("Restore-ZabbixHost vm-b -WhatIf").Require();

        var found = all.As<PgWalTransaction>();
        Assert.Equal(
            [
                "Admin updated 2 LLD rules: Queues; in template Broker", "System deleted 2 items: Queue b, Queue c",
                "System deleted 2 hosts: vm-b, vm-c",
            ],
            found.Select(one => one.Activity));
        Assert.Contains(
            fixture.Session.Shown, text => text.Contains($"transaction {found[2].Xid},", StringComparison.Ordinal));
        Assert.Equal(found[1].Xid, Assert.Single(deletion.As<PgWalTransaction>()).Xid);
        Assert.Contains(deletion.Warnings, text => text.Contains("-IncludeDiscovery", StringComparison.Ordinal));
        Assert.StartsWith("ChangeWithoutConfiguration,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        fixture.Session.Run($"param($one) $one | {Undo}", found[1]).Require();
        Assert.Equal(ids, await QueryAsync($"SELECT itemid {Items} ORDER BY 1"));
        await Lab.ResetAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Without_entries_of_discovery_the_search_stops_and_its_advice_brings_the_items_back()
    {
        Assert.SkipWhen(await _frontend.IsZabbix6Async(), "Zabbix 6.0 always logs discovery.");
        const string Data = """[{"{#Q}":"a"},{"{#Q}":"b"}]""";
        const string Items = "FROM items WHERE key_ ~ '^queue' AND flags = 4";
        const string Hosts = "FROM hosts WHERE host ~ '^vm-.$'";
        await _frontend.AskAsync("settings.update", """{"auditlog_mode":0}""");
        var rule = await BusyHosts.CreateQueueRuleAsync(_frontend);
        await Trapper.SendAsync(Lab, "lld01", "queues", Data);
        await WaitForAsync($"SELECT count(*) = 2 {Hosts}");
        var ids = await QueryAsync($"SELECT itemid {Items} UNION SELECT hostid {Hosts} ORDER BY 1");
        var search = $"Find-PgRecoveryTarget '{DateTimeOffset.UtcNow:O}' -Name Queues -ArchiveWal";
        await _frontend.AskAsync(
            "discoveryrule.update",
            $$"""{"filter":{"evaltype":0,"conditions":[{"macro":"{#Q}","value":"a"}]},"itemid":"{{rule}}"}""");
        await Trapper.SendAsync(Lab, "lld01", "queues", Data);
        await WaitForAsync($"SELECT count(*) = 1 {Hosts}");

        var refusal = fixture.Session.Run($"{search} -IncludeDiscovery").SingleError;
        Assert.StartsWith("DiscoveryNotLogged,", refusal.FullyQualifiedErrorId, StringComparison.Ordinal);
        var advice = refusal.Exception.Message.Split("the deletions: ")[1].Split('\n')[0];
        fixture.Session.Run($"@({search} -All; {advice}) | {Undo}").Require();

        Assert.Equal(ids, await QueryAsync($"SELECT itemid {Items} UNION SELECT hostid {Hosts} ORDER BY 1"));
        await Lab.ResetAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_running_proxy_collects_for_a_restored_item()
    {
        const string ProxyProcess = "systemctl show --value -p MainPID zabbix-proxy";
        await Lab.StartEdgeAsync();
        var host = (await _frontend.CreateHostsAsync("behind01"))[0];
        var proxy = await _frontend.IsZabbix6Async() ? "\"proxy_hostid\"" : "\"monitored_by\":1,\"proxyid\"";
        await _frontend.AskAsync("host.update", $$"""{"hostid":"{{host}}",{{proxy}}:"90001"}""");
        var item = await _frontend.CreateTrapperItemAsync(host, "load");

        // A proxy gets a host's items from the database, but only after the server's cache has seen a change. If an
        // item is deleted before the cache has it, the proxy keeps it. So wait until the server stores a value.
        await WaitForValueAsync(item);
        var process = await Lab.ExecCheckedAsync(Trapper.Sender, "sh", "-c", ProxyProcess);
        var since = $"{DateTimeOffset.UtcNow:O}";
        await _frontend.DeleteAsync("item", item);
        await WaitForProxyAsync("to drop the item", isTaken => Task.FromResult(!isTaken));

        fixture.Session.Run($"param($since) @({Find} -Name load)[-1] | {Undo}", since).Require();

        await WaitForValueAsync(item);
        Assert.Equal(process.Output, (await Lab.ExecCheckedAsync(Trapper.Sender, "sh", "-c", ProxyProcess)).Output);
        await Lab.ResetAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Rows_that_do_not_fit_are_refused_and_a_repeat_needs_space_only_for_the_missing_ones()
    {
        try
        {
            await RestoreOntoSmallDisksAsync();
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    private async Task RestoreOntoSmallDisksAsync()
    {
        const int Rows = 200_000;
        var item = await _frontend.CreateTrapperItemAsync((await _frontend.CreateHostsAsync("full"))[0], "load");
        var first = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - Rows;
        await InsertAsync(1, Rows);
        var since = $"{DateTimeOffset.UtcNow:O}";
        await QueryAsync($"DELETE FROM history_uint WHERE itemid = {item}");
        var deletion = fixture.Session.Run($"Find-PgRecoveryTarget '{since}' -Table history_uint -ArchiveWal").Require()
            .As<PgWalTransaction>().Single(one => one.Changes.Any(change => change.Deleted == Rows));
        var small = new SmallTablespace(Lab, _leader);
        await small.CreateAsync();

        await small.LeaveAsync(small.Standby, 15);
        var refused = UndoDeletion().SingleError;
        Assert.StartsWith("DiskSpaceMissing,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains($"/mnt/small on {small.Standby} has", refused.Exception.Message, StringComparison.Ordinal);
        Assert.Equal(0, await CountAsync());

        // A constraint lets a late slice fail.
        await small.LeaveAsync(small.Standby, 200);
        await QueryAsync($"ALTER TABLE history_uint ADD CONSTRAINT late CHECK (itemid <> {item} OR ns < {Rows})");
        var failed = UndoDeletion();
        var committed = await CountAsync();
        var partial = Assert.Single(failed.As<ZabbixChangeUndo>());
        Assert.InRange(committed, 1, Rows - 1);
        Assert.Equal((committed, committed), (partial.Values, partial.ValuesAdded));
        Assert.DoesNotContain("INSERT", failed.SingleError.Exception.Message, StringComparison.Ordinal);
        Assert.Contains("Rerun the command to add", failed.SingleError.Exception.Message, StringComparison.Ordinal);

        // The size of the failed slice depends on the machine's speed, and may be half of the rows.
        var present = Math.Max(committed, Rows - 50_000);
        await QueryAsync("ALTER TABLE history_uint DROP CONSTRAINT late");
        await InsertAsync(committed + 1, present);
        await small.LeaveAsync(_leader, 15);
        var rest = Assert.Single(UndoDeletion().Require().As<ZabbixChangeUndo>());
        Assert.Equal((Rows, Rows - present, Rows), (rest.Values, rest.ValuesAdded, await CountAsync()));

        await small.LeaveAsync(_leader, 15);
        var table = fixture.Session.Run(
            "$ConfirmPreference = 'None'; $null = Invoke-PgBackRestBackup Incr; "
                + "Restore-PgTable history_uint -Latest -NewName second").SingleError;
        Assert.StartsWith("TableRoomMissing,", table.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains($"/mnt/small on {_leader} has", table.Exception.Message, StringComparison.Ordinal);

        Task InsertAsync(long from, long to) => QueryAsync(
            $"INSERT INTO history_uint SELECT {item}, {first} + n, n, n FROM generate_series({from}, {to}) n");

        ScriptRun UndoDeletion() => fixture.Session.Run($"param($one) $one | {Undo}", deletion);

        async Task<long> CountAsync() => long.Parse(
            await QueryAsync($"SELECT count(*) FROM history_uint WHERE itemid = {item}"), CultureInfo.InvariantCulture);
    }

    private Task WaitForValueAsync(string item)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var isStored = $"SELECT count(*) > 0 FROM history_uint WHERE itemid = {item} AND clock >= {now}";
        return WaitForProxyAsync("to deliver a value", async isTaken => isTaken && await QueryAsync(isStored) == "t");
    }

    // Sends a value in each round. A proxy of Zabbix 6.0 asks for its configuration once an hour, so the test asks.
    private Task WaitForProxyAsync(string what, Func<bool, Task<bool>> isDone) => Wait.UntilAsync(
        $"the proxy {what}",
        TimeSpan.FromMinutes(2),
        async stop =>
        {
            const string Send = $"{Trapper.Functions}\nprint(send('127.0.0.1', 10061, 'behind01', 'load', '1'))";
            if (await _frontend.IsZabbix6Async())
            {
                string[] reload = ["zabbix_proxy", "-R", "config_cache_reload"];
                await Lab.ExecAsync(Trapper.Sender, reload, cancellation: stop);
            }

            var said = await Lab.ExecCheckedAsync(Trapper.Sender, ["python3", "-c", Send], cancellation: stop);
            return await isDone(bool.Parse(said.Output)) ? null : $"it takes the value: {said.Output.Trim()}";
        },
        default);

    private Task WaitForAsync(string query) => Wait.UntilAsync(
        query, TimeSpan.FromMinutes(1), async _ => await QueryAsync(query) == "t" ? null : "not yet", default);

    private Task<string> QueryAsync(string query) =>
        Lab.QueryAsync(_leader, "zabbix", $"SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {query}");
}
