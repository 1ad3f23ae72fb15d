using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class SeveralRolesTests
{
    [Theory]
    [InlineData("etcd-3", "healthy", "etcd healthy")]
    [InlineData("zbx-siteB", "standby", "Zabbix standby")]
    public void A_state_names_its_service_only_on_a_host_with_several(string node, string alone, string shared)
    {
        var sample = new SampleDeployment();
        var withDatabase = sample.WhereNode(
            node, one => one with { Node = one.Node with { Roles = [.. one.Node.Roles, NodeRole.Postgres] } });

        Assert.Equal(alone, DescribeStatus.ServicesOf(sample, node));
        Assert.Equal(shared, DescribeStatus.ServicesOf(withDatabase, node));
    }

    [Fact]
    public void A_host_that_has_lost_the_data_of_one_service_is_not_called_a_new_one()
    {
        var state = new SampleDeployment { Bare = ["etcd-3"] }.WhereNode(
            "etcd-3", one => one with { Node = one.Node with { Roles = [NodeRole.Etcd, NodeRole.Postgres] } });

        Assert.Equal("No data or no configuration on etcd-3 (etcd)", ScenarioRules.Of(state).Title);
        Assert.Equal(
            "etcd does not answer; no data or no configuration of etcd", DescribeStatus.ServicesOf(state, "etcd-3"));
    }
}
