using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace ZabbixDR.Lab.Tests;

/// <summary>Uses what the lab's old server does for its users, without the module.</summary>
internal sealed class OldServerServices(TwoSiteLab lab)
{
    private const string Sent = "1";
    private const string Failed = "2";

    // Zabbix's own template has internal items (type 5) for processes that a server does not start by default.
    private const string Unsupported =
        """
        SELECT host, key_, error FROM items i JOIN hosts h USING (hostid) JOIN item_rtdata USING (itemid)
        WHERE state = 1 AND i.status = 0 AND h.status = 0 AND type <> 5
        """;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private int _alarms;

    private string Host => lab.Plan.FirstServer.Name;

    public async Task RequireAllAsync()
    {
        var since = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await RequireFrontendAsync();
        await RequireAlertsAsync();
        await SendTrapAsync();
        await RequireValuesAsync(since);
        await WaitForRowsAsync("no unsupported item", Unsupported);
        await ShellAsync("runuser -u postgres -- sh -c \"cd; $(crontab -u postgres -l | cut -d ' ' -f 6-)\"");
        Assert.Contains("(VALID: ", await ShellAsync("certbot certificates"), StringComparison.Ordinal);
    }

    public Task SendTrapAsync() => ShellAsync("snmptrap -v 2c -c public 127.0.0.1 '' 1.3.6.1.4.1.32473.1");

    /// <summary>Counts the old history, the trends and the rows of the second database.</summary>
    public async Task<string> DescribeDataAsync() => await lab.QueryAsync(Host, "grafana", "TABLE witness") + "|"
        + await QueryAsync(
            """
            SELECT (SELECT count(*) FROM history_uint WHERE itemid = i.itemid),
                (SELECT count(*) FROM trends_uint WHERE itemid = i.itemid)
            FROM items i WHERE key_ = 'witness'
            """);

    // Each script must report the problem, and its mail must arrive.
    private async Task RequireAlertsAsync()
    {
        Assert.Equal($"Mail {Sent} \nTicket {Sent} ", await RaiseProblemAsync());
        Assert.Equal(
            ["To: oncall@lab.test", "To: tickets@lab.test"],
            new MailSink(lab).Mails.Select(mail => mail.Split('\n'))
                .Where(lines => lines.Contains($"Subject: Alarm {_alarms}"))
                .SelectMany(lines => lines.Where(line => line.StartsWith("To:", StringComparison.Ordinal))).Order());
    }

    // Returns a line for each alert: its media type, status and error.
    private async Task<string> RaiseProblemAsync()
    {
        await ShellAsync($"zabbix_sender -z 127.0.0.1 -s services -k alarm -o {++_alarms}");
        var query = "SELECT format('%s %s %s', name, a.status, error) "
            + "FROM alerts a JOIN media_type USING (mediatypeid) "
            + $"WHERE subject = 'Alarm {_alarms}' AND a.status IN ({Sent}, {Failed}) ORDER BY 1";
        await WaitForRowsAsync("two alerts", $"SELECT count(*) FROM ({query}) ended HAVING count(*) < 2");
        return (await lab.ExecCheckedAsync(Host, [.. lab.Psql, "zabbix", "-c", query])).Output.TrimEnd('\n');
    }

    // A browser that trusts only the lab's CA logs in, and runs the global script.
    private async Task RequireFrontendAsync()
    {
        var authority = Path.Combine(lab.Paths.CertificateAuthority, "ca.crt");
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(authority) },
        };
        using var browser = new HttpClient(handler);
        browser.BaseAddress = new Uri($"https://{lab.Plan.FirstServer.Address}");
        using var form = new FormUrlEncodedContent(
            [new("name", "Admin"), new("password", "zabbix"), new("enter", "1")]);
        using var answer = await browser.PostAsync("index.php", form);
        var page = await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        Assert.All(["Sign out", "Acme operations"], text => Assert.Contains(text, page, StringComparison.Ordinal));

        var token = await CallAsync("user.login", new { username = "Admin", password = "zabbix" });
        browser.DefaultRequestHeaders.Authorization = new("Bearer", $"{token}");
        var ids = (await QueryAsync(
            "SELECT scriptid, hostid FROM scripts s, hosts WHERE s.name = 'Restart the agent' AND host = 'services'"))
            .Split('|');
        var result = await CallAsync("script.execute", new { scriptid = ids[0], hostid = ids[1] });
        Assert.Equal("zabbix-agent is active", $"{result["value"]}".Trim());

        async Task<JsonNode> CallAsync(string method, object @params)
        {
            using var reply = await browser.PostAsJsonAsync(
                "api_jsonrpc.php", new { jsonrpc = "2.0", id = 1, method, @params });
            var json = JsonNode.Parse(await reply.Content.ReadAsStringAsync())!;
            return json["result"] ?? throw new InvalidOperationException($"{method}: {json["error"]}");
        }
    }

    // The external scripts, ODBC, the agent's UserParameter, the trap and root's cron job.
    private Task RequireValuesAsync(long since) => WaitForRowsAsync(
        "a new value of each item",
        $"""
        SELECT key_, error FROM items i JOIN hosts USING (hostid) JOIN item_rtdata USING (itemid)
        WHERE host = 'services' AND key_ <> 'witness'
            AND NOT EXISTS (SELECT FROM history_uint WHERE itemid = i.itemid AND clock >= {since})
            AND NOT EXISTS (SELECT FROM history_text WHERE itemid = i.itemid AND clock >= {since})
        """);

    // The query returns what is still missing.
    private Task WaitForRowsAsync(string what, string query) => Wait.UntilAsync(
        what,
        s_patience,
        async stop =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
            return await QueryAsync(query) is { Length: > 0 } missing ? missing : null;
        },
        default);

    private Task<string> QueryAsync(string query) => lab.QueryAsync(Host, "zabbix", query);

    private async Task<string> ShellAsync(string line) => (await lab.ExecCheckedAsync(Host, "sh", "-ec", line)).Output;
}
