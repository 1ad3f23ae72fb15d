using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class EtcdReadingTests
{
    [Theory]
    [InlineData("off healthy leaderless")]
    [InlineData("off healthy timed-out")]
    [InlineData("off off healthy healthy leaderless")]
    [InlineData("off off timed-out")]
    [InlineData("off leaderless leaderless")]
    [InlineData("leaderless leaderless leaderless")]
    public void Answers_that_straddle_a_change_of_the_quorum_are_read_again(string answers) =>
        Assert.True(EtcdReading.AreUnsettled(Readings(answers)));

    [Theory]
    [InlineData("healthy healthy healthy")]
    [InlineData("off healthy healthy")]
    [InlineData("healthy healthy leaderless")]
    [InlineData("off off healthy")]
    [InlineData("off off leaderless")]
    [InlineData("off healthy refused")]
    [InlineData("refused refused refused")]
    [InlineData("off healthy foreign")]
    [InlineData("off leaderless foreign")]
    [InlineData("off off off leaderless leaderless")]
    public void A_state_that_can_last_costs_no_wait(string answers) =>
        Assert.False(EtcdReading.AreUnsettled(Readings(answers)));

    private static EtcdReading[] Readings(string answers)
    {
        var kinds = answers.Split(' ');
        EtcdMember[] voters =
        [
            .. kinds.Select((_, index) => new EtcdMember
            {
                Id = $"{index}",
                IsLearner = false,
                IsStarted = true,
                PeerUrls = [],
                ClientUrls = [],
                AnsweredBy = "etcd-0",
            }),
        ];
        return
        [
            .. kinds.Select(
                (kind, index) => new EtcdReading(Endpoint(kind, index), new(voters, null), new(null, null))),
        ];
    }

    private static EtcdEndpoint Endpoint(string kind, int index)
    {
        var off = new EtcdEndpoint
        {
            Name = $"etcd-{index}",
            Site = "A",
            Endpoint = new Uri($"https://10.0.0.{index}:2379"),
            State = EtcdEndpointState.Unreachable,
            Elapsed = default,
        };
        var on = off with { State = EtcdEndpointState.Unhealthy, ClusterId = "c1", IsLearner = false };
        return kind switch
        {
            "off" => off,
            "healthy" => on with { State = EtcdEndpointState.Healthy, HasLeader = true },
            "leaderless" => on with { HasLeader = false },
            "timed-out" => on with { HasLeader = true },
            "refused" => on with { State = EtcdEndpointState.Refused, HasLeader = true },
            "foreign" => on with { HasLeader = false, ClusterId = "c2" },
            _ => throw new ArgumentException(kind, nameof(kind)),
        };
    }
}
