using ZabbixDR.Engine.Etcd.Health;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Recovery;

namespace ZabbixDR.Engine.Tests.Etcd;

public sealed class EtcdSurveyTests
{
    [Fact]
    public void The_client_asks_the_deployment_s_cluster_although_the_abandoned_one_has_newer_revisions()
    {
        var survey = Survey(SamplePlanning.TwoEtcdClusters.Readings.Etcd);

        Assert.Equal(("etcd-2", "etcd-2"), (survey.Best?.Name, survey.Freshest?.Name));
        survey.RequireUndisputed("Removing a member");
    }

    [Fact]
    public void The_client_changes_no_members_while_the_lists_do_not_tell_the_clusters_apart()
    {
        var survey = Survey(SamplePlanning.Healthy.Readings.Etcd.Select(
            member => member with { Endpoint = member.Endpoint with { ClusterId = member.Name } }));

        Assert.Equal("EtcdSplit", Assert.Throws<DrException>(() => survey.RequireUndisputed("Removing a member")).Id);
    }

    private static EtcdSurvey Survey(IEnumerable<EtcdReading> members) => new([
        .. from member in members
           let newest = member.Name == "etcd-2" ? 1u : 9u
           select new EtcdView(member.Endpoint with { Revision = newest, RaftIndex = newest }, member.Members, default),
    ]);
}
