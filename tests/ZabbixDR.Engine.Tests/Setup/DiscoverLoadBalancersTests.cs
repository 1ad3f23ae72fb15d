using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Tests.Configuration;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class DiscoverLoadBalancersTests
{
    [Fact]
    public async Task A_standby_is_known_by_the_settings_of_its_keepalived_which_also_name_its_peers()
    {
        await using var here = new LocalConfiguration();
        here.Write("keepalived.conf", """
            vrrp_instance VI_1 {
                authentication { auth_pass 10.0.0.1 }
                unicast_peer { 10.1.0.8 }
                virtual_ipaddress {
                    10.1.0.110/24 dev eth0
                    ! 10.1.0.111
                }
            }
            """);
        var command = new ObservingCommand("sh", "-c", NodeScript.Read("virtual-address.sh"), "sh", here.Folder);
        var lines = (await here.Nodes.All[0].RunAsync(command, default)).Lines;
        var own = HostAddresses.Parse(["2: eth0 inet 10.1.0.9/24 scope global eth0"]);

        var host = DiscoverLoadBalancers.Holder.Of("lb-2", lines, own, ["10.1.0.110", "10.1.0.111", "10.0.0.1"]);

        Assert.Equal(["10.1.0.110"], host.Serves);
        Assert.Equal(["10.1.0.8"], host.Peers);
        Assert.Equal("10.1.0.9", host.OwnAddress);
    }

    [Fact]
    public void A_load_balancer_is_a_node_without_roles_unless_its_host_is_a_node_already()
    {
        var (_, nodes) = DiscoveredLayout.Of(
            [new("db1", "10.1.0.1", NodeRole.Postgres), new("host1", "10.1.0.1", null), new("lb", "10.1.0.9", null)]);

        Assert.Equal(["db1 1", "lb 0"], nodes.Select(node => $"{node.Name} {node.Roles.Count}"));
    }
}
