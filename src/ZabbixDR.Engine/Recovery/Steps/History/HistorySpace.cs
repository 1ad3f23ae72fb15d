using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>Checks the disk space for the script, and compresses the chunks that it has completed.</summary>
/// <param name="tables">The tables of values.</param>
/// <param name="after">The Unix time from which values are carried, unless earlier ones are missing too.</param>
/// <param name="guard">The guard of these tables.</param>
/// <param name="compression">Compresses their chunks.</param>
internal sealed class HistorySpace(
    IReadOnlyList<ValueTable> tables, long after, DiskGuard guard, ChunkCompression compression)
{
    private long _after = after;
    private long _day;

    /// <summary>The space for the missing history. It goes hour by hour, so each table has a chunk open.</summary>
    public static DiskNeed NeedOf(IEnumerable<ValueTable> tables, IReadOnlyList<HistoryOutput.MissingDay> missing)
    {
        var estimates = tables.Select(table =>
        {
            var days = missing.Where(one => one.Table == table.Name).Select(one => (one.Day, one.Bytes)).ToList();
            return table.Compression is { Recompresses: true } policy
                ? policy.Estimate(days)
                : (Kept: days.Sum(day => day.Bytes), Waiting: 0);
        }).ToList();
        return DiskNeed.OfValues(
            missing.Sum(day => day.Bytes), estimates.Sum(one => one.Kept), estimates.Sum(one => one.Waiting));
    }

    /// <returns>The bytes that the script may write before it asks again.</returns>
    /// <exception cref="DrException">Those of <see cref="DiskGuard"/>.</exception>
    public async Task<long> CheckAsync(HistoryOutput.Space space, CancellationToken cancellation)
    {
        try
        {
            if (space.Slice is not { } slice)
            {
                _after = space.Days.Select(one => (long)one.Day * CompressionPolicy.Day).Append(_after).Min();
                await guard.RequireAsync(NeedOf(tables, space.Days), cancellation).ConfigureAwait(false);
                return 0;
            }

            if (space.Next / CompressionPolicy.Day is { } day && day > Math.Max(_day, _after / CompressionPolicy.Day))
            {
                _day = day;
                await CompressAsync(tables.Where(table => !table.IsTrend), space.Next, cancellation)
                    .ConfigureAwait(false);
            }

            return await guard.CheckAsync(slice, space.Rest, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            throw failure.With($"Values and trends that this command has committed: {space.Written}.");
        }
    }

    /// <summary>Compresses the remaining chunks after the script has ended.</summary>
    public Task FinishAsync(CancellationToken cancellation) => CompressAsync(tables, null, cancellation);

    private async Task CompressAsync(IEnumerable<ValueTable> some, long? next, CancellationToken cancellation)
    {
        foreach (var table in some)
        {
            await compression.RunAsync(table, (_after, long.MaxValue), next, cancellation).ConfigureAwait(false);
        }
    }
}
