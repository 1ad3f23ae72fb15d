using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdRestore;

public sealed class FirstToLeadTests
{
    private readonly PatroniToReplace[] _servers =
        [
            .. new SimulatedDeployment(0).Session.Nodes.With(NodeRole.Postgres).Select(
                (node, index) => new PatroniToReplace(node, SimulatedPatroni.Unit, IsWritable: false, 1, index, "7")),
        ];

    [Fact]
    public void Where_none_takes_writes_the_furthest_leads() =>
        Assert.Same(_servers[^1], EtcdRestorePlan.First(_servers));

    [Fact]
    public void One_that_is_starting_may_be_the_primary_and_is_waited_for()
    {
        _servers[0] = _servers[0] with { IsStarting = true, SystemIdentifier = null };

        Assert.Equal("ServerStarting", Assert.Throws<DrException>(() => EtcdRestorePlan.First(_servers)).Id);
        Assert.Same(_servers[^1] = _servers[^1] with { IsWritable = true }, EtcdRestorePlan.First(_servers));
    }
}
