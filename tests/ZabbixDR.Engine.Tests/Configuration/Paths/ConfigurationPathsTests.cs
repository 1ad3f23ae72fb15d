using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Tests.Topology;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Configuration.Paths;

public sealed class ConfigurationPathsTests
{
    private static readonly DrTopology s_topology =
        TopologyReader.Parse("/etc/zdr/zabbixdr.yaml", TopologySamples.Whole).Require();

    [Theory]
    [InlineData("zabbix-node-siteA", "/etc/zabbix")]
    [InlineData("zabbix-node-siteA", "/usr/lib/zabbix/alertscripts")]
    [InlineData("zabbix-node-siteA", "/etc/sysconfig/zabbix-server")]
    [InlineData("zabbix-node-siteA", "/etc/systemd/system/zabbix-server.service.d")]
    [InlineData("pg-siteA", "/etc/pgbackrest.conf")]
    [InlineData("pg-siteA", "/etc/patroni_env.conf")]
    [InlineData("pg-siteA", "/etc/postgresql-common")]
    [InlineData("pg-siteA", "/etc/systemd/system/*.mount")]
    [InlineData("pg-siteA", "/etc/systemd/system/patroni@*.service")]
    [InlineData("pg-siteA", "/etc/pgbouncer")]
    [InlineData("pg-siteA", "/etc/postgresql")]
    [InlineData("pg-siteA", "/var/lib/selinux/*/active/*.local")]
    [InlineData("etcd-1", "/usr/local/bin/zabbix-config-backup.sh")]
    [InlineData("backup-1", "/etc/pgbackrest")]
    [InlineData("etcd-1", "/etc/etcd")]
    [InlineData("etcd-1", "/etc/default/etcd")]
    [InlineData("etcd-1", "/etc/hosts")]
    [InlineData("etcd-1", "/etc/sudoers.d")]
    public void A_role_has_what_a_rebuild_needs(string node, string path) => Assert.Contains(path, PathsOf(node));

    [Fact]
    public void The_frontend_s_certificates_are_read_on_this_machine()
    {
        var paths = ConfigurationPaths.For(ConfigurationPaths.ThisMachine, s_topology);

        Assert.Equal(
            ["/etc/ssl/ca.pem", "/etc/ssl/zabbix.key", "/etc/ssl/zabbix.pem", "/etc/zabbixdr"],
            paths.Select(path => path.Path));
        Assert.All(paths, path => Assert.False(path.Optional));
        Assert.Equal("localhost", ConfigurationPaths.Sources(s_topology).Last().Name);
    }

    [Fact]
    public void The_topology_adds_paths_to_all_nodes_to_one_and_to_a_role()
    {
        Assert.All(s_topology.Nodes, node => Assert.Contains("/etc/keepalived", PathsOf(node.Name)));
        Assert.Equal(["zabbix-node-siteA"], NodesWith("/etc/haproxy"));
        Assert.Equal(["zabbix-node-siteA", "zabbix-node-siteB"], NodesWith("/etc/ssl/zabbix*"));
        Assert.False(Find("zabbix-node-siteA", "/etc/haproxy").Optional);
        Assert.True(Find("zabbix-node-siteA", "/etc/ssl/zabbix*").Optional);
    }

    [Fact]
    public void What_it_excludes_is_not_asked_for()
    {
        var without = s_topology with
        {
            Configuration = s_topology.Configuration! with { Exclude = ["etcd:/etc/hosts", "/etc/fstab"] },
        };

        var paths = ConfigurationPaths.For(s_topology.Nodes.Single(node => node.Name == "etcd-1"), without);

        Assert.DoesNotContain(paths, path => path.Path is "/etc/hosts" or "/etc/fstab");
        Assert.Contains(
            ConfigurationPaths.For(s_topology.Nodes.Single(node => node.Name == "pg-siteA"), without),
            path => path.Path == "/etc/hosts");
    }

    [Fact]
    public void Host_keys_are_read_only_if_asked_for()
    {
        const string Keys = "/etc/ssh/ssh_host_*";
        var node = s_topology.Nodes[0];

        Assert.DoesNotContain(Keys, PathsOf(node.Name));
        Assert.Contains(ConfigurationPaths.For(node, s_topology, includeHostKeys: true), path => path.Path == Keys);
    }

    private static IEnumerable<string> NodesWith(string path) =>
        s_topology.Nodes.Select(node => node.Name).Where(node => PathsOf(node).Contains(path));

    private static ConfigurationPath Find(string node, string path) =>
        ConfigurationPaths.For(s_topology.Nodes.Single(one => one.Name == node), s_topology)
            .Single(one => one.Path == path);

    private static IEnumerable<string> PathsOf(string node) =>
        ConfigurationPaths.For(s_topology.Nodes.Single(one => one.Name == node), s_topology).Select(path => path.Path);
}
