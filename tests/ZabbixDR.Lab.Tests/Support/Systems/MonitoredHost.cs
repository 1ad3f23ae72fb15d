using System.Management.Automation;
using System.Net;
using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

/// <summary>The host that Install-DrMonitoring creates, as a user of Zabbix sees it.</summary>
internal sealed class MonitoredHost(LabFixture fixture)
{
    public const string Name = "ZabbixDR lab";

    private static readonly string[] s_servers = ["zbx-siteA", "zbx-siteB"];
    private readonly FrontendApi _api = new(fixture.Lab);

    public static TimeSpan Patience { get; } = TimeSpan.FromMinutes(5);

    public string Id { get; private set; } = "";

    public async Task StartAsync()
    {
        await fixture.Lab.WaitHealthyAsync();
        await _api.StartAsync();

        // The load balancer takes every server for the primary until it has checked it.
        await Task.Delay(TimeSpan.FromSeconds(4));
        await AskAsync("host.get", new { countOutput = true });
    }

    public async Task RemoveAsync()
    {
        foreach (var (kind, field, name) in new[]
        {
            ("host", "host", Name), ("template", "host", "ZabbixDR"), ("hostgroup", "name", "ZabbixDR"),
        })
        {
            var filter = new Dictionary<string, string> { [field] = name };
            var found = await AskAsync($"{kind}.get", new { filter, preservekeys = true });
            if (found.ValueKind == JsonValueKind.Object)
            {
                await _api.DeleteAsync(kind, found.EnumerateObject().Single().Name);
            }
        }

        await _api.StopAsync();
    }

    /// <summary>A topology that trusts the frontend, with these keys in section monitoring.</summary>
    public string Topology(string monitoring = "") => fixture.TopologyWith(
        "name: lab", $"name: lab\nzabbix: {{ tls: {{ ca: etcd/ca.crt }} }}\nmonitoring: {{ {monitoring} }}");

    public ScriptRun TryInstall(string topology, string more = "") => fixture.Session.Run(
        $"param($t, $u, $c) Install-DrMonitoring $u -Credential $c -Topology $t {more}",
        topology,
        $"https://{fixture.Lab.Plan.Host(s_servers[0]).Address}",
        new PSCredential("Admin", new NetworkCredential("", "zabbix").SecurePassword));

    public DrMonitoring Install(string topology)
    {
        var installed = Assert.Single(TryInstall(topology).Require().As<DrMonitoring>());
        Id = installed.HostId;
        return installed;
    }

    /// <summary>Makes this the only macro of the host.</summary>
    public Task SetMacroAsync(string macro, string value) => AskAsync(
        "host.update", new { hostid = Id, macros = new[] { new { macro = $"{{$ZABBIXDR.{macro}}}", value } } });

    /// <summary>Does some work while the active server loads its cache often, and not only once a minute.</summary>
    public async Task<T> HastenAsync<T>(Func<T> work)
    {
        var working = Task.Run(work);
        do
        {
            await Task.WhenAll(s_servers.Select(
                server => fixture.Lab.ExecAsync(server, "zabbix_server", "-R", "config_cache_reload")));
        }
        while (!await working.EndsWithinAsync(TimeSpan.FromSeconds(4)));
        return await working;
    }

    /// <summary>Waits for the open problem of a check, and returns its name.</summary>
    public async Task<string> OpensAsync(string check)
    {
        await UntilAsync($"a problem of {check}", async () => (await ProblemsAsync(check)).Count > 0);
        return (await ProblemsAsync(check))[0];
    }

    public Task ClosesAsync(string check) =>
        UntilAsync($"the problem of {check} to close", async () => (await ProblemsAsync(check)).Count == 0);

    public async Task<IReadOnlyList<string>> ProblemsAsync(string check)
    {
        var tags = new[] { new { tag = "check", value = check, @operator = 1 } };
        var problems = await AskAsync("problem.get", new { hostids = Id, tags });
        return [.. problems.EnumerateArray().Select(problem => problem.GetProperty("name").GetString()!)];
    }

    /// <summary>The last value of each item, or why it has none.</summary>
    public async Task<Dictionary<string, string>> ValuesAsync() =>
        (await AskAsync("item.get", new { hostids = Id })).EnumerateArray().ToDictionary(
            item => $"{item.GetProperty("key_")}",
            item => $"{item.GetProperty("lastclock")}" == "0"
                ? $"{item.GetProperty("error")}"
                : $"{item.GetProperty("lastvalue")}");

    public Task<JsonElement> AskAsync(string method, object parameters) =>
        _api.AskAsync(method, JsonSerializer.Serialize(parameters));

    public static Task UntilAsync(string what, Func<Task<bool>> isSo) => Wait.UntilAsync(
        what,
        Patience,
        async stop =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
            return await isSo() ? null : "not yet";
        },
        CancellationToken.None);
}
