namespace ZabbixDR.Lab;

/// <summary>
/// What users and monitored hosts reach, on the Zabbix host of each site: a frontend, a load balancer that leads it to
/// the primary, a Zabbix proxy, an agent, and a name server that takes updates. It runs only once somebody asks for it.
/// </summary>
internal sealed class Edge(TwoSiteLab lab)
{
    public static readonly string[] Units = ["haproxy", "php-fpm", "nginx", "zabbix-proxy", "zabbix-agent", "named"];

    private const string Hook = "update-dns.sh";

    // Up to Zabbix 6.4, a proxy is a row of table hosts with status 5.
    private const string RegisterProxies =
        """
        DO $$ BEGIN
            IF to_regclass('proxy') IS NULL THEN
                INSERT INTO hosts (hostid, host, status) VALUES (90001, 'proxy-siteA', 5), (90002, 'proxy-siteB', 5)
                    ON CONFLICT DO NOTHING;
            ELSE
                INSERT INTO proxy (proxyid, name) VALUES (90001, 'proxy-siteA'), (90002, 'proxy-siteB')
                    ON CONFLICT DO NOTHING;
                INSERT INTO proxy_rtdata (proxyid) VALUES (90001), (90002) ON CONFLICT DO NOTHING;
            END IF;
        END $$
        """;

    // haproxy takes every server for a good one until it has checked it, and asks them in turn.
    private const string AskThroughBalancer =
        """
        export PGPASSWORD="$(sed -n 's/^DBPassword=//p' /etc/zabbix/zabbix_server.conf)" PGCONNECT_TIMEOUT=2
        for server in 1 2 3; do
            psql -XAtc 'SELECT pg_is_in_recovery()' 'host=127.0.0.1 port=5000 user=zabbix dbname=zabbix' |
                grep -qx f || exit 1
        done
        """;

    private IReadOnlyList<LabHost> Hosts => [.. lab.Plan.WithRole(LabPlan.ZabbixRole)];

    /// <summary>Starts it, and writes a topology file that names the frontends and the hook for DNS.</summary>
    /// <returns>The topology file.</returns>
    public async Task<string> StartAsync(Phases phases, CancellationToken cancellation)
    {
        await Prerequisites.EnsureEdgeAsync(phases, cancellation);
        await lab.QueryAsync(await lab.LeaderAsync(cancellation), "zabbix", RegisterProxies, cancellation);

        // Only the active server has a cache. It knows the proxies at once, and not at its next look.
        await Task.WhenAll(Hosts.Select(host => lab.ExecAsync(
            host.Name, ["zabbix_server", "-R", "config_cache_reload"], cancellation: cancellation)));
        await phases.RunAsync("edge of both sites", async () =>
        {
            await SystemctlAsync("start", cancellation);
            await Task.WhenAll(Hosts.Select(host => WaitForBalancerAsync(host.Name, cancellation)));
        });
        File.Copy(
            LabHome.Description($"operator/{Hook}"), Path.Combine(lab.OperatorFolder, Hook), overwrite: true);
        return await WriteTopologyAsync(cancellation);
    }

    /// <summary>Waits until the load balancer of a host leads only to the primary.</summary>
    public Task WaitForBalancerAsync(string host, CancellationToken cancellation) => Wait.UntilAsync(
        $"the load balancer of {host} to know the primary",
        TimeSpan.FromMinutes(1),
        async stop => (await lab.ExecAsync(host, ["sh", "-c", AskThroughBalancer], cancellation: stop))
            .Succeeded ? null : "it leads to others too",
        cancellation);

    public Task StopAsync(CancellationToken cancellation) => SystemctlAsync("stop", cancellation);

    private async Task SystemctlAsync(string verb, CancellationToken cancellation) => await Task.WhenAll(Hosts.Select(
        host => lab.ExecCheckedAsync(host.Name, ["systemctl", verb, .. Units], cancellation: cancellation)));

    private async Task<string> WriteTopologyAsync(CancellationToken cancellation)
    {
        var text = await File.ReadAllTextAsync(lab.TopologyFile, cancellation);
        foreach (var host in Hosts)
        {
            text = text.Replace(
                $"  {host.Site}: {{",
                $"  {host.Site}: {{ frontend: 'https://{host.Address}',",
                StringComparison.Ordinal);
        }

        var file = Path.Combine(lab.OperatorFolder, "edge.yaml");
        await File.WriteAllTextAsync(
            file,
            $"""
            {text}
            zabbix:
              tls:
                ca: etcd/ca.crt

            hooks:
              dnsUpdate: sh {lab.OperatorFolder}/{Hook}

            """,
            cancellation);
        return file;
    }
}
