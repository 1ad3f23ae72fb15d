using System.Diagnostics;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Three hosts with a template that has one of each kind of object, and is itself linked to a template. The first host
/// has discovered an item, a host and a group. A trigger, a dependency and a map join the first two.
/// </summary>
internal sealed class MailServers(TwoSiteLab lab, FrontendApi frontend, string leader)
{
    private const string Own = "(SELECT hostid FROM hosts WHERE host ~ '^(mail-|Mail)')";

    // What configuration.export leaves out. Zabbix 7.0 gives group prototypes new ids when it unlinks.
    private const string Rows =
        $"""
        SELECT format('%s %s', kind, content) FROM (
            SELECT 'item', to_jsonb(i) FROM items i WHERE hostid IN {Own}
            UNION ALL SELECT 'trigger', to_jsonb(t) - ARRAY['value', 'lastchange', 'state', 'error'] FROM triggers t
                WHERE description ~ '^mail'
            UNION ALL SELECT 'dependency', to_jsonb(d) FROM trigger_depends d JOIN triggers ON triggerid = triggerid_up
                WHERE description ~ '^mail'
            UNION ALL SELECT 'graph', to_jsonb(g) FROM graphs g WHERE name = 'mail'
            UNION ALL SELECT 'scenario', to_jsonb(w) - 'nextcheck' FROM httptest w WHERE name = 'mail'
            UNION ALL SELECT 'host', to_jsonb(h) FROM hosts h WHERE hostid IN {Own}
            UNION ALL SELECT 'macro', to_jsonb(m) FROM hostmacro m WHERE hostid IN {Own}
            UNION ALL SELECT 'link', to_jsonb(l) FROM hosts_templates l WHERE hostid IN {Own}
            UNION ALL SELECT 'group prototype', jsonb_build_array(hostid, name, groupid, templateid IS NULL)
                FROM group_prototype WHERE hostid IN {Own}
            UNION ALL SELECT 'group', jsonb_build_array(hostid, groupid, hstgrp.name, flags, (
                    SELECT count(*) FROM group_discovery d WHERE d.groupid = hstgrp.groupid))
                FROM hosts_groups JOIN hstgrp USING (groupid) WHERE hostid IN {Own}
            UNION ALL SELECT 'map element', to_jsonb(e) FROM sysmaps_elements e JOIN sysmaps USING (sysmapid)
                WHERE name = 'mail'
            UNION ALL SELECT 'map link', to_jsonb(l) FROM sysmaps_links l JOIN sysmaps USING (sysmapid)
                WHERE name = 'mail'
        ) found (kind, content) ORDER BY 1
        """;

    private string _base = "";
    private string _item = "";
    private string _trigger = "";

    /// <summary>The id of the template "Mail".</summary>
    public string Template { get; private set; } = "";

    /// <summary>The ids of mail-1, mail-2 and mail-3.</summary>
    public string[] Hosts { get; private set; } = [];

    /// <summary>Makes all of it.</summary>
    public async Task CreateAsync()
    {
        await CreateTemplatesAsync();

        // Windows puts U+202A before a path that is copied from a file's properties. U+200F is usual in Hebrew text.
        Hosts = await frontend.CreateAsync("host", Enumerable.Range(1, 3).Select(number =>
            $$"""
            {"host":"mail-{{number}}","name":"mail {{number}} \u05e9\u200f","description":"one\r\n\\.\ttwo\u0085",
             "groups":[{"groupid":"2"}],"templates":[{"templateid":"{{Template}}"}],
             "macros":[{"macro":"{$PATH}","value":"\u202aC:\\logs"}]}
            """));
        var first = await frontend.CreateAsync(
            "trigger", """{"description":"mail first","expression":"last(/mail-1/mail.u)>7"}""");
        await frontend.CreateAsync(
            "trigger",
            [
                """{"description":"mail both","expression":"last(/mail-1/mail.u)>last(/mail-2/mail.u)"}""",
                $$"""
                {"description":"mail second","expression":"last(/mail-2/mail.u)>7",
                 "dependencies":[{"triggerid":"{{first}}"}]}
                """,
            ]);
        var elements = Hosts[..2].Select((host, index) =>
            $$"""{"selementid":"{{index + 1}}","elementtype":0,"iconid_off":"1","elements":[{"hostid":"{{host}}"}]}""");
        await frontend.CreateAsync(
            "map",
            $$"""
            {"name":"mail","width":200,"height":200,"selements":[{{string.Join(',', elements)}}],
             "links":[{"selementid1":"1","selementid2":"2"}]}
            """);

        await Trapper.SendAsync(lab, "mail-1", "mail.boxes", """[{"{#BOX}":"a"}]""");
        const string Discovered = "SELECT count(*) FROM hosts WHERE host = 'mail-box-a'";
        for (var clock = Stopwatch.StartNew(); await QueryAsync(Discovered) == "0"; await Task.Delay(500))
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(1), "nothing was discovered");
        }
    }

    /// <summary>The export of the hosts and templates, and the rows behind it.</summary>
    public async Task<string[]> DescribeAsync()
    {
        var options = $$"""{"hosts":[{{string.Join(',', Hosts)}}],"templates":[{{_base}},{{Template}}]}""";
        var export = await frontend.AskAsync("configuration.export", $$"""{"format":"yaml","options":{{options}}}""");

        // Zabbix 6.0 writes the time into it.
        var lines = export.GetString()!.Split('\n')
            .Where(line => !line.StartsWith("  date:", StringComparison.Ordinal));
        return [.. lines, .. (await QueryAsync(Rows)).Split('\n')];
    }

    /// <summary>Changes the template's item and trigger. Each host must follow, and get no second trigger.</summary>
    public async Task RequireInheritanceAsync()
    {
        await frontend.AskAsync("item.update", $$"""{"itemid":"{{_item}}","name":"renamed"}""");
        await frontend.AskAsync(
            "trigger.update", $$"""{"triggerid":"{{_trigger}}","expression":"last(/Mail/mail.u)>5"}""");
        Assert.Equal(
            "4|4|4",
            await QueryAsync(
                $"""
                SELECT (SELECT count(*) FROM items WHERE name = 'renamed' AND hostid IN {Own}),
                    count(*), count(*) FILTER (WHERE expression ~ '>5$')
                FROM triggers WHERE description = 'mail queue'
                """));
    }

    /// <summary>Deletes what is left of it.</summary>
    public async Task DeleteAsync()
    {
        foreach (var (kind, query) in new[]
        {
            ("map", "SELECT sysmapid FROM sysmaps WHERE name = 'mail'"),
            ("host", "SELECT hostid FROM hosts WHERE host ~ '^mail-[0-9]'"),
            ("template", "SELECT hostid FROM hosts WHERE host ~ '^Mail'"),
        })
        {
            if (await QueryAsync(query) is { Length: > 0 } ids)
            {
                await frontend.DeleteAsync(kind, ids.Split('\n'));
            }
        }
    }

    /// <summary>Runs statements in Zabbix's schema.</summary>
    public Task<string> QueryAsync(string query) =>
        lab.QueryAsync(leader, "zabbix", $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; {query}");

    private async Task CreateTemplatesAsync()
    {
        _base = await frontend.CreateAsync("template", """{"host":"Mail base","groups":[{"groupid":"1"}]}""");
        await frontend.CreateTrapperItemAsync(_base, "mail.base");
        Template = await frontend.CreateAsync(
            "template", $$"""{"host":"Mail","groups":[{"groupid":"1"}],"templates":[{"templateid":"{{_base}}"}]}""");
        var own = $"\"hostid\":\"{Template}\"";
        var map = await frontend.CreateAsync(
            "valuemap", $$"""{ {{own}},"name":"mail","mappings":[{"value":"0","newvalue":"empty"}]}""");
        var mapped = $"{own},\"type\":2,\"value_type\":3,\"valuemapid\":\"{map}\"";
        _item = await frontend.CreateAsync("item", $$"""{ {{mapped}},"name":"queue","key_":"mail.u"}""");
        _trigger = await frontend.CreateAsync(
            "trigger", """{"description":"mail queue","expression":"last(/Mail/mail.u)>100"}""");
        await frontend.CreateAsync(
            "graph",
            $$"""
            {"name":"mail","width":900,"height":200,"ymax_type":2,"ymax_itemid":"{{_item}}",
             "gitems":[{"itemid":"{{_item}}","color":"00AA00"}]}
            """);
        await frontend.CreateAsync(
            "httptest",
            $$"""{ {{own}},"name":"mail","status":1,"steps":[{"name":"in","url":"http://localhost/","no":1}]}""");
        var rule = await frontend.CreateAsync(
            "discoveryrule", $$"""{ {{own}},"name":"boxes","key_":"mail.boxes","type":2}""");
        await frontend.CreateAsync(
            "itemprototype", $$"""{ {{mapped}},"ruleid":"{{rule}}","name":"box {#BOX}","key_":"mail.box[{#BOX}]"}""");
        await frontend.CreateAsync(
            "triggerprototype", """{"description":"mail box {#BOX}","expression":"last(/Mail/mail.box[{#BOX}])>9"}""");
        await frontend.CreateAsync(
            "hostprototype",
            $$"""
            {"ruleid":"{{rule}}","host":"mail-box-{#BOX}","groupLinks":[{"groupid":"2"}],
             "groupPrototypes":[{"name":"Mail pool {#BOX}"}]}
            """);
    }
}
