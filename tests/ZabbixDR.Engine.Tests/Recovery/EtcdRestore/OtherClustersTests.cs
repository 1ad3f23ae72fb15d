using ZabbixDR.Engine.Recovery.EtcdRestore;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdRestore;

public sealed class OtherClustersTests
{
    private const string Own = "/service/zabbix";

    [Fact]
    public void The_clusters_of_the_snapshot_and_those_made_since_are_named() => Assert.Contains(
        "(/db/new, /service/grafana)",
        OtherClusters.Loss(Own, [Own, "/service/grafana"], [$"{Own}/initialize", "/db/new/initialize", "/db/x"]),
        StringComparison.Ordinal);

    [Fact]
    public void A_cluster_that_has_etcd_to_itself_harms_nobody() =>
        Assert.Null(OtherClusters.Loss(Own, [Own], [$"{Own}/initialize", $"{Own}/leader"]));
}
