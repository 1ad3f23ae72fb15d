using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Tests.Topology;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class RunbookCurrentTests
{
    [Theory]
    [InlineData("Etcd", "Etcd, Proxy", CheckStatus.Pass)]
    [InlineData("10.1.0.11", "10.1.0.110", CheckStatus.Fail)]
    [InlineData("etcd-3", "etcd-4", CheckStatus.Fail)]
    [InlineData("Made on", "**Incomplete:** Made on", CheckStatus.Warn)]
    public void A_runbook_must_have_every_node_as_the_topology_has_it(string right, string other, CheckStatus status)
    {
        var topology = TopologyReader.Parse("/etc/zdr/zabbixdr.yaml", TopologySamples.Whole).Require();
        var rows = topology.Nodes.Select(node => $"| {node.Name} | {node.Site} | {node.Address} | {node.Roles[0]} |");
        var cover = $"Made on\n{string.Join('\n', rows)}".Replace(right, other, StringComparison.Ordinal);

        Assert.Equal(status, RunbookCurrent.Evaluate(topology, "/srv/runbook", cover).Status);
    }

    [Theory]
    [InlineData("/usr/lib/postgresql/17/bin", null, CheckStatus.Pass)]
    [InlineData("/usr/pgsql-17/bin", null, CheckStatus.Pass)]
    [InlineData("/usr/lib/postgresql/16/bin", null, CheckStatus.Fail)]
    [InlineData("/opt/pg/bin", "/opt/pg/bin", CheckStatus.Pass)]
    [InlineData("/usr/pgsql-17/bin", "/opt/pg/bin", CheckStatus.Fail)]
    public void A_runbook_with_the_programs_of_another_version_is_outdated(
        string printed, string? stated, CheckStatus status)
    {
        var topology = TopologyReader.Parse("/etc/zdr/zabbixdr.yaml", TopologySamples.Whole).Require();
        topology = topology with { Nodes = [], Postgres = new() { Version = 17, BinDirectory = stated } };

        var check = RunbookCurrent.Evaluate(topology, "/srv/runbook", $"runuser -u postgres -- {printed}/pg_ctl");

        Assert.Equal(status, check.Status);
    }
}
