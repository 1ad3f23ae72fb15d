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
}
