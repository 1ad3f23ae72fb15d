namespace ZabbixDR.Lab.Tests;

/// <summary>The rule "Databases" discovers a rule for each database, which discovers items and hosts.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class NestedDiscoveryTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Databases = """[{"{#DB}":"a"},{"{#DB}":"b"}]""";
    private const string Spaces = """[{"{#TS}":"x"},{"{#TS}":"y"}]""";
    private const string State =
        """
        SELECT 'item', itemid, key_ FROM items JOIN hosts USING (hostid) WHERE host = 'nest01'
        UNION ALL SELECT 'host', hostid, host FROM hosts WHERE host ~ '^space-'
        UNION ALL SELECT 'group', groupid, name FROM hstgrp JOIN hosts_groups USING (groupid) WHERE name ~ '^Space '
        UNION ALL SELECT 'trigger', triggerid, description FROM triggers WHERE description ~ '^Full '
        UNION ALL SELECT 'graph', graphid, name FROM graphs WHERE name ~ '^Growth '
        UNION ALL SELECT 'filter', itemid, value FROM item_condition WHERE macro IN ('{#DB}', '{#TS}')
        UNION ALL SELECT 'value', itemid, value::text FROM history_uint JOIN items USING (itemid) WHERE key_ ~ '^size'
        ORDER BY 1, 2, 3
        """;

    private readonly FrontendApi _frontend = new(fixture.Lab);
    private string _leader = "";

    private TwoSiteLab Lab => fixture.Lab;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_leader.Length > 0) await Lab.ResetAsync();
    }

    [Fact]
    public async Task What_a_wrong_filter_of_a_rule_or_of_its_prototype_deleted_comes_back_with_ids_and_values()
    {
        Assert.SkipWhen(ZabbixReleases.NewSchema < 7040000, "Nested discovery needs Zabbix 7.4.");
        _leader = await Lab.LeaderAsync();
        await _frontend.StartAsync();
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        var (rule, prototype) = await CreateRulesAsync();
        var since = $"{DateTimeOffset.UtcNow:O}";
        await DiscoverAsync("a", "b");
        await WaitForAsync("SELECT count(*) = 4 FROM hosts WHERE host ~ '^space-.-.$'");
        await Trapper.SendAsync(Lab, "nest01", "size[b,y]", "42");
        await WaitForAsync("SELECT count(*) = 1 FROM history_uint JOIN items USING (itemid) WHERE key_ = 'size[b,y]'");
        await DiscoverAsync("a", "b");
        await _frontend.AskAsync("user.logout", "[]");
        await _frontend.AskAsync("user.logout", "[]");

        Assert.Empty(Find($"'{since}' -ExcludeHousekeeping"));

        await UndoFilterAsync("discoveryrule", rule, "{#DB}", "Databases", rules: ["a"]);
        await UndoFilterAsync("discoveryruleprototype", prototype, "{#TS}", "Spaces of {#DB}", ["a", "b"]);
    }

    private async Task UndoFilterAsync(string kind, string id, string macro, string name, string[] rules)
    {
        var (since, before) = ($"{DateTimeOffset.UtcNow:O}", await QueryAsync(State));
        var filter = $$"""{"evaltype":0,"conditions":[{"macro":"{{macro}}","value":"a|x"}]}""";
        await _frontend.AskAsync($"{kind}.update", $$"""{"filter":{{filter}},"itemid":"{{id}}"}""");
        await DiscoverAsync(rules);
        await WaitForAsync(
            "SELECT count(*) = 2 FROM auditlog WHERE action = 2 AND resourcename ~ '^space-.-.$' "
            + $"AND clock >= extract(epoch FROM '{since}'::timestamptz)::int - 1");
        await QueryAsync("DELETE FROM history_uint WHERE itemid NOT IN (SELECT itemid FROM items)");

        var mistake = Find($"'{since}' -Name '{name}' -IncludeDiscovery");
        var byItem = Find($"'{since}' -Name 'Size b y' -IncludeDiscovery");
        var logger = await QueryAsync(
            "SELECT xmin FROM auditlog WHERE resourcename = 'Size b y' ORDER BY clock DESC LIMIT 1");
        var partial = fixture.Session.Run($"Undo-ZabbixChange {mistake[0].Xid}, {logger} -Confirm:$false").SingleError;
        fixture.Session.Run("param($all) $all | Undo-ZabbixChange -Confirm:$false", mistake).Require();

        Assert.Equal(mistake.Select(one => one.Xid), byItem.Select(one => one.Xid));
        Assert.StartsWith("ChangeIncomplete,", partial.FullyQualifiedErrorId, StringComparison.Ordinal);
        var advice = partial.Exception.Message.Split("To find it: Find-PgRecoveryTarget ")[1].Split('\n')[0];
        Assert.Contains(Find(advice), one => one.Audit.Any(entry => entry.Name == "Size b y"));
        Assert.Equal(before, await QueryAsync(State));
        await DiscoverAsync("a", "b");
        await Trapper.ReloadServersAsync(Lab);
        Assert.Equal(before, await QueryAsync(State));
    }

    private async Task<(string Rule, string Prototype)> CreateRulesAsync()
    {
        var host = (await _frontend.CreateHostsAsync("nest01"))[0];
        var common = $"\"hostid\":\"{host}\",\"type\":2";
        var rule = await _frontend.CreateAsync(
            "discoveryrule", $$"""{{{common}},"lifetime_type":2,"name":"Databases","key_":"databases"}""");
        var prototype = await _frontend.CreateAsync(
            "discoveryruleprototype",
            $$"""{{{common}},"ruleid":"{{rule}}","lifetime_type":2,"name":"Spaces of {#DB}","key_":"spaces[{#DB}]"}""");
        var item = await _frontend.CreateAsync(
            "itemprototype",
            $$"""
            {{{common}},"ruleid":"{{prototype}}","name":"Size {#DB} {#TS}","key_":"size[{#DB},{#TS}]","value_type":3}
            """);
        await _frontend.AskAsync(
        [
            ("triggerprototype.create",
                """{"description":"Full {#DB} {#TS}","expression":"last(/nest01/size[{#DB},{#TS}])>99"}"""),
            ("graphprototype.create",
                $$"""{"name":"Growth {#DB} {#TS}","gitems":[{"itemid":"{{item}}","color":"00AA00"}]}"""),
            ("hostprototype.create",
                $$"""
                {"ruleid":"{{prototype}}","host":"space-{#DB}-{#TS}","groupLinks":[{"groupid":"2"}],
                "groupPrototypes":[{"name":"Space {#DB} {#TS}"}]}
                """),
        ]);
        return (rule, prototype);
    }

    private async Task DiscoverAsync(params string[] databases)
    {
        await Trapper.SendAsync(Lab, "nest01", "databases", Databases);
        foreach (var database in databases) await Trapper.SendAsync(Lab, "nest01", $"spaces[{database}]", Spaces);
    }

    private IReadOnlyList<PgWalTransaction> Find(string arguments) =>
        fixture.Session.Run($"Find-PgRecoveryTarget {arguments} -ArchiveWal").Require().As<PgWalTransaction>();

    private Task<string> QueryAsync(string sql) => Lab.QueryAsync(_leader, "zabbix", sql);

    private Task WaitForAsync(string query) => Wait.UntilAsync(
        query, TimeSpan.FromMinutes(1), async _ => await QueryAsync(query) == "t" ? null : "not yet", default);
}
