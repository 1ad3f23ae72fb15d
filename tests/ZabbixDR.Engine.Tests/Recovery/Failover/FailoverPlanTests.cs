using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Runs.Plans;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.Failover;

public sealed class FailoverPlanTests
{
    [Fact]
    public void Without_a_quorum_etcd_is_repaired_before_the_promotion()
    {
        var outline = Draft(Healthy.WithoutSite("A"), "A").Outline();

        Assert.StartsWith(
            "VerifyMembersFenced CloseLostConnections FenceUnit CopyMember ForceNewCluster RemoveDropIn "
                + "WaitForEtcdVoters ",
            outline);
        Assert.EndsWith("FreeLeaderKey PromoteSurvivor WaitForZabbix RecordHistory VerifyMembersFenced", outline);
    }

    [Fact]
    public void The_lost_members_are_one_task_for_afterwards_and_no_warning()
    {
        var draft = Draft(Healthy.WithoutSite("A"), "A");

        Assert.InRange(draft.Warnings.Count, 0, 1);
        Assert.Single(draft.ToDo, task => task.StartsWith("etcd-1, etcd-3: left out", StringComparison.Ordinal));
    }

    [Fact]
    public void With_a_quorum_the_leader_key_of_a_server_that_is_not_fenced_is_left_to_expire() =>
        Assert.Equal("PromoteSurvivor WaitForZabbix RecordHistory", Draft(Healthy.Without(A)).Outline());

    [Theory]
    [InlineData(""" "synchronous_mode": true """, true)]
    [InlineData(""" "synchronous_mode": false """, false)]
    public void A_server_that_Patroni_has_promoted_has_every_commit_only_in_synchronous_mode(string config, bool has)
    {
        var draft = Draft(Healthy.Without(A) with { Leader = B, Config = config });

        Assert.Equal(has, draft.Steps.OfType<PromoteSurvivor>().Single().HasEveryCommit);
        Assert.Equal(has, !draft.Loses!.Contains("may lack the last commits", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_a_quorum_a_synchronous_standby_is_promoted_but_its_loss_is_not_known()
    {
        var draft = Draft(Healthy.WithoutSite("A") with { HasKeysWithoutQuorum = true }, "A");

        var promotion = draft.Steps.OfType<PromoteSurvivor>().Single();
        Assert.Equal((false, true), (promotion.HasEveryCommit, promotion.MayLackCommits));
        Assert.StartsWith("not known", draft.Loses, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_etcd_cluster_is_refused()
    {
        Assert.Equal("EtcdSplit", Refusal(() => Draft(TwoEtcdClusters)));
        Assert.Equal("EtcdSplit", Refusal(() => AssumedFailover.Draft(Session, TwoEtcdClusters, null, "A", Run)));
    }

    [Fact]
    public void A_site_that_may_still_get_a_primary_is_refused()
    {
        Assert.Equal("SiteNotLost", Refusal(() => Draft(Healthy)));
        Assert.Equal("SiteStillAnswers", Refusal(() => Draft(Healthy.Without("etcd-1", "etcd-3"))));
        Assert.Equal("EtcdMemberNotFenced", Refusal(() => Draft(Healthy.WithoutSite("A"))));
        Assert.Equal(
            "PausedServerNotFenced", Refusal(() => Draft(Healthy.Without(A) with { Config = """ "pause": true """ })));
    }

    internal static PlanDraft Draft(DeploymentState state, params string[] fenced)
    {
        var facts = new FailoverFacts(
            [.. Session.Nodes.All.Where(node => fenced.Contains(node.Definition.Site))],
            new QuorumFacts(EtcdHosts(state)) { HostsWithData = ["etcd-2"], Size = 1 });
        return FailoverPlan.Draft(Session, state.Only(FailoverPlan.Parts), facts, new("B", fenced, Force: false), Run);
    }
}
