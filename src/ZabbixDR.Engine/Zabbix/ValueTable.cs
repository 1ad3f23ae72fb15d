namespace ZabbixDR.Engine.Zabbix;

/// <summary>A table of Zabbix's history or trends.</summary>
/// <param name="Name">Its name. It has only lower-case letters and an underscore, and needs no quotes.</param>
/// <param name="Columns">The names of its columns, in order and not quoted.</param>
/// <param name="IsHypertable">Whether it is a hypertable of TimescaleDB.</param>
/// <param name="Periods">The periods of its partitions or chunks; null if it is not divided by time.</param>
internal sealed record ValueTable(
    string Name, IReadOnlyList<string> Columns, bool IsHypertable, IReadOnlyList<ValueTable.Period>? Periods)
{
    /// <summary>Whether it has trends, with one row for each hour.</summary>
    public bool IsTrend => Name.StartsWith("trends", StringComparison.Ordinal);

    /// <summary>The columns that identify a value.</summary>
    public IReadOnlyList<string> Key => Columns.Contains("ns") ? ["itemid", "clock", "ns"] : ["itemid", "clock"];

    /// <summary>Its compression policy; null if it has none that runs and goes by the time of the values.</summary>
    public CompressionPolicy? Compression { get; init; }

    /// <summary>The times for which a partition or chunk exists, in order. <c>To</c> is the second after one.</summary>
    public IReadOnlyList<(long From, long To)> FindPlaces() => Joined(Periods ?? [new Period(null, null)]);

    /// <summary>All time, in ranges with so few partitions or chunks that a query can lock them.</summary>
    public IEnumerable<(long From, long To)> DividePeriods()
    {
        const int Most = 250;
        var starts = (Periods ?? []).Select(period => period.From).OfType<long>().Order().Chunk(Most).Skip(1);
        long[] limits = [int.MinValue, .. starts.Select(some => some[0]), int.MaxValue];
        return limits.Zip(limits.Skip(1));
    }

    // Years of daily partitions become one range.
    private static List<(long From, long To)> Joined(IEnumerable<Period> periods)
    {
        var ranges = new List<(long From, long To)>();
        foreach (var period in periods.OrderBy(one => one.From))
        {
            var (from, to) = (period.From ?? int.MinValue, period.To ?? long.MaxValue);
            if (ranges.Count > 0 && from <= ranges[^1].To)
            {
                ranges[^1] = (ranges[^1].From, Math.Max(ranges[^1].To, to));
            }
            else
            {
                ranges.Add((from, to));
            }
        }

        return ranges;
    }

    /// <summary>The period of a partition or chunk, in Unix time.</summary>
    /// <param name="From">Its first second; null for no limit.</param>
    /// <param name="To">The second after its last; null for no limit.</param>
    internal sealed record Period(long? From, long? To);
}
