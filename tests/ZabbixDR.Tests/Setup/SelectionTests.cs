using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Setup;

public sealed class SelectionTests
{
    [Fact]
    public void A_topology_is_read_from_the_file_that_is_named_first()
    {
        using var topology = new TopologyFile("there");
        using var session = ModuleSession.Open();

        var run = session.Run("param($path) (Get-DrTopology $path).Name", topology.Path);

        Assert.Equal(["there"], run.Require().As<string>());
    }

    [Theory]
    [InlineData("a", 1, null)]
    [InlineData("'site A', B", 1, null)]
    [InlineData("B", 0, null)]
    [InlineData("*", 1, null)]
    [InlineData("C", 0, "SiteUnknown")]
    public void Nodes_are_selected_by_site(string sites, int count, string? error)
    {
        using var topology = new TopologyFile();
        File.WriteAllText(topology.Path, File.ReadAllText(topology.Path).Replace("A: {}", "A: {}, B: {}"));
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run($"Get-DrNode -Site {sites}");

        Assert.Equal(count, run.Output.Count);
        Assert.Equal(error, run.Errors.SingleOrDefault()?.FullyQualifiedErrorId.Split(',')[0]);
    }
}
