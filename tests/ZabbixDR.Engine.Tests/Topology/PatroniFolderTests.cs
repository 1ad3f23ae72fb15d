using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class PatroniFolderTests
{
    [Theory]
    [InlineData("/service/", "/service/cluster_1")]
    [InlineData("percona_lab", "/percona_lab/cluster_1")]
    [InlineData("//db//prod//", "/db/prod/cluster_1")]
    [InlineData("/", "/cluster_1")]
    public void The_folder_is_the_one_that_Patroni_uses(string prefix, string folder) =>
        Assert.Equal(folder, PatroniFolder.Of(new PatroniSettings { Scope = "cluster_1", Namespace = prefix }));
}
