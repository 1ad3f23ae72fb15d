using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Cluster;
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
    [InlineData(PgReplicationState.Catchup, 0, "SiteNotSynchronous")]
    [InlineData(PgReplicationState.Streaming, 17 << 20, "StandbyBehind")]
    public void A_move_that_could_lose_commits_or_hang_is_refused(PgReplicationState state, long lag, string id)
    {
        var standby = Standby(A) with { State = state, ReplayLagBytes = lag };
        var facts = new SwitchbackFacts([standby], Cluster(Member(A)), [], default);

        Assert.Equal(id, Refusal(() => Draft(Healthy with { Leader = B }, facts)));
    }

    [Fact]
    public void No_switchover_goes_to_a_standby_from_which_the_primary_has_no_connection() => Assert.Equal(
        "CandidateMayLackCommits",
        Assert.Throws<DrException>(() => GuardedSwitchover.RequireStreaming(Standby(A) with { State = null })).Id);

    [Fact]
    public void Of_two_asynchronous_standbys_one_is_chosen_that_Patroni_would_promote()
    {
        Assert.Equal("a1", Choose(Member("a1"), Member("a2")));
        Assert.Equal("a2", Choose(Member("a1") with { NoFailover = true }, Member("a2")));
        Assert.Equal("a2", Choose(Member("a1") with { NoSync = true }, Member("a2")));
        Assert.Equal("a2", Choose(Member("a1"), Member("a2") with { FailoverPriority = 2 }));
    }

    [Fact]
    public void A_standby_that_cannot_be_synchronous_gets_advice_that_moves_Zabbix_too()
    {
        var refusal = Assert.Throws<DrException>(() => Choose(Member(A) with { NoSync = true }));

        Assert.Contains($"Invoke-PatroniSwitchover {A}", refusal.Remedy, StringComparison.Ordinal);
        Assert.Contains("Invoke-DrSwitchback A to move Zabbix", refusal.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void In_synchronous_mode_only_the_number_of_standbys_is_raised()
    {
        var cluster = Cluster(Member("a1"), Member("b2")) with { SynchronousMode = PatroniSynchronousMode.On };

        var mode = TemporarySyncMode.For(cluster, new JsonObject { ["synchronous_mode_strict"] = true });

        Assert.Equal("""{"synchronous_node_count":2}""", mode.Patch);
        Assert.Equal("patronictl edit-config -s synchronous_node_count=null", mode.RevertCommand());
    }

    [Fact]
    public void A_restriction_to_one_site_is_lifted_for_the_switchover()
    {
        var cluster = Cluster(Member("a1")) with { SynchronousMode = PatroniSynchronousMode.On };

        var mode = TemporarySyncMode.For(cluster, new JsonObject { ["synchronous_cross_site"] = "local_only" });

        Assert.Equal("""{"synchronous_node_count":1,"synchronous_cross_site":"any"}""", mode.Patch);
        Assert.EndsWith("synchronous_cross_site=\"local_only\"", mode.RevertCommand(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(PatroniSynchronousMode.On, "a1 b2", false)]
    [InlineData(PatroniSynchronousMode.Quorum, "a1", false)]
    [InlineData(PatroniSynchronousMode.Quorum, "a1 b2", true)]
    public void A_member_of_a_larger_quorum_is_made_synchronous(PatroniSynchronousMode mode, string all, bool expected)
    {
        var names = all.Split(' ');
        var cluster = Cluster([.. names.Select(Member)]) with { SynchronousMode = mode, SyncStandbys = names };

        Assert.Equal(expected, TemporarySyncMode.IsNeeded(cluster, "a1"));
    }

    [Theory]
    [InlineData("ANY 1 (a1,b2)", false)]
    [InlineData("ANY 2 (a1,b2)", true)]
    [InlineData("ANY 1 (b2)", false)]
    public void The_switchover_waits_until_no_commit_passes_without_the_candidate(string names, bool expected) =>
        Assert.Equal(expected, TemporarySyncMode.WaitsFor(names, "a1"));

    private static string Choose(params PatroniMember[] members) => SwitchbackPlan.ChooseStandby(
        Healthy.Topology, members.Select(member => Standby(member.Name)), Cluster(members), "A").Name;

    private static PgStandby Standby(string name) => new()
    {
        Name = name,
        Node = A,
        Primary = B,
        Timeline = 2,
        State = PgReplicationState.Streaming,
        SyncState = PgSyncState.Async,
        ReplayLagBytes = 0,
    };

    private static PatroniMember Member(string name) =>
        new() { Name = name, Role = PatroniRole.Replica, State = PatroniState.Streaming, IsAnswering = true };

    private static PatroniCluster Cluster(params PatroniMember[] standbys) => new()
    {
        Scope = "zabbix",
        Members = [Member(B) with { Role = PatroniRole.Leader }, .. standbys],
        Paused = false,
        SynchronousMode = PatroniSynchronousMode.Off,
        ObservedAt = Now,
    };

    internal static PlanDraft Draft(DeploymentState state, SwitchbackFacts? facts) => SwitchbackPlan.Draft(
        Session, state.Only(SwitchbackPlan.Parts), facts, new SwitchbackRequest("A", TimeSpan.FromMinutes(1)), Run);
}
