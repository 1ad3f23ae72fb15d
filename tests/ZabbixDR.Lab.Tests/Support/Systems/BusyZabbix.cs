using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A Zabbix with an escalation towards a remote command, tokens, sessions, a second super admin and overdue values.
/// After a recovery target, somebody revokes, resolves and deletes a part of each.
/// </summary>
internal sealed class BusyZabbix(TwoSiteLab lab, string name)
{
    private const string NewPassword = "Shelf-9-of-Linz";

    // PHP's own web server runs the frontend on each layout. The bearer is a session or a token.
    private const string Call =
        """
        php -S 127.0.0.1:8099 -t /usr/share/zabbix >/dev/null 2>&1 &
        trap 'kill $!; wait' EXIT
        until curl -so /dev/null http://127.0.0.1:8099/robots.txt; do sleep 0.05; done
        curl -s -H 'Content-Type: application/json-rpc' \
            ${1:+-H "Authorization: Bearer $1"} --data-binary "$2" http://127.0.0.1:8099/api_jsonrpc.php
        """;

    private readonly Dictionary<string, string> _bearers = [];
    private string _admin = "";
    private string _user = "";
    private string _token = "";
    private string _item = "";
    private string _action = "";

    public async Task StartAsync()
    {
        await ReachDatabaseAsync();
        _admin = _bearers["session"] = (await LogInAsync("Admin", "zabbix"))!;
        _bearers["signed-out session"] = (await LogInAsync("Admin", "zabbix"))!;
        _user = await CreateAsync(
            "user",
            $$"""{"username":"{{name}}","passwd":"{{FrontendApi.Password}}","roleid":3,"usrgrps":[{"usrgrpid":7}]}""");
        foreach (var token in new[] { "token", "deleted token" })
        {
            _token = await CreateAsync("token", $$"""{"name":"{{name}} {{token}}","userid":1}""");
            _bearers[token] = $"{(await AskAsync("token.generate", $"[{_token}]"))[0].GetProperty("token")}";
        }

        var host = await CreateAsync("host", $$"""{"host":"{{name}}","groups":[{"groupid":2}]}""");
        _item = await CreateAsync(
            "item", $$"""{"hostid":{{host}},"name":"a","key_":"down","type":2,"value_type":3,"history":"1d"}""");
        await CreateAsync("trigger", $$"""{"description":"{{name}}","expression":"last(/{{name}}/down)=1"}""");
        var script = await CreateAsync("script", $$"""{"name":"{{name}}","type":5,"scope":1,"command":"return 1"}""");
        _action = await CreateAsync(
            "action",
            $$"""
            {"name":"{{name}}","eventsource":0,"status":0,"esc_period":"1h",
            "filter":{"evaltype":0,"conditions":[{"conditiontype":3,"operator":2,"value":"{{name}}"}]},
            "operations":[{"operationtype":1,"esc_step_from":2,"esc_step_to":2,"opcommand":{"scriptid":{{script}} },
            "opcommand_hst":[{"hostid":0}]}]}
            """);
        await SendAsync("1");
        await UntilAsync($"count(*) = 1 FROM escalations WHERE actionid = {_action} AND esc_step = 1");
        await QueryAsync($"INSERT INTO history_uint VALUES ({_item}, extract(epoch FROM now()) - 864000, 7, 0)");
    }

    /// <summary>What happens after the target.</summary>
    public async Task GoOnAsync()
    {
        await AskAsync("token.delete", $"[{_token}]");
        await AskAsync("user.update", $$"""{"userid":{{_user}},"passwd":"{{NewPassword}}"}""");
        await TryAsync("user.logout", "[]", _bearers["signed-out session"]);
        await QueryAsync($"UPDATE escalations SET nextcheck = 0 WHERE actionid = {_action}");
        await UntilAsync($"count(*) = 1 FROM alerts WHERE actionid = {_action} AND alerttype = 1");
        await SendAsync("0");
        await UntilAsync($"count(*) = 1 FROM history_uint WHERE itemid = {_item} AND value = 0");
        await QueryAsync($"DELETE FROM history_uint WHERE itemid = {_item} AND value = 7");

        // A proxy delivers a backlog of more than a day.
        await QueryAsync($"INSERT INTO history_uint SELECT {_item}, extract(epoch FROM now()) - n * 36000, n, 0 "
            + "FROM generate_series(2, 3) n");
    }

    /// <summary>The sessions, tokens and passwords that Zabbix's API accepts.</summary>
    public async Task<List<string>> ListAccessAsync()
    {
        await ReachDatabaseAsync();
        List<string> working = [];
        foreach (var (kind, bearer) in _bearers)
        {
            working.AddRange(await TryAsync("host.get", """{"limit":1}""", bearer) is null ? [] : [kind]);
        }

        working.AddRange(await LogInAsync(name, FrontendApi.Password) is null ? [] : ["old password"]);
        working.AddRange(await LogInAsync(name, NewPassword) is null ? [] : ["new password"]);
        return working;
    }

    /// <summary>The item's values, the escalations and commands of the action, and the housekeeper's mode.</summary>
    public Task<string> DescribeAsync() => QueryAsync(
        $"""
        SELECT (SELECT string_agg(value::text, ',' ORDER BY value) FROM history_uint WHERE itemid = {_item}),
            (SELECT count(*) FROM escalations WHERE actionid = {_action}),
            (SELECT count(*) FROM alerts WHERE actionid = {_action} AND alerttype = 1),
            {ZabbixRows.Setting("hk_history_mode")}
        """);

    /// <summary>Does what a recovery leaves to do, through the API.</summary>
    public async Task FollowAdviceAsync()
    {
        _admin = (await LogInAsync("Admin", "zabbix"))!;
        await AskAsync("user.update", $$"""{"userid":{{_user}},"passwd":"{{NewPassword}}"}""");
        await AskAsync("item.update", $$"""{"itemid":{{_item}},"history":"90d"}""");
        await AskAsync("housekeeping.update", """{"hk_history_mode":1}""");
        Assert.NotNull(await LogInAsync(name, NewPassword));
    }

    // The frontend of a cluster connects through a load balancer.
    private async Task ReachDatabaseAsync()
    {
        if (!lab.Plan.Generation.IsSingle)
        {
            await lab.ExecCheckedAsync(Trapper.Sender, "systemctl", "start", "haproxy");
            await lab.Edge.WaitForBalancerAsync(Trapper.Sender, default);
        }
    }

    private Task SendAsync(string value) => Trapper.SendAsync(lab, name, "down", value);

    private async Task<string?> LogInAsync(string username, string password) =>
        (await TryAsync("user.login", JsonSerializer.Serialize(new { username, password }), ""))?.ToString();

    private async Task<string> CreateAsync(string kind, string parameters) =>
        $"{(await AskAsync($"{kind}.create", parameters)).EnumerateObject().Single().Value[0]}";

    private async Task<JsonElement> AskAsync(string method, string parameters)
    {
        var answer = await CallAsync(method, parameters, _admin);
        return answer.TryGetProperty("result", out var result)
            ? result
            : throw new InvalidOperationException($"{method}: {answer}");
    }

    private async Task<JsonElement?> TryAsync(string method, string parameters, string bearer) =>
        (await CallAsync(method, parameters, bearer)).TryGetProperty("result", out var result) ? result : null;

    private async Task<JsonElement> CallAsync(string method, string parameters, string bearer)
    {
        var request = $$"""{"jsonrpc":"2.0","id":1,"method":"{{method}}","params":{{parameters}} }""";
        var said = await lab.ExecCheckedAsync(Trapper.SenderOf(lab), "sh", "-c", Call, "sh", bearer, request);
        return JsonSerializer.Deserialize<JsonElement>(said.Output);
    }

    private async Task<string> QueryAsync(string query) => await lab.QueryAsync(
        await lab.LeaderAsync(), "zabbix", $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; {query}");

    private Task UntilAsync(string test) => Wait.UntilAsync(
        test, TimeSpan.FromMinutes(1), async _ => await QueryAsync($"SELECT {test}") == "t" ? null : "no", default);
}
