using System.Text;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Tests.Configuration.Compare;

public sealed class TwinTextTests
{
    private static readonly DrTopologyNode s_a = new("pg-a", "A", "10.1.0.21", null, [NodeRole.Postgres]);
    private static readonly DrTopologyNode s_b = new("pg-b", "B", "10.2.0.21", null, [NodeRole.Postgres]);

    [Theory]
    [InlineData("name: pg-a", "name: pg-b")]
    [InlineData("listen: 10.1.0.21:5432", "listen: 10.2.0.21:5432")]
    [InlineData("hosts: 10.1.0.21,10.2.0.21", "hosts: 10.1.0.21,10.2.0.21")]
    [InlineData("ttl: 30", "ttl: 30")]
    public void Own_names_and_addresses_are_no_difference(string on, string other) =>
        Assert.Equal(Of(on, s_a, s_b), Of(other, s_b, s_a));

    [Theory]
    [InlineData("name: pg-a", "name: pg-a")]
    [InlineData("listen: 10.1.0.21", "listen: 10.1.0.21")]
    [InlineData("name: pg-a", "name: pg-b2")]
    [InlineData("listen: 10.1.0.21", "listen: 10.2.0.210")]
    [InlineData("hosts: 10.1.0.21", "hosts: 10.1.0.21,10.2.0.21")]
    public void A_name_or_address_of_another_node_is_one(string on, string other) =>
        Assert.NotEqual(Of(on, s_a, s_b), Of(other, s_b, s_a));

    private static string Of(string text, DrTopologyNode own, DrTopologyNode other) =>
        Encoding.UTF8.GetString(TwinText.Of(Encoding.UTF8.GetBytes(text), own, other));
}
