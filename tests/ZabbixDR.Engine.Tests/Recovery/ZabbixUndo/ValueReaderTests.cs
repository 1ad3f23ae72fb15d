using System.Text;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.ZabbixUndo;

public sealed class ValueReaderTests
{
    private const int Day = 86400;

    private static readonly ValueTable s_table = new("history_text", ["itemid", "clock", "value", "ns"], true, null);

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(42)]
    [InlineData(1000)]
    public async Task Each_row_arrives_once_however_the_output_is_cut_into_parts(int partSize)
    {
        const string Rows = "1\t10\ta\\tb\\\\.\t0\n1\t11\tü\t0\n2\t10\t\t0\n3\t5\tc\t1\n";
        var reader = Reader($"0.125\n{Rows}", s_table, partSize);

        var slices = await ReadAsync(reader, size: 2);

        Assert.Equal(Rows, string.Concat(slices.Select(slice => Encoding.UTF8.GetString(slice.Text.Span))));
        Assert.Equal((4, 0.125), (reader.Rows, reader.Ratio));
    }

    // Otherwise the rows of an earlier slice would make a later one compare each of its rows.
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(20)]
    [InlineData(500)]
    public async Task The_items_and_the_time_of_a_slice_include_no_row_of_an_earlier_slice(int size)
    {
        var rows = (
            from day in Enumerable.Range(0, 25)
            from item in Enumerable.Range(1, 4)
            from second in Enumerable.Range(0, 1 + ((day + item) % 9))
            select (Item: (long)item, Clock: (day * Day) + second)).ToList();
        var text = string.Concat(rows.Select(row => $"{row.Item}\t{row.Clock}\tx\t0\n"));
        var done = 0;

        foreach (var slice in await ReadAsync(Reader($"1\n{text}", s_table), size))
        {
            Assert.DoesNotContain(
                rows[..done],
                row => slice.Items.ContainsKey(row.Item) && row.Clock >= slice.Earliest && row.Clock <= slice.Latest);
            Assert.InRange(slice.Rows, 1, 2 * size);
            done += slice.Rows;
            Assert.Equal(done < rows.Count ? rows[done].Clock / Day : null, slice.NextDay);
        }

        Assert.Equal(rows.Count, done);
    }

    [Fact]
    public async Task A_value_each_day_for_years_takes_few_transactions_with_a_limited_number_of_chunks()
    {
        var text = string.Concat(Enumerable.Range(0, 1000).Select(day => $"1\t{day * Day}\tx\t0\n"));

        var slices = await ReadAsync(Reader($"1\n{text}", s_table), size: 2000);

        Assert.Equal(Enumerable.Repeat(100, 10), slices.Select(slice => slice.Rows));
    }

    [Fact]
    public async Task Long_values_make_short_slices()
    {
        var text = string.Concat(Enumerable.Range(0, 6).Select(clock => $"1\t{clock}\t{new string('x', 600)}\t0\n"));

        var slices = await ReadAsync(Reader($"1\n{text}", s_table), size: 100, bytes: 1000);

        Assert.Equal([2, 2, 2], slices.Select(slice => slice.Rows));
    }

    [Fact]
    public async Task Values_without_an_item_or_a_chunk_are_left_out_and_named()
    {
        var table = s_table with { Columns = ["id", "itemid", "clock"], Periods = [new(Day, 2 * Day)] };
        var reader = Reader($"1\n5\t1\t60\n6\t1\t120\n7\t1\t{Day}\n8\t404\t{Day}\n", table);

        var slice = Assert.Single(await ReadAsync(reader, size: 100));

        Assert.Equal($"7\t1\t{Day}\n", Encoding.UTF8.GetString(slice.Text.Span));
        Assert.Equal([404], reader.MissingItems);
        Assert.Equal(
            "Values of history_text that were left out: 2, from 1970-01-01 00:01:00Z to 1970-01-01 00:02:00Z. "
                + "Their partition or chunk was dropped since.",
            reader.Warning);
    }

    [Theory]
    [InlineData("1\n\\.\t1\t2\n")]
    [InlineData("1\nDROP TABLE hosts;\n")]
    [InlineData("no ratio\n")]
    public async Task A_line_that_is_no_row_is_refused(string text)
    {
        var table = s_table with { Columns = ["id", "itemid", "clock"] };

        var refusal = await Assert.ThrowsAsync<DrException>(() => ReadAsync(Reader(text, table), size: 100));

        Assert.Equal("RowsForged", refusal.Id);
    }

    private static ValueReader Reader(string text, ValueTable table, int partSize = 1 << 20)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return new ValueReader(ReadPartAsync, table, (item, _) => Task.FromResult(item != 404)) { PartSize = partSize };

        Task<ReadOnlyMemory<byte>> ReadPartAsync(long offset, int count, CancellationToken stop) =>
            Task.FromResult<ReadOnlyMemory<byte>>(bytes.Skip((int)offset).Take(count).ToArray());
    }

    private static async Task<List<ValueSlice>> ReadAsync(ValueReader reader, int size, long bytes = 1 << 20)
    {
        var slices = new List<ValueSlice>();
        while (await reader.ReadAsync(size, bytes, default) is { } slice)
        {
            slices.Add(slice);
        }

        return slices;
    }
}
