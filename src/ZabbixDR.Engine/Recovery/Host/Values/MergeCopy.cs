using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Values;

/// <summary>Adds the values of one copy to production, if the missing ones fit on its disks.</summary>
internal sealed class MergeCopy(UndoSource source, RecoveredCopy copy, Operation operation)
{
    private const long SmallestBatch = 256 << 10, LargestBatch = 256 << 20;

    private ZabbixWriter Writer => source.Writer;

    /// <exception cref="DrException">Those of <see cref="DiskGuard"/> and <see cref="CopyTransaction"/>.</exception>
    public async Task RunAsync(IReadOnlyList<Output> outputs, CancellationToken cancellation)
    {
        var sizes = await copy.MeasureAsync(outputs.Select(one => (one.Stop, one.Script)), cancellation)
            .ConfigureAwait(false);
        var batches = outputs
            .Zip(sizes, (one, size) => new Batch(one, size.Rows, (size.Rows * DiskNeed.RowOverhead) + size.Bytes))
            .ToList();
        foreach (var output in outputs)
        {
            output.Part.Source ??= copy.Plan;
        }

        if (batches.RemoveAll(one => one.Rows == 0) == outputs.Count)
        {
            return;
        }

        var tables = batches.Select(one => $"{Writer.Schema.Quoted}.{one.Output.Table.Name}").Distinct().ToList();
        var guard = DiskGuard.For(Writer.Deployment, Writer.Primary, tables, [], operation.Messages);
        batches = await FitAsync(batches, guard, cancellation).ConfigureAwait(false);
        foreach (var table in batches.GroupBy(one => one.Output.Table.Name))
        {
            var results = await MergeAsync([.. table], guard, cancellation).ConfigureAwait(false);
            operation.Warn(results.Select(result => result.Warning).OfType<string>().Distinct());
            if (results.SelectMany(one => one.MissingItems).Distinct().Select(id => $"{id}").ToList() is [_, ..] items)
            {
                operation.Warn($"Values of {table.Key} were left out, because Zabbix has no items with these ids: "
                    + $"{HostMistake.List(items)}. Undo their deletion first.");
            }
        }
    }

    // Usually all rows fit, even beside their temporary table. Otherwise only the missing ones may decide, and counting
    // them takes a pass of its own. The rows then arrive in batches, which keep the temporary table small.
    private async Task<List<Batch>> FitAsync(List<Batch> whole, DiskGuard guard, CancellationToken cancellation)
    {
        var demands = await guard.MeasureAsync(NeedOf(whole.Sum(one => one.Bytes), whole), cancellation)
            .ConfigureAwait(false);
        if (DiskGuard.Lacking(demands) is [])
        {
            return whole;
        }

        var size = Math.Clamp(demands.Min(one => one.Free) / 16, SmallestBatch, LargestBatch);
        var batches = whole.SelectMany(one => one.Split((int)((one.Bytes / size) + 1))).ToList();
        var missing = 0L;
        foreach (var table in batches.GroupBy(one => one.Output.Table.Name))
        {
            var results = await MergeAsync([.. table], guard: null, cancellation).ConfigureAwait(false);

            // Transactions that read the same items find the same values missing, so only the largest share counts.
            missing += table.Zip(results, (batch, result) => (batch.Output.Part, Bytes: batch.BytesOf(result.Added)))
                .GroupBy(one => one.Part.Values?.Items ?? (object)one.Part)
                .Sum(same => same.GroupBy(one => one.Part).Max(part => part.Sum(one => one.Bytes)));
        }

        await guard.RequireAsync(NeedOf(missing, batches), cancellation).ConfigureAwait(false);
        return batches;
    }

    // The temporary table has an index too, whose sort may use files.
    private static DiskNeed NeedOf(long bytes, List<Batch> batches) =>
        DiskNeed.OfValues(bytes) with { Temporary = batches.Max(one => one.Bytes) * 3 / 2 };

    // Without a guard, the missing values are only counted.
    private async Task<IReadOnlyList<ValueMerge.Result>> MergeAsync(
        List<Batch> batches, DiskGuard? guard, CancellationToken cancellation)
    {
        using var transaction = await Writer.OpenAsync(source.Options.Copy.TimeLimit, operation, cancellation)
            .ConfigureAwait(false);
        var owner = new OwnerQuery(Writer.Primary, Writer.Server, Writer.Schema);
        var merge = new ValueMerge(transaction, Writer.Schema, batches[0].Output.Table, owner)
        {
            Operation = operation,
            OnlyCounts = guard is null,
            BeforeSlice = guard is null
                ? null
                : (index, rows, stop) => guard.BeforeSliceAsync(batches[index].BytesOf(rows), stop),
            OnCommitted = guard is null ? null : Count,
        };
        var sources = batches.Select(Func<Stream, CancellationToken, Task> (one) =>
            (rows, stop) => copy.ReadAsync(one.Output.Stop, one.Output.Script, one.Share, rows, stop));
        return await merge.RunAsync(sources, cancellation).ConfigureAwait(false);

        void Count(int index, long found, long added)
        {
            batches[index].Output.Part.ValuesFound += found;
            batches[index].Output.Part.ValuesAdded += added;
            guard!.Count(batches[index].BytesOf(added));
        }
    }

    /// <summary>The rows of one table that a script of the copy has printed for one transaction.</summary>
    internal sealed record Output(UndoPart Part, CopyStop Stop, int Script, ValueTable Table);

    // The rows that are in the temporary table together, with their estimated size in production.
    private sealed record Batch(Output Output, long Rows, long Bytes)
    {
        public (int Number, int Of) Share { get; private init; } = (1, 1);

        public long BytesOf(long rows) => (long)((double)Bytes / Rows * rows);

        public IEnumerable<Batch> Split(int count) => Enumerable.Range(1, count).Select(
            number => new Batch(Output, Math.Max(Rows / count, 1), Bytes / count) { Share = (number, count) });
    }
}
