using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Recovery.Failover;

public sealed class FailoverRefusalTests
{
    private static readonly SampleDeployment s_lost = new SampleDeployment().WithoutSite("A");

    [Fact]
    public void A_synchronous_standby_needs_no_force() => Assert.Null(Refusal(s_lost, force: false));

    [Theory]
    [InlineData(true, """ "tags": { "nofailover": true } """, "SurvivorBarred")]
    [InlineData(true, """ "tags": { "failover_priority": 0 } """, "SurvivorBarred")]
    [InlineData(false, "", "SurvivorMayLackCommits")]
    public void What_only_a_person_may_accept_needs_force(bool isSynchronous, string status, string id)
    {
        var sample = s_lost with { IsStandbySynchronous = isSynchronous, StandbyStatus = status };

        Assert.Equal(id, Refusal(sample, force: false));
        Assert.Null(Refusal(sample, force: true));
    }

    [Fact]
    public void A_standby_that_Patroni_cannot_promote_is_refused_even_with_force() =>
        Assert.Equal("SurvivorUnfit", Refusal(s_lost with { StandbyStatus = """ "watchdog_failed": true """ }, true));

    [Theory]
    [InlineData("", false)]
    [InlineData(A, true)]
    public void Standbys_that_were_named_by_hand_are_forgotten_if_they_are_lost(string names, bool isForgotten)
    {
        var state = (s_lost with { Config = """ "synchronous_mode": false """ })
            .WhereFacts(B, facts => facts with { SynchronousStandbyNames = names });
        var next = Successor(state);

        var found = new SiteFailover("B", [], "etcd-2", [], [], true, null).With(state, next, [next.Next]);

        Assert.Equal(isForgotten, found.NamesLostStandbys);
    }

    [Fact]
    public void Standbys_that_are_named_only_for_the_primary_are_forgotten_too()
    {
        const string Config =
            """ "synchronous_mode": false, "postgresql": {"parameters_primary": {"synchronous_standby_names": "*"}} """;
        DeploymentState state = s_lost with { Config = Config, HasKeysWithoutQuorum = true };
        var next = Successor(state);

        var found = new SiteFailover("B", [], "etcd-2", [], [], true, null).With(state, next, [next.Next]);

        Assert.Equal((true, true), (found.NamesLostStandbys, found.NamesStandbysForPrimary));
    }

    [Theory]
    [InlineData("any", false)]
    [InlineData("remote_only", false)]
    [InlineData("local_only", true)]
    public void A_standby_at_a_site_that_Patroni_excludes_does_not_satisfy_strict_mode(string sites, bool isBlocked)
    {
        DeploymentState state = new SampleDeployment
        {
            Config = $""" "synchronous_mode_strict": true, "synchronous_cross_site": "{sites}" """,
        };

        var found = new SiteFailover("B", [], "etcd-2", [], [], true, null)
            .With(state, Successor(state), state.Servers);

        Assert.Equal(isBlocked, found.MayBlockCommits);
    }

    private static FailoverCandidate Successor(DeploymentState state) =>
        FailoverCandidate.Among(state, [state.Servers.Single(server => server.Name == B)])!;

    private static string? Refusal(DeploymentState state, bool force) =>
        Record.Exception(() => FailoverPlan.RequirePromotable("B", Successor(state), force)) is { } refusal
            ? Assert.IsType<DrException>(refusal).Id
            : null;
}
