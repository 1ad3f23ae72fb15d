using System.Buffers;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>The values that one transaction adds to production, in the text format of COPY.</summary>
/// <param name="previous">The day and the item with which the slice before it has ended.</param>
internal sealed class ValueSlice((int Day, long Item)? previous)
{
    // A transaction takes several locks for each chunk that it writes to, and the table of locks is small. But each
    // transaction also examines all chunks of the table, so they must not be many.
    private const int MostDays = 100;

    private readonly ArrayBufferWriter<byte> _text = new();
    private (int Day, long Item) _first;

    public ReadOnlyMemory<byte> Text => _text.WrittenMemory;

    public int Rows { get; private set; }

    /// <summary>Its items, each with the time of its last row.</summary>
    public Dictionary<long, int> Items { get; } = [];

    public int Earliest { get; private set; } = int.MaxValue;

    public int Latest { get; private set; } = int.MinValue;

    /// <summary>The day and the item of its last row.</summary>
    public (int Day, long Item) Last { get; private set; }

    /// <summary>The day of the row after it; null at the end of the rows.</summary>
    public int? NextDay { get; set; }

    public static int DayOf(int clock) => clock / CompressionPolicy.Day;

    /// <summary>The estimated size of some of its rows in production.</summary>
    public long BytesOf(long rows) => (rows * DiskNeed.RowOverhead) + (rows * _text.WrittenCount / Rows);

    /// <summary>
    /// Whether a row belongs to the next slice. Rows need no comparison if production has no value of their items in
    /// their time. So a slice ends where its items and time would begin to include rows of the slice before.
    /// </summary>
    /// <param name="item">The row's item.</param>
    /// <param name="clock">Its time.</param>
    /// <param name="size">The number of rows that a slice should have.</param>
    public bool EndsBefore(long item, int clock, int size)
    {
        var day = DayOf(clock);
        if (Rows == 0 || (day, item) == Last)
        {
            return Rows >= 2 * size;
        }

        return Rows >= size || _first == previous
            || (day != Last.Day && (_first.Day == previous?.Day || day < Last.Day || day >= _first.Day + MostDays));
    }

    public void Add(ReadOnlySpan<byte> row, long item, int clock)
    {
        _text.Write(row);
        Items[item] = clock;
        Last = (DayOf(clock), item);
        _first = Rows++ == 0 ? Last : _first;
        (Earliest, Latest) = (Math.Min(Earliest, clock), Math.Max(Latest, clock));
    }
}
