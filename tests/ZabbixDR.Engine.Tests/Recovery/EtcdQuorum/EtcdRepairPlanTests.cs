using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdQuorum;

public sealed class EtcdRepairPlanTests
{
    private const string KeepSurvivor = "FenceUnit CopyMember ForceNewCluster RemoveDropIn WaitForEtcdVoters";
    private const string Rejoin = "MoveDataAside AddLearner JoinMember PromoteLearner RemoveDropIn";
    private const string RejoinBoth = $"{Rejoin} {Rejoin} WaitForEtcdVoters WaitForPatroniLeader";

    private static readonly DeploymentState s_siteLost = WithLog(Healthy.WithoutSite("A"));
    private static readonly DeploymentState s_stopped = WithLog(Healthy with { Stopped = ["etcd-1", "etcd-3"] });

    [Fact]
    public void Members_that_can_be_reached_are_stopped_and_brought_back() =>
        Assert.Equal($"{KeepSurvivor} {RejoinBoth}", Repair(s_stopped).Outline());

    [Fact]
    public void Silent_members_must_be_fenced()
    {
        Assert.Equal("EtcdMemberNotFenced", Refusal(() => Repair(s_siteLost)));
        Assert.Equal($"VerifyMembersFenced {KeepSurvivor} WaitForPatroniLeader", Repair(s_siteLost, "A").Outline());
    }

    [Fact]
    public void A_fenced_member_that_a_node_reaches_is_refused() => Assert.Equal(
        "EtcdMemberAnswers",
        Refusal(() => Repair(s_siteLost, "A", facts => facts with { FencedAnswer = ("etcd-1", "it is reached") })));

    [Fact]
    public void A_fenced_member_whose_host_is_only_slow_is_refused()
    {
        var late = DrException.Of(DrErrorKind.Timeout, null, "Running", "no end", "Wait.", id: "CommandTimedOut");

        var refusal = Refusal(() => Repair(s_siteLost, "A", facts => facts with
        {
            Hosts = [.. facts.Hosts.Select(host => host.Answers ? host : host with { Failure = late })],
        }));

        Assert.Equal("EtcdMemberAnswers", refusal);
    }

    [Fact]
    public void A_member_that_the_topology_lacks_must_be_fenced_too() => Assert.Equal(
        "EtcdMemberNotFenced",
        Refusal(() => Repair(WithLog(Healthy.WithoutSite("A") with { HasUnstartedVoter = true }), "A")));

    [Fact]
    public void A_member_that_may_have_a_quorum_prevents_the_repair()
    {
        var refusing = s_stopped.WhereEtcd("etcd-1", member => member with { State = EtcdEndpointState.Refused });
        var led = s_stopped.WhereEtcd("etcd-2", member => member with { HasLeader = true });

        Assert.Equal("EtcdStateUnknown", Refusal(() => Repair(refusing)));
        Assert.Equal("EtcdHasLeader", Refusal(() => Repair(led)));
    }

    [Fact]
    public void Without_a_raft_index_only_a_single_member_with_data_survives()
    {
        DeploymentState silent = Healthy with { Stopped = ["etcd-1", "etcd-2", "etcd-3"] };

        Assert.Equal(
            "EtcdSurvivorUnclear",
            Refusal(() => Repair(silent, change: facts => facts with { HostsWithData = ["etcd-1", "etcd-3"] })));
        Assert.StartsWith(
            "Make etcd-3 ", Repair(silent, change: facts => facts with { HostsWithData = ["etcd-3"] }).Title);
    }

    [Fact]
    public void With_all_members_there_is_nothing_to_return() =>
        Assert.Equal("EtcdHasQuorum", Refusal(() => Return(Healthy)));

    [Fact]
    public void A_stopped_member_of_a_cluster_with_a_quorum_must_be_removed_first()
    {
        var refusal = Assert.Throws<DrException>(() => Return(Healthy with { Stopped = ["etcd-2"] }));

        Assert.Equal(("EtcdHasQuorum", "etcd-2"), (refusal.Id, refusal.Node));
        Assert.Contains("Remove-EtcdMember etcd-2", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_return_ends_a_second_cluster_without_a_leader()
    {
        var draft = Return(TwoEtcdClusters);

        Assert.Equal("Bring etcd-1, etcd-3 back into etcd", draft.Title);
        Assert.Equal($"FenceUnit {RejoinBoth}", draft.Outline());
    }

    [Fact]
    public void The_return_refuses_a_second_cluster_that_has_a_leader_or_that_it_cannot_stop()
    {
        var unreachable = TwoEtcdClusters.WhereNode("etcd-3", node => node with { IsOn = false });

        Assert.Equal("EtcdSplit", Refusal(() => Return(TwoEtcdClusters with { Off = [] })));
        Assert.Equal("EtcdSplit", Refusal(() => Return(unreachable)));
    }

    [Fact]
    public void The_undo_lifts_only_the_fences_that_the_run_has_begun_to_set()
    {
        string[] Unfenced(Func<DrPlanStep, bool> crashed) =>
        [
            .. EtcdRepairUndoPlan.Draft(Session, [], Repair(s_stopped).CrashedAt(crashed)).Steps
                .Select(step => Assert.IsType<UnfenceUnit>(step).Node!),
        ];

        Assert.Equal(["etcd-1"], Unfenced(step => step is FenceUnit));
        Assert.Equal(["etcd-1", "etcd-3", "etcd-2"], Unfenced(step => step is CopyMember));
    }

    private static DeploymentState WithLog(SampleDeployment sample) =>
        SamplePlanning.WhereEtcd(sample, "etcd-2", member => member with { RaftIndex = 9 });

    internal static PlanDraft Repair(
        DeploymentState state, string? fenced = null, Func<QuorumFacts, QuorumFacts>? change = null)
    {
        var facts = new QuorumFacts(EtcdHosts(state)) { Members = state.Etcd.Members, Size = 1 };
        var request = new EtcdRepairRequest(null, fenced is null ? [] : [fenced], SurvivorOnly: false);
        return EtcdRepairPlan.Draft(
            Session, state.Only(StateParts.Etcd), (change?.Invoke(facts) ?? facts, null), request, Run);
    }

    private static PlanDraft Return(DeploymentState state) => EtcdReturnPlan.Draft(
        Session, state.Only(StateParts.Etcd), (EtcdHosts(state), []), new(null, [], SurvivorOnly: false), Run);
}
