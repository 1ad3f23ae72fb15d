namespace ZabbixDR.Engine.Zabbix;

/// <summary>TimescaleDB's compression policy for a table of values.</summary>
/// <param name="Before">A chunk is compressed if it ends at this Unix time or earlier.</param>
/// <param name="Interval">The period of a new chunk, in seconds.</param>
/// <param name="Recompresses">Whether it also compresses rows that were added to a compressed chunk.</param>
/// <param name="Ratio">The share of their size that chunks have after compression; 1 if that is not known.</param>
internal sealed record CompressionPolicy(long Before, long Interval, bool Recompresses, double Ratio)
{
    public const int Day = 86400;

    /// <summary>Estimates the space for values if each chunk is compressed as soon as it is complete.</summary>
    /// <param name="days">The uncompressed bytes of each day since 1970.</param>
    /// <returns>The bytes that stay, and the most bytes that wait for their compression.</returns>
    public (long Kept, long Waiting) Estimate(IEnumerable<(int Day, long Bytes)> days)
    {
        // Values are written day by day, so all chunks of a day are complete at the same moment.
        var period = Math.Max(Interval, Day);
        var chunks = days.GroupBy(one => (long)one.Day * Day / period)
            .ToLookup(chunk => (chunk.Key + 1) * period <= Before, chunk => chunk.Sum(one => one.Bytes));
        return (chunks[false].Sum() + (long)(chunks[true].Sum() * Ratio), chunks[true].DefaultIfEmpty().Max());
    }
}
