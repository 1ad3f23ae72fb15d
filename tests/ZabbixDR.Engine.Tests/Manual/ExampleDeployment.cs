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

    /// <summary>Zabbix and a plain PostgreSQL: on one host with Debian's layout, or on two with that of RHEL.</summary>
    public static RunbookFacts SingleServer(bool isSplit = false)
    {
        var nodes = isSplit
            ? "db: { address: 10.0.0.5, roles: [postgres] }, zabbix: { address: 10.0.0.6, roles: [zabbix-server] }"
            : "zabbix: { address: 10.0.0.5, roles: [postgres, zabbix-server] }";
        var text = $$"""
            version: 1
            name: zabbix
            access: { user: zabbixdr }
            nodes: { {{nodes}} }
            postgres: { version: 17, unit: {{(isSplit ? "postgresql-17" : "postgresql@17-main")}}.service }
            pgbackrest: { stanza: zabbix, repository: { type: posix, path: /mnt/backup/pgbackrest } }
            configuration: { directory: /var/backups/zabbix-config, key: "file:/etc/zabbixdr/key", inRepository: true }
            zabbix: { frontend: "https://zabbix.example.org" }
            """;
        var topology = TopologyReader.Parse("/etc/zabbixdr/zabbixdr.yaml", text).Require();
        var paths = new NodePaths(topology, isSplit ? PlatformLayout.RedHat : PlatformLayout.Debian);
        var hosts = topology.Nodes.Select(node => new RunbookHost(node, paths) { OtherUnits = ["nginx.service"] });
        return new RunbookFacts(topology, [.. hosts]);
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
