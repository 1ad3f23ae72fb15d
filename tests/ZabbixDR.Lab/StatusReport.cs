namespace ZabbixDR.Lab;

/// <summary>What status prints.</summary>
internal static class StatusReport
{
    /// <returns>0 where the lab is healthy, 1 where something is missing, 2 where there is no such lab.</returns>
    public static async Task<int> WriteAsync(string name, CancellationToken cancellation)
    {
        var others = LabFolder.All().Where(lab => lab != name).ToList();
        if (others.Count > 0) Console.WriteLine($"Other labs: {string.Join(", ", others)}");
        if (LabFolder.Read(name) is not { } record)
        {
            Console.WriteLine($"Lab {name} is not up.");
            return 2;
        }

        var lab = TwoSiteLab.Open(name);
        var shape = lab.Plan.Generation.IsSingle
            ? "one host"
            : $"etcd-3 at site {record.Etcd3Site}, {lab.Plan.Servers} PostgreSQL hosts";
        Console.WriteLine($"Lab {name}: {record.Generation}, {shape}, topology {lab.TopologyFile}");
        var leader = await lab.Health.LeaderAsync(cancellation);
        var zabbix = leader is null
            ? new Dictionary<string, string>()
            : await lab.Health.ZabbixNodesAsync(leader, cancellation);
        foreach (var host in lab.Hosts.OrderBy(host => host.Site).ThenBy(host => host.Name))
        {
            var machine = lab.Machine(host.Name);
            var state = !machine.IsRunning ? "off" : machine.IsHung ? "sshd hung" : "on";
            var services = await Task.WhenAll(host.Roles.Where(_ => machine.IsRunning)
                .Select(role => ServiceAsync(lab, host, role, zabbix, cancellation)));
            var service = string.Join("; ", services);
            Console.WriteLine($"  {host.Site}  {host.Name,-10} {host.Address,-11} {state,-10} {service}");
        }

        foreach (var (from, to) in await lab.Network.CutsAsync(cancellation))
            Console.WriteLine($"  cut: {from} -> {to}");
        if (lab.DelayLine.Current is { } delay)
            Console.WriteLine($"  delay {delay}");
        if (lab.FileServer.IsRunning) Console.WriteLine($"  NFS server: {FileServer.Address}:{FileServer.Export}");
        if (lab.ObjectStore.IsRunning) Console.WriteLine($"  S3 server: https://{LabS3.Host}:{LabS3.Port}");
        var missing = await lab.Health.MissingAsync(cancellation);
        Console.WriteLine(missing is null ? "Healthy." : $"Not healthy: {missing}");
        return missing is null ? 0 : 1;
    }

    private static async Task<string> ServiceAsync(
        TwoSiteLab lab, LabHost host, string role, IReadOnlyDictionary<string, string> zabbix,
        CancellationToken cancellation) =>
            role switch
            {
                LabPlan.EtcdRole =>
                    await lab.Health.IsEtcdHealthyAsync(host, cancellation) ? "etcd healthy" : "etcd not healthy",
                LabPlan.PostgresRole when lab.Plan.Generation.IsSingle =>
                    await lab.Health.LeaderAsync(cancellation) is null ? "takes no writes" : "primary",
                LabPlan.PostgresRole =>
                    (await lab.Health.PatroniAsync(host.Name, cancellation))?.ToString() ?? "Patroni does not answer",
                _ => zabbix.GetValueOrDefault(host.Name, "not seen by the database"),
            };
}
