using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Plans;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.Site;

public sealed class SiteRefusalTests
{
    [Fact]
    public void A_second_etcd_cluster_is_refused() =>
        Assert.Equal("EtcdSplit", Refusal(() => Draft(TwoEtcdClusters with { Off = [], Bare = [A] }, A)));

    [Fact]
    public void A_lost_member_is_replaced_through_the_healthy_voters()
    {
        var draft = Draft(Healthy with { Bare = ["etcd-1"] }, "etcd-1");

        Assert.Contains("RemoveLostMember AddLearner JoinMember PromoteLearner", draft.Outline());
        Assert.Equal(["etcd-2", "etcd-3"], draft.Steps.OfType<RemoveLostMember>().Single().Voters);
    }

    [Fact]
    public void A_removal_that_could_cost_the_quorum_is_refused()
    {
        var state = SamplePlanning.WhereEtcd(
            Healthy with { Bare = ["etcd-1"] },
            "etcd-3",
            member => member with { State = EtcdEndpointState.Unhealthy, Latency = TimeSpan.Zero });

        Assert.Equal("EtcdRemovalCostsQuorum", Refusal(() => Draft(state, "etcd-1")));
    }

    [Fact]
    public void A_replica_needs_one_primary_and_a_Patroni_that_is_not_paused()
    {
        var bare = Healthy with { Bare = [B] };

        Assert.Contains("WaitForReplica WaitForSyncStandby", Draft(bare, B).Outline());
        Assert.Equal("NoPrimary", Refusal(() => Draft(bare with { Stopped = [A] }, B)));
        Assert.Equal("SeveralPrimaries", Refusal(() => Draft(Healthy with { IsSplit = true }, B)));
        Assert.Equal("ClusterPaused", Refusal(() => Draft(bare with { Config = """ "pause": true """ }, B)));
    }

    [Fact]
    public void Hosts_that_work_are_not_rebuilt() => Assert.Equal(
        "NothingToRebuild", Refusal(() => SiteRestorePlan.Draft(Session, Healthy, new([Node(B)], []), Run)));

    internal static PlanDraft Draft(DeploymentState state, string node)
    {
        var host = node is A or B
            ? new HostToRebuild(Node(node)) { Server = Server(state.Server(node)) }
            : new HostToRebuild(Node(node)) { Member = Member(node) };
        var parts = StateParts.Etcd | StateParts.PatroniCluster;
        return SiteRestorePlan.Draft(Session, state.Only(parts), new([host.Node], [host]), Run);
    }
}
