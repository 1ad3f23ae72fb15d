using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Estimates the disk space for a copy's missing values, and refuses them if they do not fit.</summary>
/// <param name="pass">Counts the missing values. Its slices are made smaller if space is short.</param>
/// <param name="guard">Knows the free space.</param>
internal sealed class ValueSpace(ValuePass pass, DiskGuard guard)
{
    private const long SmallestText = 64 << 10;

    // Usually all rows fit. Otherwise only the missing ones may decide, and counting them takes a pass of its own.
    public async Task RequireAsync(
        DiskNeed all, List<IGrouping<ValueTable, CopyOutput>> tables, CancellationToken cancellation)
    {
        var demands = await guard.MeasureAsync(WithSlice(all), cancellation).ConfigureAwait(false);
        if (DiskGuard.Lacking(demands) is [])
        {
            guard.Expect(all);
            return;
        }

        pass.SliceText = Math.Clamp(demands.Min(one => one.Free) / 64, SmallestText, ValueMerge.LargestText);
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
        need with { Temporary = Math.Max(need.Temporary, Math.Min(need.Data, 3 * pass.SliceText)) };

    // Returns the missing bytes of each day.
    private async Task<(List<(int Day, long Bytes)> Days, CompressionPolicy? Policy)> CountAsync(
        IGrouping<ValueTable, CopyOutput> table, CancellationToken cancellation)
    {
        var missing = new Dictionary<(UndoPart Part, int Day), long>();
        var areChunksNew = table.All(one => one.Part.Values?.IsOfDrop is true);
        var policy = areChunksNew || table.Key.Compression?.Recompresses is true ? table.Key.Compression : null;
        await pass.RunAsync(table, guard: null, Count, cancellation).ConfigureAwait(false);

        // Transactions that read the same items find the same values missing, so only the largest share counts.
        var days = missing.GroupBy(one => one.Key.Part).GroupBy(part => part.Key.Values?.Items ?? (object)part.Key)
            .SelectMany(same => same.MaxBy(part => part.Sum(one => one.Value))!)
            .Select(one => (one.Key.Day, one.Value));
        return ([.. days], policy);

        Task Count(OutputReading reading, ValueSlice slice, long added, CancellationToken stop)
        {
            var key = (reading.Output.Part, slice.Last.Day);
            missing[key] = missing.GetValueOrDefault(key) + slice.BytesOf(added);
            policy = reading.WithRatio(policy);
            return Task.CompletedTask;
        }
    }
}
