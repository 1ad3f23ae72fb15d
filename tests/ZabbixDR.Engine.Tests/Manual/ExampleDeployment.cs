using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Evidence.Runbook;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Manual;

/// <summary>The complete file in docs/reference/topology.md, on hosts with the layout of RHEL 9.</summary>
internal static class ExampleDeployment
{
    public static string Text { get; } =
        File.ReadAllText(InDocs("reference/topology.md")).Split("```yaml\n")[1].Split("```")[0];

    public static TopologyReadResult Read() => TopologyReader.Parse("/etc/zabbixdr/zabbixdr.yaml", Text);

    public static RunbookFacts Facts()
    {
        var topology = Read().Require();
        var paths = new NodePaths(topology, PlatformLayout.RedHat);
        return new RunbookFacts(topology, [.. topology.Nodes.Select(node => new RunbookHost(node, paths)
        {
            Etcd = node.Roles.Contains(NodeRole.Etcd) ? Member(node) : null,
            Patroni = node.Roles.Contains(NodeRole.Postgres) ? new PatroniFile { EtcdUser = "patroni" } : null,
            PatroniPath = paths.PatroniConfigFile,
            OtherUnits = node.Roles.Contains(NodeRole.Postgres) ? ["pgbouncer.service"] : [],
        })]);
    }

    public static string InDocs(string path) => Path.GetFullPath(Path.Combine(ThisFolder(), "../../../docs", path));

    private static string ThisFolder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    private static EtcdMemberConfig Member(DrTopologyNode node) =>
        new(node.Name, "etcd", "/var/lib/etcd", "", $"https://{node.Address}:2380")
        {
            ClientUrls = $"https://{node.Address}:2379",
            ConfigFile = "/etc/etcd/etcd.conf.yml",
            Certificates = new("/etc/etcd/ca.crt", "/etc/etcd/server.crt", "/etc/etcd/server.key"),
        };
}
