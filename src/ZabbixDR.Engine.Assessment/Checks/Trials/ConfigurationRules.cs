using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// What stops the programs that have no validator for a running host. Patroni's reports the ports that its own process
/// uses, and settings that it accepts at a start. Only what is certain is a fault here.
/// </summary>
internal static class ConfigurationRules
{
    private static readonly string[] s_stores =
        ["etcd3", "etcd", "consul", "zookeeper", "exhibitor", "kubernetes", "raft"];

    private static readonly string[] s_etcdUrls =
        ["listen-peer-urls", "listen-client-urls", "initial-advertise-peer-urls", "advertise-client-urls"];

    private static readonly string[] s_etcdNumbers =
        ["heartbeat-interval", "election-timeout", "snapshot-count", "quota-backend-bytes", "max-request-bytes"];

    public static IEnumerable<string> OfPatroni(PatroniSettings topology, PatroniOnNode own)
    {
        if (own.File.Scope != topology.Scope)
        {
            yield return $"scope is {own.File.Scope ?? "not set"} in {own.Path}, and the cluster is {topology.Scope}";
        }

        if (!s_stores.Any(store => own.Has(store)))
        {
            yield return $"{own.Path} has no etcd3 section";
        }

        string[][] needed = [["restapi", "listen"], ["postgresql", "listen"], ["postgresql", "data_dir"]];
        foreach (var keys in needed)
        {
            var value = own.Text(keys);
            if (value is null)
            {
                yield return $"{own.Path} does not set {string.Join('.', keys)}";
            }
            else if (keys[1] == "listen" && value.Split(':') is [_, var port] && !ushort.TryParse(port, out _))
            {
                yield return $"{string.Join('.', keys)} in {own.Path} has no valid port";
            }
        }
    }

    // server/embed/config.go, Validate. A value with $, ` or % is known only when etcd starts.
    public static IEnumerable<string> OfEtcd(EtcdStartup own)
    {
        var source = own.ConfigFile ?? "the unit and its environment files";
        string? Known(string flag) => own[flag] is { } value && !value.AsSpan().ContainsAny('$', '`', '%')
            && value is not ("null" or "~") ? value : null;

        foreach (var flag in s_etcdUrls.Where(flag => Known(flag)?.Split(',').All(IsUrl) is false))
        {
            yield return $"{flag} in {source} is not a list of URLs with ports";
        }

        foreach (var flag in s_etcdNumbers.Where(flag => Known(flag) is [not (>= '0' and <= '9' or '-'), ..]))
        {
            yield return $"{flag} in {source} is not a number";
        }

        if (long.TryParse(Known("heartbeat-interval") ?? "100", out var heartbeat)
            && long.TryParse(Known("election-timeout") ?? "1000", out var election)
            && (election < 5 * heartbeat || election > 50_000))
        {
            yield return $"election-timeout in {source} must be between five times heartbeat-interval and 50000";
        }

        if (Known("initial-cluster-state") is not (null or "new" or "existing"))
        {
            yield return $"initial-cluster-state in {source} is neither new nor existing";
        }

        if (own.IsOn("force-new-cluster"))
        {
            yield return $"force-new-cluster is on in {source}, so the next start removes all other members";
        }

        static bool IsUrl(string text) => text.Trim().Split("://") switch
        {
            ["http" or "https", var address] => ushort.TryParse(address.Split(':')[^1], out _),
            var parts => parts is ["unix" or "unixs", _],
        };
    }
}
