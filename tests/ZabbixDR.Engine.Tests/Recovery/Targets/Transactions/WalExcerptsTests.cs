using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Targets.Transactions;

namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

/// <summary>
/// Segment n has minute n, and is archived at its end. Transaction 1000 + n commits in its middle. The period is that
/// of the segments 2 to 99.
/// </summary>
public sealed class WalExcerptsTests
{
    private static readonly DateTimeOffset s_start = new(2026, 3, 14, 12, 0, 0, TimeSpan.Zero);
    private readonly List<long> _read = [];

    [Theory]
    [InlineData(1050, 50, true, 3)]
    [InlineData(1050, 53, true, 16)]
    [InlineData(1050, 47, true, 16)]
    [InlineData(1003, -1, true, 9)]
    [InlineData(970, -30, false, 3)]
    [InlineData(1130, 130, false, 2)]
    public async Task Only_the_segments_around_an_entry_are_read_also_if_its_clock_is_wrong(
        int xid, int minute, bool isFound, int segments)
    {
        var lines = await ReadAsync((uint)xid, minute);

        Assert.Equal(isFound ? 1 : 0, lines!.OfType<WalDumpLine.Found>().Count(one => one.Transaction.Xid == xid));
        Assert.Equal(segments, _read.Count);
    }

    [Theory]
    [InlineData(1050u, 20)]
    [InlineData(1050u, -9)]
    [InlineData(1050u, 109)]
    [InlineData(null, 50)]
    public async Task An_entry_whose_transaction_is_not_accounted_for_needs_all_WAL(uint? xid, int minute) =>
        Assert.Null(await ReadAsync(xid, minute));

    [Fact]
    public async Task A_long_transaction_is_read_from_its_start()
    {
        var lines = await ReadAsync(1050, 50, duration: 3);

        var found = Assert.Single(lines!.OfType<WalDumpLine.Found>(), one => one.Transaction.Xid == 1050);
        Assert.False(found.Transaction.IsPartial);
    }

    private Task<List<WalDumpLine>?> ReadAsync(uint? xid, int minute, int duration = 0)
    {
        const long Size = WalSegment.DefaultSize;
        var wal = new WalToRead(1, TimelinePath.Alone(1), Size, [new(1, Size, [new(1, 0, 99)])], BeginsThere: false)
        {
            Archived = [.. Enumerable.Range(1, 100).Select(end => s_start.AddMinutes(end))],
        };
        var entry = new ZabbixAuditEntry
        {
            Time = s_start.AddMinutes(minute + 0.5),
            User = "Admin",
            Address = "10.1.0.5",
            Action = ZabbixAuditAction.Delete,
            Resource = ZabbixAuditResource.Host,
            Name = "web01",
            RecordSet = "set",
            Xid = xid,
        };
        var search = new TransactionSearch(s_start.AddMinutes(2), s_start.AddMinutes(100));
        return new WalExcerpts(search, wal, (stretch, part) => Task.FromResult(Dump(stretch, part, duration)))
            .ReadAsync([entry], needsEnd: false);
    }

    private List<WalDumpLine> Dump(WalStretch stretch, TransactionSearch part, int duration)
    {
        var lines = new List<WalDumpLine>();
        var segment = stretch.First;
        for (; segment <= stretch.Last; segment++)
        {
            _read.Add(segment);
            var time = s_start.AddMinutes(segment + 0.5);
            if (time > part.Before)
            {
                break;
            }

            lines.Add(new WalDumpLine.Found(new DumpedTransaction
            {
                Xid = (uint)(1000 + segment),
                Lsn = new PgLsn(segment),
                Time = time,
                IsPartial = segment - duration < stretch.First,
                Lost = [],
                Made = [],
                Databases = [],
                Changed = [],
            }));
        }

        lines.Add(new WalDumpLine.Running((uint)(1000 + stretch.First), (uint)(1000 + segment)));
        lines.Add(new WalDumpLine.Ended(segment <= stretch.Last, null, null));
        return lines;
    }
}
