using ZabbixDR.Engine.Checks.Readiness;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ClusterChecksTests
{
    [Theory]
    [InlineData(3, 3, CheckStatus.Pass)]
    [InlineData(3, 2, CheckStatus.Fail)]
    [InlineData(3, 1, CheckStatus.Fail)]
    [InlineData(5, 4, CheckStatus.Pass)]
    [InlineData(1, 1, CheckStatus.Fail)]
    public void Etcd_must_survive_the_loss_of_one_more_member(int members, int healthy, CheckStatus expected)
    {
        var endpoints = Enumerable.Range(1, members).Select(number => new EtcdEndpoint
        {
            Name = $"etcd-{number}",
            Site = "A",
            Endpoint = new Uri($"https://etcd-{number}:2379"),
            State = number <= healthy ? EtcdEndpointState.Healthy : EtcdEndpointState.Unreachable,
            Elapsed = TimeSpan.Zero,
        });

        Assert.Equal(expected, EtcdMajority.Judge([.. endpoints]).Status);
    }

    [Fact]
    public void A_standby_that_may_not_lead_is_none()
    {
        var standby = Member("b", PatroniRole.Replica, PatroniState.Streaming);

        Assert.Equal(CheckStatus.Pass, Judge(standby).Status);
        Assert.Contains(
            "nofailover",
            Judge(standby with { Tags = new Dictionary<string, string> { ["nofailover"] = "True" } }).Finding,
            StringComparison.Ordinal);
        Assert.Contains(
            "does not stream", Judge(standby with { State = PatroniState.Running }).Finding, StringComparison.Ordinal);
        Assert.Contains("behind", Judge(standby with { LagBytes = 2 << 20 }).Finding, StringComparison.Ordinal);
        Assert.Contains("no standby", Judge().Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, CheckStatus.Pass)]
    [InlineData(60, CheckStatus.Warn)]
    [InlineData(0, CheckStatus.Warn)]
    public void A_dead_standby_must_not_hold_up_the_primary(int seconds, CheckStatus expected) =>
        Assert.Equal(expected, WalSenderTimeout.Judge("a", TimeSpan.FromSeconds(seconds)).Status);

    [Fact]
    public void Where_Patroni_reports_no_streaming_PostgreSQL_decides()
    {
        var standby = Member("b", PatroniRole.Replica, PatroniState.Running) with { PatroniVersion = "3.0.2" };

        Assert.Equal(CheckStatus.Pass, Judge(standby).Status);
        Assert.Equal(CheckStatus.Fail, ClusterCandidate.Judge(With(standby), idle: ["b"]).Status);
        Assert.Equal(CheckStatus.Fail, Judge(standby with { PatroniVersion = "3.0.4" }).Status);
    }

    private static DrCheck Judge(params PatroniMember[] standbys) => ClusterCandidate.Judge(With(standbys));

    private static PatroniCluster With(params PatroniMember[] standbys) => new()
    {
        Scope = "zabbix",
        Members = [Member("a", PatroniRole.Leader, PatroniState.Running) with { IsPrimary = true }, .. standbys],
        Paused = false,
        MaximumLagOnFailover = 1 << 20,
        ObservedAt = DateTimeOffset.UnixEpoch,
    };

    private static PatroniMember Member(string name, PatroniRole role, PatroniState state) =>
        new() { Name = name, Role = role, State = state, IsAnswering = true };
}
