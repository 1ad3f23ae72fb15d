using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.Everything;

public sealed class RebuildRulesTests
{
    private static readonly SampleDeployment s_bare = Healthy with { Bare = [A, B, "etcd-1", "etcd-2", "etcd-3"] };

    [Fact]
    public void New_hosts_are_accepted_even_if_their_packages_have_started_etcd()
    {
        var started = (TwoEtcdClusters with { Off = [], Bare = [A, B] }).Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(member => member with { Keys = new(new()) })],
        });

        Assert.Empty(Draft(s_bare).Steps);
        Assert.Empty(Draft(started).Steps);
    }

    [Fact]
    public void A_running_server_or_an_etcd_with_Patroni_s_keys_is_refused()
    {
        Assert.Equal("DeploymentNotLost", Refusal(() => Draft(s_bare with { Bare = [A, "etcd-1", "etcd-2"] })));
        Assert.Equal("DeploymentNotLost", Refusal(() => Draft(Healthy with { Bare = [A, B] })));
        Assert.Equal("EtcdSplit", Refusal(() => Draft(TwoEtcdClusters with { Off = [], Bare = [A, B] })));
    }

    [Fact]
    public void What_may_still_work_is_refused()
    {
        var refusing = SamplePlanning.WhereEtcd(
            s_bare, "etcd-2", one => one with { State = EtcdEndpointState.Refused });

        Assert.Equal("EtcdStateUnknown", Refusal(() => Draft(refusing)));
        Assert.Same(SampleAnswers.Silence, Record.Exception(() => Draft(s_bare.Without(B))));
    }

    [Fact]
    public void The_second_part_has_the_same_refusals() =>
        Assert.Equal("DeploymentNotLost", Refusal(() => ClusterRestorePlan.Draft(Session, Healthy, null!, Run)));

    private static PlanDraft Draft(DeploymentState state) =>
        HostFilesPlan.Draft(state.Only(RebuildRules.Parts), ([], []), Run);
}
