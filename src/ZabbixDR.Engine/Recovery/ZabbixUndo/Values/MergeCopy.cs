using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Adds the values of one copy to production, if the missing ones fit on its disks.</summary>
/// <param name="source">The backups and production.</param>
/// <param name="primary">The primary's node, for changes.</param>
/// <param name="operation">Receives the progress and warnings.</param>
internal sealed class MergeCopy(UndoSource source, IChangingNode primary, RecoveredCopy copy, Operation operation)
{
    private readonly ValuePass _pass = new(source, primary, copy, operation);

    /// <summary>Whether to warn of restored values that the housekeeper will delete again.</summary>
    public bool ChecksPeriods { get; init; }

    private ZabbixWriter Writer => source.Writer;

    /// <exception cref="DrException">Those of <see cref="DiskGuard"/> and <see cref="CopyTransaction"/>.</exception>
    public async Task RunAsync(IReadOnlyList<CopyOutput> outputs, CancellationToken cancellation)
    {
        foreach (var output in outputs)
        {
            output.Part.Source ??= copy.Plan;
        }

        // The first line of an output is no value.
        var sizes = await copy.MeasureAsync(outputs.Select(one => (one.Stop, one.Script)), cancellation)
            .ConfigureAwait(false);
        var tables = outputs.Where((_, index) => sizes[index].Rows > 1).GroupBy(one => one.Table).ToList();
        if (tables.Count == 0)
        {
            return;
        }

        var names = tables.Select(table => $"{Writer.Schema.Quoted}.{table.Key.Name}");
        var guard = DiskGuard.For(Writer.Deployment, Writer.Primary, names, [], operation.Messages);
        var all = DiskNeed.OfValues(sizes.Sum(size => ((size.Rows - 1) * DiskNeed.RowOverhead) + size.Bytes));
        await new ValueSpace(_pass, guard).RequireAsync(all, tables, cancellation).ConfigureAwait(false);
        var compression = new ChunkCompression(primary, Writer.Server, Writer.Schema, guard, operation.Messages);
        foreach (var table in tables)
        {
            await AddAsync(table, guard, compression, cancellation).ConfigureAwait(false);
        }
    }

    private async Task AddAsync(
        IGrouping<ValueTable, CopyOutput> table, DiskGuard guard, ChunkCompression compression,
        CancellationToken cancellation)
    {
        var expired = new ExpiredValues(table.Key);
        var readings = await _pass.RunAsync(table, guard, CommittedAsync, cancellation).ConfigureAwait(false);

        // If the last rows of an output were left out, no slice has ended it.
        foreach (var reading in readings)
        {
            reading.CountFound();
            await CompressAsync(reading, null, cancellation).ConfigureAwait(false);
        }

        operation.Warn(await expired.WarnAsync(Writer.SelectAsync, Writer.Schema, cancellation).ConfigureAwait(false));
        operation.Warn(readings.Select(one => one.Reader.Warning).OfType<string>().Distinct());
        if (readings.SelectMany(one => one.Reader.MissingItems).Distinct().Select(id => $"{id}").ToList()
            is [_, ..] items)
        {
            operation.Warn($"Values of {table.Key.Name} were left out, because Zabbix has no items with these ids: "
                + $"{HostMistake.List(items)}. Undo their deletion first.");
        }

        Task CommittedAsync(OutputReading reading, ValueSlice slice, long added, CancellationToken stop)
        {
            reading.CountFound();
            reading.Output.Part.ValuesAdded += added;
            guard.Count(slice.BytesOf(added));
            expired.Add(ChecksPeriods && added > 0 ? slice.Items : []);
            var (first, last) = reading.Times ?? (slice.Earliest, slice.Latest);
            reading.Times = (Math.Min(first, slice.Earliest), Math.Max(last, slice.Latest));
            var next = slice.NextDay > slice.Last.Day ? (long)slice.NextDay * CompressionPolicy.Day : (long?)null;
            return slice.NextDay == slice.Last.Day ? Task.CompletedTask : CompressAsync(reading, next, stop);
        }

        async Task CompressAsync(OutputReading reading, long? next, CancellationToken stop)
        {
            if (reading.Times is { } times)
            {
                var known = table.Key with { Compression = reading.WithRatio(table.Key.Compression) };
                await compression.RunAsync(known, times, next, stop).ConfigureAwait(false);
                reading.Times = next is null ? null : times;
            }
        }
    }
}
