using ZabbixDR.Engine.Configuration.Addresses;

namespace ZabbixDR.Engine.Tests.Configuration.Addresses;

public sealed class AddressMoveTests
{
    // Each host is its address in the topology, and then those of its interfaces. SSH arrives at the first interface.
    [Theory]
    [InlineData("10.0.0.1 10.0.0.1", "10.0.0.1 10.0.0.1", "")]
    [InlineData("10.0.0.1 10.0.0.1", "pg.example 10.0.0.1", "")]
    [InlineData("10.0.0.1 10.0.0.1", "10.9.0.1 10.9.0.1 10.0.0.1", "")]
    [InlineData("pg.example 10.0.0.1", "alias.example 10.0.0.1", "")]
    [InlineData("pg 10.0.0.1", "pg 10.9.0.1", "10.0.0.1>10.9.0.1")]
    [InlineData("a.example 10.0.0.1", "b.example 10.9.0.1", "10.0.0.1>10.9.0.1 a.example>b.example")]
    [InlineData("192.0.2.1 10.0.0.1", "192.0.2.9 10.9.0.1", "10.0.0.1>10.9.0.1 192.0.2.1>192.0.2.9")]
    [InlineData("pg 10.0.0.1 10.1.0.1", "pg 10.9.0.1 10.8.0.1", "10.0.0.1>10.9.0.1 10.1.0.1>10.8.0.1")]
    [InlineData("pg 10.0.0.1 10.1.0.1", "pg 10.9.0.1", "10.0.0.1>10.9.0.1 10.1.0.1>10.9.0.1")]
    public void Each_lost_address_is_paired_with_its_successor(string before, string after, string expected)
    {
        var node = new DrTopologyNode("pg", "A", after.Split(' ')[0], null, [NodeRole.Postgres]);

        var moves = AddressMove.Of(node, before.Split(' ')[0], Host(before), Host(after));

        Assert.Equal(expected, string.Join(' ', moves.Select(move => $"{move.Old}>{move.New}")));
    }

    [Fact]
    public void A_virtual_address_and_a_bridge_of_containers_are_not_the_hosts_own()
    {
        var host = HostAddresses.Parse([
            "ssh ", "2: eth0    inet 10.0.0.1/24 brd 10.0.0.255 scope global eth0",
            "2: eth0    inet 10.0.0.200/24 scope global secondary eth0",
            "3: docker0    inet 172.17.0.1/16 scope global",
        ]);

        Assert.Equal(("10.0.0.1", "10.0.0.1"), (host.Main, Assert.Single(host.Interfaces).Value));
    }

    [Theory]
    [InlineData("10.2.0.200", "10.9.0.200", 1)]
    [InlineData("10.1.0.200", "10.9.0.200", 0)]
    [InlineData("10.2.0.200", "10.2.0.200", 0)]
    public void A_virtual_address_does_not_move_from_or_to_that_of_another_site(string ofB, string ofA, int count) =>
        Assert.Equal(count, AddressMove.OfSites(Sites("10.1.0.200", ofB), Sites(ofA, ofB)).Count());

    private static Dictionary<string, string> Sites(string ofA, string ofB) => new() { ["A"] = ofA, ["B"] = ofB };

    private static HostAddresses Host(string text) => HostAddresses.Parse([
        $"ssh 10.5.0.5 40000 {text.Split(' ')[1]} 22",
        .. text.Split(' ').Skip(1).Select((address, at) => $"{at}: eth{at}    inet {address}/32 scope global"),
    ]);
}
