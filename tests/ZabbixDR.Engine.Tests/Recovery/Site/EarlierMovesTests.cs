using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Site;

public sealed class EarlierMovesTests
{
    private static readonly INode s_survivor = new SimulatedDeployment(0).Session.Nodes.Get("pg-a");

    // Each move is its owner, and the last digit of its old and of its new address.
    [Theory]
    [InlineData("a12", "a13", "a23 a13")]
    [InlineData("a12", "", "a21")]
    [InlineData("a12", "a12", "a12")]
    [InlineData("a12 b21", "a12 b21", "")]
    public void A_second_rebuild_starts_from_what_the_first_has_left(string first, string second, string expected)
    {
        var edit =
            ReplaceAddresses.Plan(s_survivor, new HostMove(Change(first)) { Edits = [("/etc/hosts", [])] }, "run");
        var earlier = new EarlierMoves([(edit!, true)]);

        Assert.Equal(Change(expected).Moves, earlier.For("pg-a", Change(second), _ => true).Moves);
        Assert.Equal(Change(second).Moves, earlier.For("another", Change(second), _ => true).Moves);
    }

    [Fact]
    public void The_restart_of_an_abandoned_run_is_pending_until_another_does_it()
    {
        var restart = ReloadServices.Restart(s_survivor, ["zabbix-server.service"], hasServer: true, "run")!;

        Assert.Equal(restart.Units, new EarlierMoves([(restart, false)]).Pending("pg-a"));
        Assert.Empty(new EarlierMoves([(restart, false), (restart, true)]).Pending("pg-a"));
    }

    private static AddressChange Change(string text) => new(
        [
            .. text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(move => new AddressMove(move[..1], $"10.0.0.{move[1]}", $"10.0.0.{move[2]}", true)),
        ],
        Admits: false);
}
