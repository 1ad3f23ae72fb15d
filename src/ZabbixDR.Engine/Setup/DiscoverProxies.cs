using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Setup;

/// <summary>
/// Finds the hosts of the proxies that Zabbix knows. A proxy that SSH does not reach is only named in a comment: as a
/// node, it would fail every backup of the configuration.
/// </summary>
internal static class DiscoverProxies
{
    private const string DefaultFile = "/etc/zabbix/zabbix_proxy.conf";

    /// <summary>Adds the proxies to the discovery.</summary>
    public static async Task RunAsync(
        DiscoveredDeployment found, IReadOnlyList<ProxyAddresses> proxies, CancellationToken cancellation)
    {
        if (proxies.Count == 0)
        {
            return;
        }

        var known = await Task.WhenAll(found.Hosts.Select(host => host.Address).Distinct().Select(OnKnownHostAsync))
            .ConfigureAwait(false);
        foreach (var some in proxies.Chunk(NodeFanOut.DefaultThrottleLimit))
        {
            var hosts = await Task.WhenAll(some.Select(FindAsync)).ConfigureAwait(false);
            foreach (var (proxy, (node, failure)) in some.Zip(hosts))
            {
                if (node is null)
                {
                    found.Warn("nodes", $"The proxy {proxy.Name} is left out: "
                        + $"{failure?.Finding ?? "it was not found at any address that Zabbix knows"}. "
                        + "To back up its configuration, add it as a node with the role proxy.");
                    continue;
                }

                var host = new DiscoveredHost(proxy.Name, node.Definition.Address, NodeRole.Proxy);
                await found.AddAsync([host], cancellation).ConfigureAwait(false);
            }
        }

        async Task<(string Address, string? Proxy)> OnKnownHostAsync(string address)
        {
            var (name, _) = await DrException.TryAsync(async () => await NameOnAsync(
                await found.Ssh.ReachAsync(address, cancellation).ConfigureAwait(false), cancellation)
                .ConfigureAwait(false) ?? "").ConfigureAwait(false);
            return (address, name);
        }

        Task<(INode? Node, DrException? Failure)> FindAsync(ProxyAddresses proxy) => found.Ssh.FindAsync(
            [.. known.Where(one => one.Proxy == proxy.Name).Select(one => one.Address), .. proxy.Addresses, proxy.Name],
            async node => await NameOnAsync(node, cancellation).ConfigureAwait(false) is { } name
                && (name == proxy.Name || proxy.IsPassive),
            cancellation);
    }

    // Without Hostname, a proxy takes the name of its host.
    private static async Task<string?> NameOnAsync(INode node, CancellationToken cancellation)
    {
        var service = await RunningService.FindAsync(node, "zabbix_proxy", cancellation).ConfigureAwait(false);
        var file = await ZabbixServerFile.ReadAsync(node, service?.File(".conf") ?? DefaultFile, cancellation)
            .ConfigureAwait(false);
        return file is null ? null : file.Setting("Hostname")
            ?? (await node.RunAsync(new("uname", "-n"), cancellation).ConfigureAwait(false)).Output.Trim();
    }
}
