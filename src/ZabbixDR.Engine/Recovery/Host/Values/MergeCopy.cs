using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Values;

/// <summary>Adds the values of one copy to production, if the missing ones fit on its disks.</summary>
/// <param name="source">The backups and production.</param>
/// <param name="primary">The primary's node, for changes.</param>
/// <param name="copy">The copy.</param>
/// <param name="operation">Receives the progress and warnings.</param>
internal sealed class MergeCopy(UndoSource source, IChangingNode primary, RecoveredCopy copy, Operation operation)
{
    private const long SmallestText = 64 << 10;

    private readonly ExistingItems _items = new(source.Writer.SelectAsync, source.Writer.Schema);
    private long _sliceText = ValueMerge.LargestText;

    /// <summary>Whether to warn of restored values that the housekeeper will delete again.</summary>
    public bool ChecksPeriods { get; init; }

    private ZabbixWriter Writer => source.Writer;

    /// <exception cref="DrException">Those of <see cref="DiskGuard"/> and <see cref="CopyTransaction"/>.</exception>
    public async Task RunAsync(IReadOnlyList<Output> outputs, CancellationToken cancellation)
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
        await FitAsync(all, tables, guard, cancellation).ConfigureAwait(false);
        var compression = new ChunkCompression(primary, Writer.Server, Writer.Schema, guard, operation.Messages);
        foreach (var table in tables)
        {
            await AddAsync(table, guard, compression, cancellation).ConfigureAwait(false);
        }
    }

    // Usually all rows fit. Otherwise only the missing ones may decide, and counting them takes a pass of its own.
    private async Task FitAsync(
        DiskNeed all, List<IGrouping<ValueTable, Output>> tables, DiskGuard guard, CancellationToken cancellation)
    {
        var demands = await guard.MeasureAsync(WithSlice(all), cancellation).ConfigureAwait(false);
        if (DiskGuard.Lacking(demands) is [])
        {
            guard.Expect(all);
            return;
        }

        _sliceText = Math.Clamp(demands.Min(one => one.Free) / 64, SmallestText, ValueMerge.LargestText);
        var (bytes, kept, waiting) = (0L, 0L, 0L);
        foreach (var table in tables)
        {
            var (days, policy) = await CountAsync(table, cancellation).ConfigureAwait(false);
            var missing = days.Sum(day => day.Bytes);
            var estimate = policy?.Estimate(days) ?? (missing, 0);
            (bytes, kept, waiting) = (bytes + missing, kept + estimate.Kept, Math.Max(waiting, estimate.Waiting));
        }

        await guard.RequireAsync(WithSlice(DiskNeed.OfValues(bytes, kept, waiting)), cancellation)
            .ConfigureAwait(false);
    }

    // A slice that must be compared goes through a temporary table.
    private DiskNeed WithSlice(DiskNeed need) =>
        need with { Temporary = Math.Max(need.Temporary, Math.Min(need.Data, 3 * _sliceText)) };

    // Returns the missing bytes of each day.
    private async Task<(List<(int Day, long Bytes)> Days, CompressionPolicy? Policy)> CountAsync(
        IGrouping<ValueTable, Output> table, CancellationToken cancellation)
    {
        var missing = new Dictionary<(UndoPart Part, int Day), long>();
        var areChunksNew = table.All(one => one.Part.Values?.IsOfDrop is true);
        var policy = areChunksNew || table.Key.Compression?.Recompresses is true ? table.Key.Compression : null;
        await MergeAsync(table, guard: null, Count, cancellation).ConfigureAwait(false);

        // Transactions that read the same items find the same values missing, so only the largest share counts.
        var days = missing.GroupBy(one => one.Key.Part).GroupBy(part => part.Key.Values?.Items ?? (object)part.Key)
            .SelectMany(same => same.MaxBy(part => part.Sum(one => one.Value))!)
            .Select(one => (one.Key.Day, one.Value));
        return ([.. days], policy);

        Task Count(Reading reading, ValueSlice slice, long added, CancellationToken stop)
        {
            var key = (reading.Output.Part, slice.Last.Day);
            missing[key] = missing.GetValueOrDefault(key) + slice.BytesOf(added);
            policy = reading.WithRatio(policy);
            return Task.CompletedTask;
        }
    }

    private async Task AddAsync(
        IGrouping<ValueTable, Output> table, DiskGuard guard, ChunkCompression compression,
        CancellationToken cancellation)
    {
        var expired = new ExpiredValues(table.Key);
        var readings = await MergeAsync(table, guard, CommittedAsync, cancellation).ConfigureAwait(false);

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

        Task CommittedAsync(Reading reading, ValueSlice slice, long added, CancellationToken stop)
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

        async Task CompressAsync(Reading reading, long? next, CancellationToken stop)
        {
            if (reading.Times is { } times)
            {
                var known = table.Key with { Compression = reading.WithRatio(table.Key.Compression) };
                await compression.RunAsync(known, times, next, stop).ConfigureAwait(false);
                reading.Times = next is null ? null : times;
            }
        }
    }

    // Without a guard, the missing values are only counted.
    private async Task<List<Reading>> MergeAsync(
        IGrouping<ValueTable, Output> table, DiskGuard? guard,
        Func<Reading, ValueSlice, long, CancellationToken, Task> afterSlice, CancellationToken cancellation)
    {
        var readings = table.Select(one => new Reading(one, new ValueReader(
            (offset, count, stop) => copy.ReadAsync(one.Stop, one.Script, offset, count, stop),
            one.Table,
            _items.ContainsAsync))).ToDictionary(one => one.Reader);
        using var transaction = new CopyTransaction(primary, Writer.Server, source.Options.Copy.TimeLimit, null);
        var merge = new ValueMerge(transaction, Writer.Schema, table.Key)
        {
            Operation = operation,
            OnlyCounts = guard is null,
            SliceText = _sliceText,
            BeforeSlice = guard is null ? null : (one, stop) => guard.BeforeSliceAsync(one.BytesOf(one.Rows), stop),
            AfterSlice = (reader, slice, added, stop) => afterSlice(readings[reader], slice, added, stop),
        };
        await merge.RunAsync(readings.Keys, cancellation).ConfigureAwait(false);
        return [.. readings.Values];
    }

    /// <summary>The rows of one table that a script of the copy has printed for one transaction.</summary>
    internal sealed record Output(UndoPart Part, CopyStop Stop, int Script, ValueTable Table);

    private sealed class Reading(Output output, ValueReader reader)
    {
        private long _counted;

        public Output Output => output;

        public ValueReader Reader => reader;

        /// <summary>The times of the values whose chunks may still have to be compressed.</summary>
        public (long First, long Last)? Times { get; set; }

        // Production knows no ratio if it has lost all compressed chunks.
        public CompressionPolicy? WithRatio(CompressionPolicy? policy) =>
            policy is null ? null : policy with { Ratio = Math.Min(policy.Ratio, reader.Ratio ?? 1) };

        public void CountFound()
        {
            output.Part.ValuesFound += reader.Rows - _counted;
            _counted = reader.Rows;
        }
    }
}
