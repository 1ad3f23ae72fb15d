using System.Globalization;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>Times commands on a lab that was filled with <c>up --large</c>, and compares its rows.</summary>
internal sealed class SizeMeter(TwoSiteLab lab)
{
    private const string Stop = "/run/postgresql/stop-probe";

    // PHP's own web server runs the frontend. The request is read from standard input.
    private const string Api =
        """
        php -d memory_limit=-1 -d max_execution_time=0 -S 127.0.0.1:8099 -t /usr/share/zabbix >/dev/null 2>&1 &
        trap 'kill $!' EXIT
        ask() { curl -s -H 'Content-Type: application/json-rpc' "$@" http://127.0.0.1:8099/api_jsonrpc.php; }
        login='{"jsonrpc":"2.0","id":1,"method":"user.login","params":{"username":"Admin","password":"zabbix"}}'
        until token=$(ask -d "$login" | jq -er .result) && [ "$token" ]; do sleep 0.2; done
        ask -H "Authorization: Bearer $token" --data-binary @- | jq 'if .result then 1 else error(tostring) end'
        """;

    // It asks for the lock that each write of Zabbix's server needs, and prints the longest wait.
    private const string Probe =
        $"""
        DO $$ DECLARE since timestamptz; longest float := 0; name text; BEGIN
            WHILE (pg_stat_file('{Stop}', TRUE)).size IS NULL LOOP
                since := clock_timestamp();
                FOREACH name IN ARRAY ARRAY['triggers', 'item_rtdata', 'host_rtdata', 'events', 'problem'] LOOP
                    EXECUTE format('LOCK TABLE %I IN ROW EXCLUSIVE MODE', name);
                    COMMIT;
                END LOOP;
                longest := greatest(longest, extract(epoch FROM clock_timestamp() - since));
                PERFORM pg_sleep(0.05), set_config('probe.longest', longest::text, FALSE);
                COMMIT;
            END LOOP;
        END $$;
        SHOW probe.longest
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    private static readonly string[] s_tables =
    [
        "hosts", "hosts_templates", "hosts_groups", "host_tag", "items", "item_tag", "item_rtname", "triggers",
        "trigger_tag", "functions",
    ];

    private string _right = "";

    public TwoSiteLab Lab => lab;

    /// <summary>Sets $found to the transaction of the last mistake.</summary>
    public string Search { get; private set; } = "";

    /// <summary>Runs a command in a new PowerShell. The clock leaves out its start, and what comes before.</summary>
    public async Task<SizeCost> TimeAsync(string command, string before = "")
    {
        var timed = $"{before}; (Measure-Command {{ {command} | Out-String }}).TotalMilliseconds -as [long]";
        var sample = await ModuleCandidate.Of(lab, new LargeLab(lab, 1).State, timed).RunAsync();
        var milliseconds = long.Parse(sample.Output.TrimEnd().Split('\n')[^1], CultureInfo.InvariantCulture);
        return new(milliseconds / 1000.0, sample.PeakMemory / 1048576.0);
    }

    /// <summary>The same, with the longest time that Zabbix's writes had to wait.</summary>
    public async Task<SizeCost> TimeBesideWritesAsync(string command, string before)
    {
        var stop = lab.HostFile(LargeLab.Host, Stop);
        File.Delete(stop);
        var probe = SqlAsync(Probe);
        SizeCost cost;
        try
        {
            cost = await TimeAsync(command, before);
        }
        finally
        {
            await lab.ExecCheckedAsync(LargeLab.Host, "touch", Stop);
        }

        return cost with { Wait = double.Parse(await probe, CultureInfo.InvariantCulture) };
    }

    /// <summary>Deletes hosts or templates through Zabbix's API, in one transaction.</summary>
    public async Task DeleteAsync(string kind, string condition)
    {
        _right = await ChecksumAsync();
        var ids = await SqlAsync($"SELECT json_agg(hostid) FROM hosts WHERE {condition}");
        Search = $"$found = Find-PgRecoveryTarget -After '{DateTimeOffset.UtcNow:O}' -User Admin -ArchiveWal "
            + "| Select-Object -First 1";
        var request = $$"""{"jsonrpc":"2.0","id":1,"method":"{{kind}}.delete","params":{{ids}}}""";
        await lab.ExecCheckedAsync(LargeLab.Host, ["sh", "-c", Api], s_limit, request);
    }

    /// <summary>Runs a repair, after which the rows must be those from before the last mistake.</summary>
    public async Task<SizeCost> RequireRightAsync(Func<Task<SizeCost>> repair)
    {
        var before = await ChecksumAsync();
        var cost = await repair();
        return before != _right && await ChecksumAsync() == _right
            ? cost
            : throw new InvalidOperationException($"on {lab.Plan.Name}, the mistake was not made, or not undone");
    }

    /// <summary>A checksum of each row of the hosts, items and triggers.</summary>
    public Task<string> ChecksumAsync() => SqlAsync(string.Concat(
        s_tables.Select(table => $"SELECT sum(hashtextextended(one::text, 0)) FROM {table} one;")));

    public async Task<string> SqlAsync(string script) =>
        (await lab.ExecCheckedAsync(LargeLab.Host, [.. lab.Psql, "-d", "zabbix"], s_limit, script)).Output.Trim();
}

/// <summary>The time of a command, PowerShell's peak memory, and the longest wait of a write, if measured.</summary>
internal sealed record SizeCost(double Seconds, double Mebibytes)
{
    public double? Wait { get; init; }
}
