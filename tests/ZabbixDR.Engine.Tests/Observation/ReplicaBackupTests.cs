using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class ReplicaBackupTests
{
    // pg_wal/00000003.history of a server that was recovered to a time, after a failover.
    private const string History = """
        1	0/5000000	no recovery target specified

        2	0/9000000	before 2026-12-23 15:30:42.630+00
        """;

    private static readonly PgBackRestBackup s_set = DrillSamples.Set("20261223-152934F", DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(1, "0/4000000", true)]
    [InlineData(1, "0/6000000", false)]
    [InlineData(2, "0/8000000", true)]
    [InlineData(2, "0/A000000", false)]
    [InlineData(3, "0/A000000", true)]
    public void A_replica_follows_only_from_a_set_that_ended_before_its_timeline_was_left(
        int timeline, string stop, bool isFit)
    {
        var set = s_set with { Timeline = timeline, LsnStop = stop };

        Assert.Equal(isFit, ReplicaBackup.WhyUnfit(set, TimelinePath.Parse(History, 3)!) is null);
    }

    [Fact]
    public void A_set_that_is_past_the_retention_gives_no_replica()
    {
        var set = s_set with { Timeline = 3, IsPastRetention = true };

        Assert.NotNull(ReplicaBackup.WhyUnfit(set, TimelinePath.Parse(History, 3)!));
    }

    [Fact]
    public void Without_the_history_an_older_timeline_is_not_trusted() =>
        Assert.NotNull(ReplicaBackup.WhyUnfit(s_set with { Timeline = 2 }, TimelinePath.Alone(3)));
}
