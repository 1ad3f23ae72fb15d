using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Tests.PgBackRest;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

public sealed class SpanGapsTests
{
    private const long Size = WalSegment.DefaultSize;

    // The period begins at 12:00. The last field says that one of its transactions may have begun before the stretch.
    [Theory]
    [InlineData("2026-03-14 11:49:00.000000", "", null)]
    [InlineData("2026-03-14 11:49:00.000000", "\t1", "a transaction of the period may have begun there")]
    [InlineData("2026-03-14 11:59:58.000000", "", "commits between")]
    [InlineData("2026-03-14 12:01:00.000000", "", "commits between")]
    [InlineData("", "", "and the next commit are unknown")]
    public void A_gap_is_reported_unless_it_cannot_hide_a_transaction_of_the_period(
        string firstAfterGap, string begunEarlier, string? said)
    {
        var noon = new DateTimeOffset(2026, 3, 14, 12, 0, 0, TimeSpan.Zero);
        WalStretch[] stretches = [new(1, Size, [new(1, 2, 2)]), new(1, Size, [new(1, 5, 6)])];
        var wal = new WalToRead(1, TimelinePath.Alone(1), Size, stretches, BeginsThere: false);
        Collected<OperationMessage> messages = [];
        var gaps = new SpanGaps(new TransactionSearch(noon, noon.AddMinutes(5)), wal, messages);

        gaps.Seen(0, new(IsBehind: false, noon.AddHours(-1), noon.AddHours(-1)));
        gaps.Seen(1, (WalDumpLine.Ended)WalDumpLine.Read($"E\t0\t{firstAfterGap}\t{firstAfterGap}{begunEarlier}"));

        Assert.Equal(said is null ? 0 : 1, messages.Count);
        Assert.All(messages, message => Assert.Contains(said!, message.Text, StringComparison.Ordinal));
    }
}
