namespace ZabbixDR.Engine.Topology;

/// <summary>Checks that a topology with postgres.unit describes one server, and nothing of a cluster.</summary>
internal static class SingleServerRules
{
    private const string Declared = "postgres.unit declares a single server";

    public static void Check(DrTopology topology, YamlSection root)
    {
        if (topology.Patroni is not null)
        {
            root.Error("patroni", $"{Declared}, but the file has a section patroni. Remove one of the two.");
        }

        if (topology.Etcd is not null || topology.NodesWith(NodeRole.Etcd).Any())
        {
            root.Error("postgres", $"{Declared}, which has no etcd. Remove the section and the role etcd.");
        }

        var servers = topology.NodesWith(NodeRole.Postgres).Select(node => node.Name).ToList();
        if (servers.Count != 1)
        {
            var found = servers.Count == 0 ? "no node has" : $"{YamlSection.Listed(servers)} have";
            root.Error("nodes", $"{Declared}, but {found} the role postgres. Give that role only to the primary.");
        }

        CheckUnit(topology.Postgres!, root);
    }

    private static void CheckUnit(PostgresSettings postgres, YamlSection root)
    {
        if (DebianCluster.OfUnit(postgres.Unit!) is not { } instance)
        {
            return;
        }

        if (instance.Version != $"{postgres.Version}")
        {
            root.Error("postgres", $"postgres.unit runs PostgreSQL {instance.Version}, but postgres.version is"
                + $" {postgres.Version}. After a major upgrade, change both.");
        }

        if (instance.Name != "main" && postgres.DataDirectory is null)
        {
            root.Error("postgres", $"postgres.dataDirectory is missing. The default is that of the instance main, but"
                + $" postgres.unit runs {instance.Name}. pg_lsclusters shows its data directory.");
        }
    }
}
