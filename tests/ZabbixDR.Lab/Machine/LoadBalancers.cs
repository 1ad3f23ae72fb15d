namespace ZabbixDR.Lab;

/// <summary>
/// The load balancer appliances of the reference deployment: for each site, haproxy with a virtual address on the
/// router. They are no hosts of the topology, so nothing backs them up, and they outlive the hosts of their site.
/// </summary>
internal sealed class LoadBalancers(TwoSiteLab lab)
{
    private const string Start =
        """echo $$ >"$LAB_CGROUP/cgroup.procs" && exec "$@" <"$LAB_CONFIG" >>"$LAB_LOG" 2>&1""";

    private readonly Cgroup _cgroup = Cgroup.ForLab(lab.Plan.Name).Child(".balancers");

    /// <summary>Starts them out of the root tree, in place of those that run.</summary>
    public async Task StartAsync(string tree, CancellationToken cancellation, bool hasRestTls = false)
    {
        if (!lab.Plan.Generation.IsReference) return;
        var configuration = Path.Combine(lab.Folder, "balancer.cfg");
        var text = await File.ReadAllTextAsync(LabHome.Description("hosts/reference/balancer.cfg"), cancellation);
        text = new AddressChange(lab.Plan.At(LabAddresses.Usual), lab.Plan).ApplyTo(text);
        if (hasRestTls) text = text.Replace("port 8008", "port 8008 check-ssl verify none", StringComparison.Ordinal);
        await File.WriteAllLinesAsync(configuration, text.Split('\n').Where(IsForThisLab), cancellation);
        await _cgroup.KillAsync(cancellation);
        _cgroup.Create();
        foreach (var site in lab.Plan.WithRole(LabPlan.ZabbixRole).Select(host => host.Site))
        {
            var address = lab.Plan.Addresses.Virtual(site);
            await lab.Network.Inside("ip", "address", "replace", $"{address}/24", "dev", LabNetwork.BridgeOf(site))
                .RunCheckedAsync(cancellation);
            var haproxy = lab.Network.Inside(
                "unshare", "--mount", $"--root={tree}", "--mount-proc", "/usr/sbin/haproxy", "-f", "/proc/self/fd/0");
            await new ExternalCommand(["setsid", "--fork", "sh", "-c", Start, "sh", .. haproxy.Argv])
            {
                Variables = new Dictionary<string, string>
                {
                    ["LAB_CGROUP"] = _cgroup.Path,
                    ["LAB_CONFIG"] = configuration,
                    ["LAB_LOG"] = Path.Combine(lab.Folder, "balancers.log"),
                    ["VIRTUAL_ADDRESS"] = address,
                },
            }.RunCheckedAsync(cancellation);
        }
    }

    // haproxy starts with all servers up. A client that it sends to an address without a host can hang for good, and
    // Zabbix connects without a time limit. So only the servers that this lab has are listed.
    private bool IsForThisLab(string line) =>
        line.Trim().Split(' ') is not ["server", var name, ..] || lab.Hosts.Any(host => host.Name == name);
}
