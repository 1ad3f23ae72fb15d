namespace ZabbixDR.Lab.Tests;

/// <summary>Sends values to items of the type "Zabbix trapper", as zabbix_sender does.</summary>
internal static class Trapper
{
    /// <summary>The host from which values are sent.</summary>
    public const string Sender = "zbx-siteA";

    /// <summary>Python: <c>send</c> returns whether a server or proxy has taken a value.</summary>
    public const string Functions =
        """
        import json, socket, struct, sys, time
        def send(address, port, host, key, value):
            data = [{"host": host, "key": key, "value": value}]
            body = json.dumps({"request": "sender data", "data": data}).encode()
            try:
                link = socket.create_connection((address, port))
            except OSError:
                return False
            with link:
                link.sendall(b"ZBXD\1" + struct.pack("<Q", len(body)) + body)
                return b"processed: 1" in link.makefile("rb").read()
        """;

    private const string Script =
        $"""
        {Functions}
        while not any(send(address, 10051, *sys.argv[1:4]) for address in sys.argv[4:]):
            time.sleep(0.5)
        """;

    // config_cache_reload returns before the cache is loaded. Until then the server takes a value for a deleted item
    // of the same name, and drops it. So wait for a sync that begins after this call: the title of the configuration
    // syncer has the duration of its last one. A standby has no such process.
    private const string Reload =
        """
        wait_for_sync_after() {
            while title=$(pgrep -a -f '^[^ ]*zabbix_server: configuration syncer \[') || exit 0; do
                case $title in
                    "$1") ;;
                    *idle*) return ;;
                esac
                sleep 0.2
            done
        }
        wait_for_sync_after ''
        zabbix_server -R config_cache_reload
        wait_for_sync_after "$title"
        """;

    /// <summary>The first host with a Zabbix server, on any layout.</summary>
    public static string SenderOf(TwoSiteLab lab) => lab.Plan.WithRole(LabPlan.ZabbixRole).First().Name;

    /// <summary>Sends a value to the active server, once that knows the item.</summary>
    public static async Task SendAsync(TwoSiteLab lab, string host, string key, string value)
    {
        await ReloadServersAsync(lab);
        var servers = lab.Plan.WithRole(LabPlan.ZabbixRole).Select(server => server.Address);
        await lab.ExecCheckedAsync(SenderOf(lab), ["python3", "-c", Script, host, key, value, .. servers]);
    }

    /// <summary>Has the active server read its configuration now, and waits until it has.</summary>
    public static Task ReloadServersAsync(TwoSiteLab lab) => Task.WhenAll(lab.Plan.WithRole(LabPlan.ZabbixRole)
        .Select(server => lab.ExecCheckedAsync(server.Name, "sh", "-c", Reload)));
}
