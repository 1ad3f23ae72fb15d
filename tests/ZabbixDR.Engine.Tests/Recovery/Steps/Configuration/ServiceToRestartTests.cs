using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Configuration;

public sealed class ServiceToRestartTests
{
    [Fact]
    public void A_stopped_service_counts_if_it_starts_with_the_host()
    {
        const string Shown =
            """
            Id=zabbix-server.service
            ActiveState=failed
            UnitFileState=enabled

            Id=zabbix-proxy.service
            ActiveState=inactive
            UnitFileState=

            Id=zabbix-agent2.service
            ActiveState=inactive
            UnitFileState=disabled

            Id=zabbix-agent.service
            ActiveState=active
            UnitFileState=enabled
            """;

        Assert.Equal(
            [("zabbix-agent.service", true), ("zabbix-server.service", false)],
            ServiceToRestart.InUse(UnitProperties.Parse(Shown)));
    }

    [Theory]
    [InlineData(NodeRole.Postgres, "/etc/patroni/config.yml", "patroni.service")]
    [InlineData(NodeRole.Postgres, "/etc/pgbackrest/pgbackrest.conf", "")]
    [InlineData(NodeRole.Etcd, "/etc/default/etcd", "etcd.service")]
    [InlineData(NodeRole.Etcd, "/etc/etcd/pki/server.key", "etcd.service")]
    [InlineData(NodeRole.Etcd, "/etc/patroni/config.yml", "")]
    [InlineData(NodeRole.ZabbixServer, "/etc/zabbix/zabbix_server.conf", "zabbix-server.service")]
    [InlineData(NodeRole.Etcd, "/etc/zabbix/zabbix_server.conf", "")]
    [InlineData(NodeRole.Etcd, "/etc/zabbix/zabbix_agentd.conf", "zabbix-agent.service")]
    [InlineData(NodeRole.Etcd, "/etc/zabbix/zabbix_agentd.d/x.conf", "zabbix-agent.service")]
    [InlineData(
        NodeRole.ZabbixServer,
        "/etc/zabbix/server.psk",
        "zabbix-agent.service zabbix-agent2.service zabbix-proxy.service zabbix-server.service")]
    [InlineData(NodeRole.Etcd, "/etc/systemd/system/etcd.service.d/limits.conf", "etcd.service")]
    [InlineData(NodeRole.Etcd, "/etc/systemd/system/zabbix-agent.service", "zabbix-agent.service")]
    [InlineData(NodeRole.Proxy, "/etc/default/zabbix-proxy", "zabbix-proxy.service")]
    [InlineData(NodeRole.Frontend, "/etc/nginx/conf.d/zabbix.conf", "nginx.service")]
    [InlineData(NodeRole.Frontend, "/etc/php/8.4/fpm/pool.d/www.conf", "apache2.service php*fpm.service")]
    [InlineData(NodeRole.Frontend, "/etc/php-fpm.d/zabbix.conf", "php*fpm.service")]
    [InlineData(NodeRole.ZabbixServer, "/etc/zabbix/web/zabbix.conf.php", "php*fpm.service")]
    [InlineData(NodeRole.ZabbixServer, "/etc/zabbix/nginx.conf", "nginx.service")]
    [InlineData(NodeRole.Frontend, "/etc/haproxy/haproxy.cfg", "haproxy.service")]
    [InlineData(NodeRole.Frontend, "/etc/bind/named.conf", "named.service")]
    [InlineData(NodeRole.Etcd, "/etc/cron.d/etcd-backup", "")]
    public void A_service_restarts_for_the_files_that_it_reads_at_its_start(NodeRole role, string path, string units)
    {
        var node = new DrTopologyNode("node", "A", "node.invalid", null, [role]);
        var topology = SimulatedTopology.Of with { Patroni = null, Etcd = null };

        Assert.Equal(units, string.Join(' ', ServiceToRestart.Of(node, topology, PlatformLayout.Debian, [path])));
    }
}
