using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class StandbyDivergenceTests
{
    [Theory]
    [InlineData(2, "0/4000000", 2, "0/5000000", false)]
    [InlineData(2, "0/4000000", 2, "0/5000008", true)]
    [InlineData(1, "0/2000000", 2, "0/4000000", false)]
    [InlineData(2, "0/4FFFF88", 0, "0/0", false)]
    [InlineData(2, "0/5000000", 0, "0/0", true)]
    [InlineData(3, "0/4000000", 0, "0/0", true)]
    [InlineData(5, "0/6000000", 0, "0/0", true)]
    public void A_standby_has_diverged_only_with_WAL_outside_the_history_of_the_primary(
        int timeline, string checkpoint, int replayedTimeline, string replayed, bool expected)
    {
        var primary = TimelinePath.Parse("1\t0/3000000\tno recovery target specified\n2\t0/5000000\tbefore\n", 4)!;
        var standby = new ControlFile(
            "shut down", timeline, PgLsn.Parse(checkpoint), replayedTimeline, PgLsn.Parse(replayed), 16 << 20);

        Assert.Equal(expected, StandbyDivergence.Between(standby, primary) is not null);
    }

    [Fact]
    public void A_standby_that_missed_a_failover_has_diverged_from_a_recovery_to_before_it()
    {
        var primary = TimelinePath.Parse("4\t0/16000000\tno recovery target specified\n5\t0/1304C1B8\tbefore\n", 6)!;
        var standby = new ControlFile(
            "shut down", 4, PgLsn.Parse("0/12000028"), 4, PgLsn.Parse("0/1501E390"), 16 << 20);

        Assert.EndsWith("which the primary left at 0/1304C1B8", StandbyDivergence.Between(standby, primary));
    }
}
