using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// Finds settings that Patroni would silently change or ignore: values below its minimum (patroni/config.py,
/// _validate_and_adjust_timeouts), and parameters that each node sets for itself (patroni/postgresql/config.py,
/// CMDLINE_OPTIONS).
/// </summary>
internal static class PatroniRules
{
    private static readonly Dictionary<string, long> s_least = new()
    {
        ["ttl"] = 20,
        ["loop_wait"] = 1,
        ["retry_timeout"] = 3,
        ["maximum_lag_on_failover"] = 0,
        ["synchronous_node_count"] = 1,
    };

    private static readonly string[] s_ofEachNode = ["listen_addresses", "port", "cluster_name"];

    private static readonly Dictionary<string, long> s_leastOfPostgres = new()
    {
        ["max_connections"] = 25,
        ["max_wal_senders"] = 3,
        ["max_replication_slots"] = 4,
        ["max_worker_processes"] = 2,
        ["max_locks_per_transaction"] = 32,
    };

    /// <summary>Rejects a configuration that Patroni would not apply as written.</summary>
    /// <exception cref="DrException"><c>PatroniConfigurationUnfit</c>.</exception>
    public static void Require(JsonObject configuration, JsonObject desired)
    {
        if (Faults(configuration, desired).ToList() is { Count: > 0 } faults)
        {
            throw PatroniConfigurationUnfit(faults);
        }
    }

    private static IEnumerable<string> Faults(JsonObject configuration, JsonObject desired)
    {
        foreach (var (key, least) in s_least.Where(rule => desired.ContainsKey(rule.Key)))
        {
            if (PatroniConfigurationReading.Number(configuration, key) is var number && number < least)
            {
                yield return $"{key} is {number}, but the minimum is {least}";
            }
        }

        var (ttl, loop, retry) = (Number("ttl"), Number("loop_wait"), Number("retry_timeout"));
        var shortest = loop + (2 * retry);
        string[] timeouts = ["ttl", "loop_wait", "retry_timeout"];
        if (ttl < shortest && timeouts.Any(desired.ContainsKey))
        {
            yield return $"ttl ({ttl} s) must be at least loop_wait + 2 × retry_timeout "
                + $"({loop} + 2 × {retry} = {shortest} s): otherwise the leader's lock expires while the leader is "
                + "still retrying, and Patroni lowers loop_wait and retry_timeout automatically";
        }

        foreach (var (name, value) in desired["postgresql"]?["parameters"] as JsonObject ?? [])
        {
            if (s_ofEachNode.Contains(name))
            {
                yield return $"each node sets {name} for itself: Patroni reads it only in patroni.yml";
            }
            else if (s_leastOfPostgres.TryGetValue(name, out var least)
                && long.TryParse(value?.ToString(), out var number) && number < least)
            {
                yield return $"{name} is {number}, but Patroni's minimum is {least}";
            }
        }

        long Number(string key) => PatroniConfigurationReading.Number(configuration, key);
    }

    /// <error>Patroni would change or ignore a value of the new configuration.</error>
    private static DrException PatroniConfigurationUnfit(IReadOnlyList<string> faults) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Checking Patroni's dynamic configuration before it is changed",
        string.Join("; ", faults),
        "Correct the values.");
}
