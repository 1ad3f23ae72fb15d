namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>New hosts in the place of lost ones, as their packages leave them.</summary>
internal static class SimulatedHosts
{
    public const string Pooler = "pgbouncer.service";

    /// <summary>etcd runs as a cluster of its own. PostgreSQL has data, but no other service is enabled.</summary>
    public static void Install(SimulatedNode node)
    {
        foreach (var unit in node.Units.Values)
        {
            (unit.IsActive, unit.IsEnabled) = (false, false);
            node.Deployment.Stopped(node, unit.Name);
        }

        if (node.Units.TryGetValue(SimulatedEtcd.Unit, out var etcd))
        {
            var own = new EtcdState($"package on {node.Name}", [node.Name]) { IsOfPackage = true };
            node.Files.Remove(SimulatedEtcd.Member);
            node.Files.MakeDirectory(
                SimulatedEtcd.Member, SimulatedEtcd.User, new EtcdData(own.Cluster, own) { WasUsed = true });
            node.Files.Write("/etc/default/etcd", "of the package");
            (etcd.IsActive, etcd.IsEnabled) = (true, true);
        }

        if (node.Units.ContainsKey(node.Deployment.DatabaseUnit))
        {
            SimulatedPostgres.Fill(node, new PostgresData($"package on {node.Name}") { IsOfPackage = true });
        }

        if (node.Deployment.PackageCreatesNoData)
        {
            node.Files.Remove(SimulatedPostgres.Directory);
        }
    }

    /// <summary>Removes what runs have written on the lost host.</summary>
    public static void Wipe(SimulatedNode node)
    {
        var moved = node.Files.All.Select(file => file.Key).Where(path =>
            path.StartsWith($"{SimulatedPostgres.Directory}.", StringComparison.Ordinal)
                || path.StartsWith($"{SimulatedEtcd.Member}.", StringComparison.Ordinal));
        moved.Concat(["/var/lib/zabbixdr", "/etc/systemd/system"]).ToList().ForEach(node.Files.Remove);
    }

    /// <summary>Each service runs, and will start at the next boot.</summary>
    public static void RequireInService(SimulatedDeployment world) => Assert.All(
        world.Nodes.SelectMany(node => node.Units.Values),
        unit => Assert.True(unit is { IsActive: true, IsEnabled: true, Loaded: [] }, unit.Name));
}
