namespace ZabbixDR.Lab.Tests;

/// <summary>Hosts that send values and discovery data, and register themselves, until the lab is reset.</summary>
internal static class BusyHosts
{
    // The server ignores an agent's registration for two minutes, unless its metadata has changed.
    private const string Script =
        $$"""
        {{Trapper.Functions}}
        def register(address, metadata):
            body = json.dumps({"request": "active checks", "host": "auto01", "host_metadata": metadata}).encode()
            with socket.create_connection((address, 10051)) as link:
                link.sendall(b"ZBXD\1" + struct.pack("<Q", len(body)) + body)
                link.makefile("rb").read()
        while True:
            now = str(int(time.time()))
            for address in sys.argv[1:]:
                try:
                    send(address, 10051, "lld01", "queues", json.dumps([{"{#Q}": name} for name in "abc"]))
                    for host, key in ("lld01", "queue[b]"), ("auto01", "beat"), ("busy01", "tick"):
                        send(address, 10051, host, key, now)
                    register(address, now)
                except OSError:
                    pass
            time.sleep(3)
        """;

    public static Task StartAsync(TwoSiteLab lab)
    {
        var servers = lab.Plan.WithRole(LabPlan.ZabbixRole).Select(server => server.Address);
        return lab.ExecCheckedAsync(Trapper.Sender, ["systemd-run", "python3", "-c", Script, .. servers]);
    }

    /// <summary>Gives host lld01 a rule that deletes lost items and hosts at once, and returns its id.</summary>
    public static async Task<string> CreateQueueRuleAsync(FrontendApi frontend)
    {
        var atOnce = await frontend.IsZabbix6Async() ? "\"lifetime\":\"0\"" : "\"lifetime_type\":2";
        var template = await frontend.CreateAsync("template", """{"host":"Broker","groups":[{"groupid":"1"}]}""");
        var rule = await frontend.CreateAsync(
            "discoveryrule",
            $$"""{"hostid":"{{template}}",{{atOnce}},"name":"Queues","key_":"queues","type":2}""");
        await frontend.CreateAsync(
            "itemprototype",
            $$"""
            {"hostid":"{{template}}","ruleid":"{{rule}}","name":"Queue {#Q}","key_":"queue[{#Q}]","type":2,
            "value_type":3}
            """);
        await frontend.CreateAsync(
            "hostprototype", $$"""{"ruleid":"{{rule}}","host":"vm-{#Q}","groupLinks":[{"groupid":"2"}]}""");
        await frontend.CreateAsync(
            "host", $$"""{"host":"lld01","groups":[{"groupid":"2"}],"templates":[{"templateid":"{{template}}"}]}""");
        return rule;
    }
}
