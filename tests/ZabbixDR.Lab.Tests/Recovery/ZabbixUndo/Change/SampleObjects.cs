using System.Text.Json.Nodes;

namespace ZabbixDR.Lab.Tests;

/// <summary>One object of each kind, a change of each that touches no other, and how the API shows them all.</summary>
internal sealed class SampleObjects(FrontendApi frontend, bool isZabbix6)
{
    private const string Extend = "\"extend\"";

    // What the server writes by itself.
    private static readonly HashSet<string> s_runtime =
    [
        "lastclock", "lastns", "lastvalue", "prevvalue", "state", "error", "lastchange", "lastaccess", "nextcheck",
        "available", "active_available", "errors_from", "disable_until", "dbversion_status", "server_status",
        "attempt_clock", "attempt_ip",
    ];

    private readonly Dictionary<string, string> _ids = [];
    private readonly Dictionary<string, (string Kind, string Parameters)> _made = [];

    public string this[string name] => _ids[name];

    /// <summary>The method and the parameters of each change.</summary>
    public IReadOnlyList<(string Method, string Parameters)> Changes =>
    [
        ("host.update",
            """[{"hostid":"@web01","status":1},{"hostid":"@web02","status":1},{"hostid":"@web03","status":1}]"""),
        ("item.delete", """["@load"]"""),
        ("trigger.update", """{"triggerid":"@slow","priority":5,"expression":"min(/db01/queue,5m)>9","tags":[]}"""),
        ("trigger.delete", """["@hot"]"""),
        ("template.delete", """["@unused"]"""),
        ("graph.delete", """["@graph"]"""),
        ("discoveryrule.delete", """["@rule"]"""),
        ("host.update", """{"hostid":"@db01","macros":[{"macro":"{$NEW}","value":"1"}],"groups":[{"groupid":"4"}]}"""),
        ("usermacro.updateglobal", """{"globalmacroid":"@macro","value":"wrong"}"""),
        ("dashboard.delete", """["@dashboard"]"""),
        ("map.delete", """["@map"]"""),
        ("action.delete", """["@action"]"""),
        ("mediatype.update", """{"mediatypeid":"@mail","smtp_server":"wrong.example","message_templates":[]}"""),
        ("maintenance.delete", """["@maintenance"]"""),
        ("service.delete", """["@service"]"""),
        ("hostgroup.delete", """["@spare"]"""),
        ("user.delete", """["@anna"]"""),
        ("usergroup.update", $$"""{"usrgrpid":"@readers","{{Rights}}":[]}"""),
        ("proxy.delete", """["@proxy"]"""),
        ("housekeeping.update", """{"hk_events_trigger":"2d"}"""),
        ("settings.update", """{"severity_name_5":"Wrong"}"""),
    ];

    private string Rights => isZabbix6 ? "rights" : "hostgroup_rights";

    public async Task CreateAsync()
    {
        await AddAsync("racks", "hostgroup", """{"name":"Racks"}""");
        await AddAsync("spare", "hostgroup", """{"name":"Spare"}""");
        foreach (var host in new[] { "web01", "web02", "web03", "db01" })
        {
            await AddAsync(
                host,
                "host",
                $$"""{"host":"{{host}}","groups":[{"groupid":"@racks"}],"macros":[{"macro":"{$A}","value":"'\\"}]}""");
        }

        await AddAsync("load", "item", """{"hostid":"@db01","name":"load","key_":"load","type":2,"value_type":3}""");
        await AddAsync("queue", "item", """{"hostid":"@db01","name":"queue","key_":"queue","type":2,"value_type":3}""");
        await AddAsync("high", "trigger", """{"description":"high load","expression":"last(/db01/load)>5"}""");
        await AddAsync(
            "slow", "trigger", """{"description":"slow","expression":"last(/db01/queue)>5","tags":[{"tag":"a"}]}""");
        await AddAsync(
            "graph",
            "graph",
            """{"name":"q","width":900,"height":200,"gitems":[{"itemid":"@queue","color":"00AA00"}]}""");
        await AddAsync("rule", "discoveryrule", """{"hostid":"@db01","name":"disks","key_":"disks","type":2}""");
        await AddAsync(
            "prototype",
            "itemprototype",
            """{"hostid":"@db01","ruleid":"@rule","name":"{#D}","key_":"disk[{#D}]","type":2,"value_type":3}""");
        await AddAsync("base", "template", """{"host":"Base","groups":[{"groupid":"1"}]}""");
        await AddAsync("unused", "template", """{"host":"Unused","groups":[{"groupid":"1"}]}""");
        await AddAsync("heat", "item", """{"hostid":"@base","name":"heat","key_":"heat","type":2,"value_type":3}""");
        await AddAsync("hot", "trigger", """{"description":"hot","expression":"last(/Base/heat)>5"}""");
        await ChangeAsync("host.update", """{"hostid":"@web01","templates":[{"templateid":"@base"}]}""");
        await CreateOthersAsync();
    }

    public Task ChangeAsync(string method, string parameters) => frontend.AskAsync(method, WithIds(parameters));

    /// <summary>Makes a deleted object again, as a colleague would, and returns its kind and its new id.</summary>
    public async Task<(string Kind, string Id)> RemakeAsync(string name) =>
        (_made[name].Kind, await frontend.CreateAsync(_made[name].Kind, WithIds(_made[name].Parameters)));

    /// <summary>Renames each object and back, so that Zabbix checks its name. Then links the templates.</summary>
    public async Task UpdateAllAsync()
    {
        var calls = new List<(string, string)>();
        foreach (var (name, (kind, parameters)) in _made)
        {
            var (field, value) = JsonNode.Parse(parameters)!.AsObject().First(one => one.Key[^2..] != "id");
            var key = kind switch
            {
                "hostgroup" => "group",
                "usergroup" => "usrgrp",
                "map" => "sysmap",
                "discoveryrule" or "itemprototype" => "item",
                _ => kind,
            };
            calls.AddRange(new[] { $"{value}2", $"{value}" }
                .Select(text => ($"{kind}.update", $$"""{"{{key}}id":"{{_ids[name]}}","{{field}}":"{{text}}"}""")));
        }

        await frontend.AskAsync([.. calls]);
        await ChangeAsync(
            "host.create",
            """
            {"host":"new01","groups":[{"groupid":"4"}],"templates":[{"templateid":"@base"},{"templateid":"@unused"}]}
            """);
    }

    /// <summary>A line for each object outside the templates, and for each setting.</summary>
    public async Task<HashSet<string>> DescribeAsync()
    {
        const string Rules = "\"templated\":false";

        // Without what the server discovers for the proxy meanwhile.
        const string Own = Rules + ",\"filter\":{\"flags\":0}";
        var groups = isZabbix6 ? "Groups" : "HostGroups";
        (string Kind, string Selected, string Filter)[] kinds =
        [
            ("host", $"{groups} Macros Tags", ""), ("item", "Tags Preprocessing", Own), ("graph", "GraphItems", Own),
            ("trigger", "Functions Tags", Own), ("discoveryrule", "Filter", Rules), ("itemprototype", "", Rules),
            ("usermacro", "", "\"globalmacro\":true"), ("dashboard", "Pages Users", ""), ("map", "Selements Links", ""),
            ("action", "Operations Filter", ""), ("mediatype", "MessageTemplates", ""), ("hostgroup", "", ""),
            ("maintenance", "Timeperiods Hosts", ""), ("service", "Tags ProblemTags", ""), ("proxy", "", ""),
            ("user", "Medias", ""), ("usergroup", isZabbix6 ? "Rights" : "HostGroupRights", ""), ("settings", "", ""),
            ("housekeeping", "", ""), ("item", "", "\"host\":\"lld01\""), ("hostinterface", "", ""),
            ("template", "", "\"filter\":{\"host\":\"Unused\"}"),
        ];
        var calls = kinds.Select(one =>
        {
            var options = one.Selected.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(part => $"\"select{part}\":{(part == "Hosts" ? "[\"hostid\"]" : Extend)}")
                .Append($"\"output\":{Extend}").Append(one.Filter).Where(option => option.Length > 0);
            return ($"{one.Kind}.get", $"{{{string.Join(',', options)}}}");
        });
        var lines = new HashSet<string>();
        foreach (var ((kind, _, _), found) in kinds.Zip(await frontend.AskAsync([.. calls])))
        {
            var answer = JsonNode.Parse(found.GetRawText());
            lines.UnionWith((answer as JsonArray ?? [answer]).Select(one => $"{kind} {Describe(one, kind)}"));
        }

        return lines;
    }

    private static string Describe(JsonNode? node, string kind) => node switch
    {
        JsonObject fields => $"{{{string.Join(',', fields
            .Where(field => !s_runtime.Contains(field.Key) && (kind, field.Key) is not ("trigger", "value"))
            .Select(field => $"{field.Key}={Describe(field.Value, "")}"))}}}",
        JsonArray items =>
            $"[{string.Join(',', items.Select(item => Describe(item, "")).Order(StringComparer.Ordinal))}]",
        _ => $"{node}",
    };

    private async Task CreateOthersAsync()
    {
        var macro = await frontend.AskAsync("usermacro.createglobal", """{"macro":"{$UNDO}","value":"right"}""");
        _ids["macro"] = $"{macro.GetProperty("globalmacroids")[0]}";
        var field = $$"""{"type":3,"name":"{{(isZabbix6 ? "hostids" : "hostids.0")}}","value":"@web01"}""";
        await AddAsync(
            "dashboard",
            "dashboard",
            $$"""
            {"name":"Web","pages":[{"widgets":[{"type":"problems","width":12,"height":5,"fields":[{{field}}]}]}]}
            """);
        await AddAsync(
            "map",
            "map",
            """
            {"name":"Web","width":200,"height":200,
             "selements":[{"elementtype":0,"iconid_off":"1","elements":[{"hostid":"@web02"}]}]}
            """);
        await AddAsync(
            "mail",
            "mediatype",
            """
            {"name":"Relay","type":0,"smtp_server":"relay.example","smtp_helo":"example","smtp_email":"z@example.com",
             "message_templates":[{"eventsource":0,"recovery":0,"subject":"s","message":"m"}]}
            """);
        await AddAsync(
            "action",
            "action",
            """
            {"name":"Tell","eventsource":0,"status":1,
             "filter":{"evaltype":0,"conditions":[{"conditiontype":1,"operator":0,"value":"@web03"}]},
             "operations":[{"operationtype":0,"opmessage":{"default_msg":1},"opmessage_grp":[{"usrgrpid":"7"}]}]}
            """);
        await AddAsync(
            "maintenance",
            "maintenance",
            """
            {"name":"Night","active_since":1700000000,"active_till":1700100000,"hosts":[{"hostid":"@web01"}],
             "timeperiods":[{"period":3600}]}
            """);
        await AddAsync("service", "service", """{"name":"Shop","algorithm":1,"sortorder":0,"tags":[{"tag":"a"}]}""");
        await AddAsync(
            "readers", "usergroup", $$"""{"name":"Readers","{{Rights}}":[{"id":"@racks","permission":2}]}""");
        await AddAsync(
            "anna",
            "user",
            $$"""
            {"username":"anna","passwd":"{{FrontendApi.Password}}","roleid":"1","usrgrps":[{"usrgrpid":"@readers"}]}
            """);
        await AddAsync(
            "proxy", "proxy", isZabbix6 ? """{"host":"edge","status":5}""" : """{"name":"edge","operating_mode":0}""");
    }

    private async Task AddAsync(string name, string kind, string parameters)
    {
        _made[name] = (kind, parameters);
        _ids[name] = await frontend.CreateAsync(kind, WithIds(parameters));
    }

    private string WithIds(string parameters) => _ids.Aggregate(
        parameters, (text, id) => text.Replace($"\"@{id.Key}\"", $"\"{id.Value}\"", StringComparison.Ordinal));
}
