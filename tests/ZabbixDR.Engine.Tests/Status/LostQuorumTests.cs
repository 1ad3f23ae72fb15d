using System.Text.Json;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class LostQuorumTests
{
    private static readonly SampleDeployment s_etcdDown = new() { Stopped = ["etcd-1", "etcd-2", "etcd-3"] };

    [Theory]
    [InlineData("""{"failsafe_mode":true}""", "", "failsafe mode keeps pg-siteA")]
    [InlineData(null, """ "failsafe_mode_is_active":true, """, "failsafe mode keeps pg-siteA")]
    [InlineData("""{"failsafe_mode":false}""", "", "Patroni stops pg-siteA")]
    [InlineData(null, """ "pause":true, """, "nothing changes: Patroni is paused")]
    [InlineData(null, "", "the outcome is not known yet")]
    public void Patroni_is_said_to_stop_the_primary_only_where_it_will(string? config, string status, string alone) =>
        Assert.StartsWith(alone, Alone(s_etcdDown, config, status), StringComparison.Ordinal);

    [Theory]
    [InlineData("pg-siteA pg-siteB", "Patroni stops pg-siteA")]
    [InlineData("pg-siteA", "failsafe mode keeps pg-siteA")]
    [InlineData(null, "the outcome is not known yet")]
    public void A_lost_standby_counts_only_while_failsafe_mode_knows_it(string? known, string alone) =>
        Assert.StartsWith(
            alone,
            Alone(new SampleDeployment().WithoutSite("B"), """{"failsafe_mode":true}""", "", known?.Split(' ')),
            StringComparison.Ordinal);

    [Fact]
    public void Without_a_primary_none_is_stopped() =>
        Assert.Equal(
            "no automatic failover: without a quorum, Patroni promotes no server", ScenarioRules.Of(s_etcdDown).Alone);

    [Fact]
    public void The_start_of_the_first_member_does_not_wait_for_the_quorum() =>
        Assert.Equal("ssh etcd-1.example sudo systemctl start --no-block etcd", ScenarioRules.Of(s_etcdDown).Next);

    [Theory]
    [InlineData(false, "etcd has no quorum: no member has data", "Restore-EtcdSnapshot -Fresh")]
    [InlineData(true, "etcd has no quorum", "ssh etcd-1.example sudo journalctl --no-pager -n 50 -u etcd.service")]
    public void Members_in_a_restart_loop_are_down(bool haveData, string title, string next)
    {
        var state = s_etcdDown.Stopped.Aggregate(
            (DeploymentState)s_etcdDown,
            (all, node) => all.WithService(
                node, unit => unit with { ActiveState = "activating", IsLooping = true, HasWal = haveData }));

        var scenario = ScenarioRules.Of(state);

        Assert.Equal((title, next), (scenario.Title, scenario.Next));
    }

    // The primary still accepts writes, and its Patroni cannot read the cluster.
    private static string Alone(SampleDeployment sample, string? config, string status, string[]? known = null)
    {
        var primary = new SampleDeployment().Readings.Servers.Single(server => server.Name == A);
        var view = primary.Patroni with
        {
            Status = JsonSerializer.Deserialize<PatroniStatusDocument>(
                $$"""{ {{status}} "state":"running", "role":"primary" }"""),
            Cluster = null,
            ClusterFailure = SampleAnswers.Silence,
            Config = config is null ? null : JsonSerializer.Deserialize<PatroniConfigDocument>(config),
        };
        var keys = new DcsKeys { Leader = A, Failsafe = known };
        return ScenarioRules.Of(sample.Where(all => all with
        {
            Servers = [.. all.Servers.Select(one => one.Name == A ? primary with { Patroni = view } : one)],
            Etcd = [.. all.Etcd.Select(one => known is null ? one : one with { Keys = new(keys) })],
        })).Alone;
    }
}
