namespace ZabbixDR.Lab.Tests;

/// <summary>
/// An open problem whose escalation sends a message each minute, and one message that waits for its next attempt.
/// </summary>
internal sealed class PendingAlerts(TwoSiteLab lab, FrontendApi frontend) : IAsyncDisposable
{
    private const string Host = "alerting";
    private readonly Stack<(string Kind, string Id)> _made = new();
    private string _action = "";

    /// <summary>Raises the problem, and waits for its first messages.</summary>
    public async Task StartAsync()
    {
        var works = await MediaTypeAsync("works", "return 1");
        var fails = await MediaTypeAsync("fails", "throw 1");
        var user = await MakeAsync(
            "user",
            $$"""
            {"username":"on-call","passwd":"{{FrontendApi.Password}}","roleid":3,"usrgrps":[{"usrgrpid":7}],
            "medias":[{"mediatypeid":{{works}},"sendto":"a"},{"mediatypeid":{{fails}},"sendto":"b"}]}
            """);
        var host = await MakeAsync("host", $$"""{"host":"{{Host}}","groups":[{"groupid":2}]}""");
        await frontend.CreateTrapperItemAsync(host, "down");
        await frontend.CreateAsync("trigger", $$"""{"description":"{{Host}}","expression":"last(/{{Host}}/down)=1"}""");

        // The condition: the event's name contains this text.
        _action = await MakeAsync(
            "action",
            $$"""
            {"name":"{{Host}}","eventsource":0,"status":0,"esc_period":"60s",
            "filter":{"evaltype":0,"conditions":[{"conditiontype":3,"operator":2,"value":"{{Host}}"}]},
            "operations":[{"operationtype":0,"esc_step_from":1,"esc_step_to":0,
            "opmessage":{"default_msg":0,"subject":"down","message":"down"},"opmessage_usr":[{"userid":"{{user}}"}]}]}
            """);
        await Trapper.SendAsync(lab, Host, "down", "1");
        await Wait.UntilAsync(
            "a message that is sent, and one that waits",
            TimeSpan.FromMinutes(2),
            async _ => await OfAlertsAsync("bool_or(status = 1) AND bool_or(status = 0 AND retries > 0)") == "t"
                ? null
                : "not yet",
            default);
    }

    /// <summary>After a recovery with -HoldAlerts, Zabbix has sent nothing for the problem, and never will.</summary>
    public async Task WereHeldBackAsync(PgPointInTimeRestore result)
    {
        var told = result.Findings.Single(finding => finding.Id == "alerts").Text;
        Assert.Matches("^will be held back: 1 escalation, [0-9]+ unsent alert", told);
        var heldBack = "bool_or(status = 2 AND error LIKE 'Held back%') AND NOT bool_or(status IN (0, 3))";
        var isOld = $"max(clock) <= {result.ReachedTime!.Value.ToUnixTimeSeconds() + 1}";
        var escalations = $"(SELECT count(*) FROM escalations WHERE actionid = {_action})";
        Assert.Equal("t|t|0", await OfAlertsAsync($"{heldBack}, {isOld}, {escalations}"));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (kind, id) in _made)
        {
            await frontend.DeleteAsync(kind, id);
        }
    }

    private Task<string> MediaTypeAsync(string name, string script) => MakeAsync(
        "mediatype",
        $$"""{"name":"{{name}}","type":4,"status":0,"script":"{{script}}","maxattempts":10,"attempt_interval":"1h"}""");

    private async Task<string> MakeAsync(string kind, string parameters)
    {
        var id = await frontend.CreateAsync(kind, parameters);
        _made.Push((kind, id));
        return id;
    }

    private async Task<string> OfAlertsAsync(string columns) => await lab.QueryAsync(
        await lab.LeaderAsync(),
        "zabbix",
        $"SET search_path = {lab.Plan.Generation.ZabbixSchema}; "
            + $"SELECT {columns} FROM alerts WHERE actionid = {_action}");
}
