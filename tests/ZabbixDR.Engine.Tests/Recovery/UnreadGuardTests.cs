using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery;

public sealed class UnreadGuardTests
{
    private static readonly INode s_node = new TextNode(new("a", "A", "10.0.0.1", null, []));

    [Theory]
    [InlineData("42P01", true, false)]
    [InlineData("XX001", true, false)]
    [InlineData("42501", false, false)]
    [InlineData("57014", false, true)]
    [InlineData("55P03", false, true)]
    [InlineData("53300", false, true)]
    [InlineData("57P01", false, true)]
    public async Task Only_the_intended_failure_is_tolerated(string code, bool isDamage, bool isThrown)
    {
        var failure = PostgresErrors.From(s_node, "Reading", new Npgsql.PostgresException("", "ERROR", "ERROR", code));

        var thrown = await Record.ExceptionAsync(() => DrException.UnlessAbsentAsync<string>(() => throw failure));

        Assert.Equal((isDamage, isThrown), (ZabbixVersion.IsDamage(failure), thrown is not null));
    }

    [Fact]
    public async Task A_Zabbix_server_that_does_not_tell_its_version_is_named()
    {
        var topology = new SimulatedDeployment(0, topology: SimulatedTopology.WithZabbix).Session.Topology;

        var (known, unread) = await SchemaMismatch.ReadInstalledAsync(topology, [s_node], default);

        Assert.Empty(known);
        Assert.Contains("of a ", Assert.Single(unread));
    }
}
