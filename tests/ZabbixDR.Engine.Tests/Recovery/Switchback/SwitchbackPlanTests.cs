using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Switchback;
using ZabbixDR.Engine.Runs.Plans;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.Switchback;

public sealed class SwitchbackPlanTests
{
    [Fact]
    public void With_the_primary_at_the_site_only_Zabbix_moves() =>
        Assert.Equal("MoveZabbixServer", Draft(Healthy, null).Outline());

    [Fact]
    public void A_second_etcd_cluster_is_refused() =>
        Assert.Equal("EtcdSplit", Refusal(() => Draft(TwoEtcdClusters, null)));

    [Theory]
    [InlineData(PgSyncState.Async, 0, "SiteNotSynchronous")]
    [InlineData(PgSyncState.Sync, 17 << 20, "StandbyBehind")]
    [InlineData(PgSyncState.Sync, 0, "ArchivingFails")]
    public void A_move_that_could_lose_commits_or_hang_is_refused(PgSyncState sync, long lag, string id)
    {
        var standby = new PgStandby
        {
            Name = A,
            Node = A,
            Primary = B,
            Timeline = 2,
            SyncState = sync,
            ReplayLagBytes = lag,
        };

        Assert.Equal(
            id, Refusal(() => Draft(Healthy with { Leader = B }, new([standby], IsArchivingFailing: true, default))));
    }

    private static PlanDraft Draft(DeploymentState state, SwitchbackFacts? facts) => SwitchbackPlan.Draft(
        Session, state.Only(SwitchbackPlan.Parts), facts, new SwitchbackRequest("A", TimeSpan.FromMinutes(1)));
}
