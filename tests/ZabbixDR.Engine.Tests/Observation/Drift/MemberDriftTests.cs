using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Settings;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Checks.Readiness;
using ZabbixDR.Engine.Tests.Recovery.EtcdRestore;
using ZabbixDR.Engine.Tests.Recovery.Failover;
using ZabbixDR.Engine.Tests.Recovery.PointInTime;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Observation.Drift;

public sealed class MemberDriftTests
{
    private static readonly DcsMember s_third = new("pg-third", "10.0.0.3");

    [Fact]
    public void The_refusal_readiness_and_the_scenario_name_a_member_that_the_topology_lacks()
    {
        const string Finding =
            "Patroni has the member pg-third at 10.0.0.3, but the topology file has only pg-siteA, pg-siteB";
        var state = With(Healthy, s_third);

        var check = Assert.Single(new TopologyCurrent().Rows(state, []));

        Assert.Contains(Finding, Assert.Throws<DrException>(() => PointInTimePlanTests.Draft(state)).Message);
        Assert.Equal((CheckStatus.Fail, Finding), (check.Status, check.Finding));
        Assert.Equal(Finding, ScenarioRules.Of(state).Cause);
    }

    [Fact]
    public void A_member_that_can_never_be_promoted_is_a_warning_and_stops_no_recovery()
    {
        var state = With(Healthy, s_third with { NoFailover = true });

        Assert.NotEmpty(PointInTimePlanTests.Draft(state).Steps);
        Assert.Equal(CheckStatus.Warn, Assert.Single(new TopologyCurrent().Rows(state, [])).Status);
        Assert.True(ScenarioRules.Of(state).IsHealthy);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Test_DrTopology_and_readiness_agree_on_an_unlisted_member(bool noFailover)
    {
        var state = With(Healthy, s_third with { NoFailover = noFailover });

        var inReadiness = Assert.Single(new TopologyCurrent().Rows(state, []));
        var inTopology = Assert.Single(await MemberComparison.OfAsync(state, default), one => one.Node is null);

        Assert.Equal(
            ("patroni.members", inReadiness.Status, inReadiness.Finding),
            (inTopology.Id, inTopology.Status, inTopology.Finding));
    }

    [Fact]
    public void A_failover_continues_if_only_a_known_standby_is_synchronous() =>
        Assert.NotEmpty(FailoverPlanTests.Draft(With(Healthy.Without(A), s_third)).Steps);

    [Fact]
    public void The_scenario_names_the_real_primary_while_the_known_servers_are_stopped()
    {
        var readings = WithKeys(
            (Healthy with { Stopped = [A, B] }).Readings,
                keys => keys with { Members = [s_third], Leader = "pg-third" });

        Assert.StartsWith("pg-third is the Patroni leader", ScenarioRules.Of(new(readings)).Title);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    [InlineData(3, 3)]
    public void Members_with_other_names_are_the_servers_only_if_they_are_just_as_many(int count, int unlisted)
    {
        DcsMember[] members = [.. Enumerable.Range(1, count).Select(one => new DcsMember($"db{one}", $"10.0.0.{one}"))];
        var readings = WithKeys(Healthy.Readings, keys => keys with { Members = members });

        var state = new DeploymentState(readings with { Parts = StateParts.Etcd, Servers = [] });

        Assert.Equal(unlisted, state.Drift.Members.Unlisted.Count);
    }

    [Fact]
    public void A_member_in_the_snapshot_counts_only_if_etcd_cannot_tell_and_force_overrules_it()
    {
        var content = EtcdRestorePlanTests.Content();
        content = content with { Patroni = [content.Patroni[0] with { Candidates = [A, B, "pg-third"] }] };
        DeploymentState lost = Healthy with { Stopped = ["etcd-1", "etcd-2", "etcd-3"] };

        var refusal = Assert.Throws<DrException>(
            () => EtcdRestorePlan.RequireAgreements(lost, content, EtcdRestoreRisks.None));

        Assert.Contains("pg-third in the snapshot", refusal.Message);
        Assert.Null(
            Record.Exception(() => EtcdRestorePlan.RequireAgreements(lost, content, EtcdRestoreRisks.OtherDeployment)));
        Assert.Null(Record.Exception(() => EtcdRestorePlan.RequireAgreements(Healthy, content, EtcdRestoreRisks.None)));
    }

    [Fact]
    public void An_etcd_member_that_the_topology_lacks_stops_the_restore_of_etcd_but_not_that_of_the_database()
    {
        var state = Healthy.Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(one => one with { Members = new(WithFourth(one.Members.Value!)) })],
        });

        Assert.Equal("TopologyDiffers", Refusal(() => EtcdRestorePlanTests.Restore(state)));
        Assert.NotEmpty(PointInTimePlanTests.Draft(state).Steps);

        static EtcdMember[] WithFourth(IReadOnlyList<EtcdMember> members) =>
            [.. members, members[0] with { Id = "4e", Name = "etcd-4", Node = null }];
    }

    [Theory]
    [InlineData("leader", A, null)]
    [InlineData("leader", "pg-third", "OtherMemberLeads")]
    [InlineData("history", """[[1,80,"","2026-03-14T02:00:00Z","pg-third"]]""", null)]
    [InlineData("history", """[[2,96,"","2026-03-14T03:00:00Z","pg-third"]]""", "OtherMemberLeads")]
    [InlineData("members/pg-third", """{"conn_url":"postgres://10.0.0.3:5432/postgres"}""", "OtherMemberMayLead")]
    [InlineData("members/pg-third", "not JSON", "OtherMemberMayLead")]
    [InlineData("members/pg-third", """{"tags":{"nofailover":true}}""", null)]
    [InlineData("members/pg-third", """{"version":"4.0.7","tags":{"failover_priority":0}}""", null)]
    public void The_step_before_the_point_of_no_return_stops_for_another_leader(string key, string value, string? error)
    {
        var before = PointInTimePlanTests.Draft(Healthy).Steps.TakeWhile(one => !one.PointOfNoReturn).Last();
        var step = Assert.IsType<VerifyNoOtherLeader>(before);

        var failure = Record.Exception(
            () => step.Evaluate(DcsKeys.Parse(new Dictionary<string, string> { [key] = value })));

        Assert.Equal(error, ((DrException?)failure)?.Id);
    }

    internal static Readings WithKeys(Readings all, Func<DcsKeys, DcsKeys> change) => all with
    {
        Etcd = [.. all.Etcd.Select(one => one.Keys.Value is { } keys ? one with { Keys = new(change(keys)) } : one)],
    };

    private static DeploymentState With(SampleDeployment sample, DcsMember member) =>
        new(WithKeys(sample.Readings, keys => keys with { Members = [.. keys.Members, member] }));
}
