using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Recovery.Failover;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Checks.Readiness;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class UnsupportedLayoutTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Fact]
    public void Each_verdict_names_a_server_of_another_cluster_and_no_failover_is_forced_to_it()
    {
        var other = DrException.Of(DrErrorKind.InvalidData, B, "Asking", "other", "", id: PatroniClient.OtherScopeId);
        var state = s_healthy.Where(B, Foreign);
        var candidate = FailoverCandidate.Among(state, [state.Server(B)])!;

        string?[] verdicts =
        [
            ScenarioRules.Of(state).Cause,
            ScenarioRules.Of(s_healthy.WithoutSite("A").Where(B, Foreign)).Cause,
            new ClusterLayout().First(state).Finding,
            new ClusterCandidate().First(state).Finding,
            PredictSurvival.Of(state).Single(loss => loss.Id == "site.A").Finding,
            Assert.Throws<DrException>(() => FailoverPlan.RequirePromotable("B", candidate, force: true)).Message,
        ];

        Assert.All(verdicts, text => Assert.Contains("another Patroni cluster", text, StringComparison.Ordinal));

        ServerReading Foreign(ServerReading server) => server with { Patroni = PatroniView.Failed(server.Node, other) };
    }

    [Fact]
    public void A_standby_cluster_is_not_taken_for_one_that_has_lost_its_primary()
    {
        var sample = s_healthy.Without(A) with { Config = """ "standby_cluster": { "host": "other" } """ };

        Assert.EndsWith("This layout is not supported", ScenarioRules.Of(sample).Title, StringComparison.Ordinal);
        Assert.Contains("standby cluster", new ClusterLayout().First(sample).Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("consul", "consul")]
    [InlineData("raft", "raft")]
    [InlineData("API v2", "etcd")]
    [InlineData("Citus", "etcd3", "citus")]
    public void Each_verdict_names_another_DCS_and_Citus(string word, params string[] sections)
    {
        var settings = new MemberSettings { Unsupported = UnsupportedSettings.Find(name => sections.Contains(name)) };
        var state = s_healthy.Where(A, server => server with { Settings = new(settings) });

        Assert.Contains(word, new ClusterLayout().First(state).Finding, StringComparison.Ordinal);
        Assert.Contains(word, ScenarioRules.Of(state).Cause, StringComparison.Ordinal);
        Assert.Contains(word, PredictSurvival.Of(state)[0].Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void One_cluster_on_etcd3_passes()
    {
        Assert.Null(UnsupportedSettings.Find(section => section == "etcd3"));
        Assert.Equal(CheckStatus.Pass, new ClusterLayout().First(s_healthy).Status);
    }
}
