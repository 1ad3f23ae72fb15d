using System.Diagnostics;
using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Sends 1, 2, 3 and so on through the proxy of site A, one value a second. The proxy keeps them while no server runs.
/// </summary>
internal sealed class ProxyCounter(TwoSiteLab lab, FrontendApi frontend) : IAsyncDisposable
{
    public const string Host = "counter";
    public const string Key = "counter";

    private const string Proxy = "proxy-siteA";
    private const string Unit = "lab-counter";
    private const string Count = "/run/lab-counter";

    // It ends between two values, so the file has the last one that the proxy took.
    private const string Script =
        $"""
        {Trapper.Functions}
        import signal
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
        count = 0
        while not signal.sigtimedwait([signal.SIGTERM], 1):
            if send("127.0.0.1", 10061, "{Host}", "{Key}", str(count + 1)):
                count += 1
                with open("{Count}", "w") as file:
                    file.write(str(count))
        """;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private string? _hostId;
    private string? _ownProxyId;

    public string ItemId { get; private set; } = "";

    /// <summary>Makes the host and its item, and returns once the first value is in the database.</summary>
    public async Task StartAsync()
    {
        var isZabbix6 = await frontend.IsZabbix6Async();
        var (name, mode, monitored) = isZabbix6
            ? ("host", "\"status\":5", "\"proxy_hostid\"")
            : ("name", "\"operating_mode\":0", "\"monitored_by\":1,\"proxyid\"");
        var known = await frontend.AskAsync("proxy.get", $$"""{"filter":{"{{name}}":"{{Proxy}}"},"limit":1}""");
        var proxy = known.GetArrayLength() > 0
            ? known[0].GetProperty("proxyid").GetString()
            : _ownProxyId = await frontend.CreateAsync("proxy", $$"""{"{{name}}":"{{Proxy}}",{{mode}}}""");
        _hostId = await frontend.CreateAsync(
            "host", $$"""{"host":"{{Host}}",{{monitored}}:"{{proxy}}","groups":[{"groupid":"2"}]}""");
        ItemId = await frontend.CreateTrapperItemAsync(_hostId, Key);
        await Trapper.ReloadServersAsync(lab);
        await lab.ExecCheckedAsync(Trapper.Sender, "systemctl", "start", "zabbix-proxy");
        await lab.ExecCheckedAsync(Trapper.Sender, "systemd-run", "--collect", "--unit", Unit, "python3", "-c", Script);

        // A proxy of Zabbix 6.0 asks for its configuration once an hour.
        await UntilAsync(1, () => lab.ExecAsync(Trapper.Sender, "zabbix_proxy", "-R", "config_cache_reload"));
    }

    /// <summary>Stops counting, and returns the last value once it is in the database.</summary>
    public async Task<int> StopAsync()
    {
        var said = await lab.ExecCheckedAsync(Trapper.Sender, "sh", "-c", $"systemctl stop {Unit} && cat {Count}");
        var last = int.Parse(said.Output, CultureInfo.InvariantCulture);
        await WaitForAsync(last);
        return last;
    }

    /// <summary>Waits until this value, or a later one, is in the database.</summary>
    public Task WaitForAsync(int value) => UntilAsync(value, () => Task.CompletedTask);

    /// <summary>The values in the database, in the order of their time.</summary>
    public async Task<int[]> ValuesAsync()
    {
        var rows = await lab.QueryAsync(
            await lab.LeaderAsync(),
            "zabbix",
            $"SELECT value FROM {lab.Plan.Generation.ZabbixSchema}.history_uint WHERE itemid = {ItemId} "
                + "ORDER BY clock, ns");
        var values = rows.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. values.Select(value => int.Parse(value, CultureInfo.InvariantCulture))];
    }

    public async ValueTask DisposeAsync()
    {
        await lab.ExecAsync(
            Trapper.Sender, "sh", "-c", $"systemctl stop {Unit} zabbix-proxy; rm -f /var/lib/zabbix-proxy/proxy.db");
        if (_hostId is not null)
        {
            await frontend.DeleteAsync("host", _hostId);
        }

        if (_ownProxyId is not null)
        {
            await frontend.DeleteAsync("proxy", _ownProxyId);
        }
    }

    private async Task UntilAsync(int value, Func<Task> meanwhile)
    {
        for (var clock = Stopwatch.StartNew(); (await ValuesAsync()).LastOrDefault() < value; await Task.Delay(1000))
        {
            Assert.True(clock.Elapsed < s_patience, $"the counter's value {value} has not reached the database");
            await meanwhile();
        }
    }
}
