using System.Buffers.Text;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Cuts the output of read-values.sql into slices, without values that have no place in production.</summary>
/// <param name="read">
/// Reads a number of bytes from an offset. A slice may wait long for a lock, and an SSH server ends a connection that
/// nobody reads. So the output is not read as one stream.
/// </param>
/// <param name="table">The table in production.</param>
/// <param name="exists">Tells whether an item exists. Nobody would ever delete the values of another.</param>
internal sealed class ValueReader(
    Func<long, int, CancellationToken, Task<ReadOnlyMemory<byte>>> read,
    ValueTable table,
    Func<long, CancellationToken, Task<bool>> exists)
{
    private readonly int _itemColumn = table.Columns.ToList().IndexOf("itemid");
    private readonly int _clockColumn = table.Columns.ToList().IndexOf("clock");
    private readonly (long From, long To)[] _places = [.. table.FindPlaces()];
    private ReadOnlyMemory<byte> _rest;
    private Task<ReadOnlyMemory<byte>>? _nextPart;
    private long _offset;
    private bool _hasEnded;
    private (long Item, bool Exists)? _item;
    private (int Day, long Item)? _last;
    private (long Rows, int Earliest, int Latest) _expired = (0, int.MaxValue, int.MinValue);

    /// <summary>The number of bytes that one command reads.</summary>
    public int PartSize { get; init; } = 16 << 20;

    /// <summary>The share of their size that the table's compressed chunks had in the copy.</summary>
    public double? Ratio { get; private set; }

    /// <summary>The number of rows so far, with those that were left out.</summary>
    public long Rows { get; private set; }

    public SortedSet<long> MissingItems { get; } = [];

    /// <summary>The warning for values whose partition or chunk is gone; null if there are none.</summary>
    public string? Warning => _expired.Rows == 0
        ? null
        : $"Values of {table.Name} that were left out: {_expired.Rows}, from {TimeOf(_expired.Earliest):u} to "
            + $"{TimeOf(_expired.Latest):u}. Their partition or chunk was dropped since.";

    /// <returns>The next slice; null at the end.</returns>
    /// <exception cref="DrException"><c>RowsForged</c>.</exception>
    public async Task<ValueSlice?> ReadAsync(int size, long bytes, CancellationToken cancellation)
    {
        var slice = new ValueSlice(_last);
        while (true)
        {
            var row = _rest[..(_rest.Span.IndexOf((byte)'\n') + 1)];
            if (row.IsEmpty)
            {
                if (_hasEnded)
                {
                    _rest = default;
                    break;
                }

                await FillAsync(cancellation).ConfigureAwait(false);
                continue;
            }

            if (Ratio is null)
            {
                Ratio = Utf8Parser.TryParse(row.Span, out double ratio, out _) ? ratio : throw RowCounter.RowsForged();
                _rest = _rest[row.Length..];
                continue;
            }

            var (item, clock) = (NumberIn(row.Span, _itemColumn), (int)NumberIn(row.Span, _clockColumn));
            if (slice.EndsBefore(item, clock, size) || slice.Text.Length >= bytes)
            {
                slice.NextDay = ValueSlice.DayOf(clock);
                break;
            }

            if (_item?.Item != item)
            {
                _item = (item, await exists(item, cancellation).ConfigureAwait(false));
            }

            Take(slice, row.Span, item, clock);
        }

        _last = slice.Last;
        return slice.Rows > 0 ? slice : null;
    }

    private static DateTimeOffset TimeOf(int clock) => DateTimeOffset.FromUnixTimeSeconds(clock);

    // A line that begins with a backslash and a dot would end the rows, and psql would run what follows.
    private static long NumberIn(ReadOnlySpan<byte> row, int column)
    {
        var field = row.StartsWith("\\."u8) ? [] : row;
        for (var skipped = 0; skipped < column; skipped++)
        {
            field = field[(field.IndexOf((byte)'\t') + 1)..];
        }

        return Utf8Parser.TryParse(field, out long number, out _) ? number : throw RowCounter.RowsForged();
    }

    private void Take(ValueSlice slice, ReadOnlySpan<byte> row, long item, int clock)
    {
        if (_item is not { Exists: true })
        {
            MissingItems.Add(item);
        }
        else if (HasPlace(clock))
        {
            slice.Add(row, item, clock);
        }
        else
        {
            _expired = (_expired.Rows + 1, Math.Min(_expired.Earliest, clock), Math.Max(_expired.Latest, clock));
        }

        _rest = _rest[row.Length..];
        Rows++;
    }

    private bool HasPlace(int clock)
    {
        foreach (var (from, to) in _places)
        {
            if (clock >= from && clock < to)
            {
                return true;
            }
        }

        return false;
    }

    private async Task FillAsync(CancellationToken cancellation)
    {
        var part = await (_nextPart ?? read(0, PartSize, cancellation)).ConfigureAwait(false);
        _offset += part.Length;
        _hasEnded = part.Length < PartSize;

        // The next part arrives while the primary works on this one.
        _nextPart = _hasEnded ? null : read(_offset, PartSize, cancellation);
        _rest = _rest.IsEmpty ? part : (byte[])[.. _rest.Span, .. part.Span];
    }
}
