using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Recognizes what a Zabbix server deletes by itself (src/zabbix_server/housekeeper). The WAL does not say who deleted
/// a row, and a mistake must not pass for housekeeping. So values count only in the pattern of a housekeeper's run.
/// </summary>
internal static class ZabbixHousekeeper
{
    // The default of MaxHousekeeperDelete.
    private const int Batch = 5000;

    // The housekeeper deletes from one table again and again: item by item, or batch by batch.
    private const int ShortestSeries = 5;
    private const int Outlier = 100;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(10);

    /// <summary>Marks the housekeeper's transactions among all that deleted rows.</summary>
    public static IReadOnlyList<PgWalTransaction> Mark(IReadOnlyList<PgWalTransaction> all, ZabbixTables tables)
    {
        var deletions = all.Select(transaction => DeletionOf(transaction, tables)).OfType<Deletion>().ToList();
        var ends = deletions.Where(one => one.Table == TableKinds.Tasks).Select(one => one.Time).ToList();
        var marked = deletions
            .Where(one => !TableKinds.HasValues(one.Table) && (one.Rows <= Batch || TableKinds.IsQueue(one.Table)))
            .ToList();
        foreach (var series in deletions.GroupBy(deletion => deletion.Table).SelectMany(Series))
        {
            var usual = series.Select(deletion => deletion.Rows).Order().ElementAt(series.Count / 2);
            if (series.Count >= ShortestSeries)
            {
                marked.AddRange(series.Where(deletion => deletion.Rows <= usual * Outlier));
            }
            else
            {
                // The values of deleted items: the housekeeper removes its tasks right afterwards.
                marked.AddRange(series.Where(deletion => deletion.Rows <= Batch
                    && ends.Exists(end => end >= deletion.Time && end - deletion.Time <= s_pause)));
            }
        }

        var numbers = marked.Select(deletion => deletion.Xid).ToHashSet();
        return
        [
            .. all.Select(one =>
                numbers.Contains(one.Xid) ? one with { Housekeeping = PgHousekeeping.Housekeeper } : one),
        ];
    }

    /// <summary>The deletions whose series may go on after the newest commit, so that their mark can change.</summary>
    public static HashSet<uint> Undecided(
        IReadOnlyList<PgWalTransaction> all, ZabbixTables tables, DateTimeOffset newest) =>
    [
        .. all.Select(transaction => DeletionOf(transaction, tables)).OfType<Deletion>()
            .GroupBy(deletion => deletion.Table).Select(same => Series(same).Last())
            .Where(series => newest - series[^1].Time <= s_pause).SelectMany(series => series, (_, one) => one.Xid),
    ];

    private static Deletion? DeletionOf(PgWalTransaction transaction, ZabbixTables tables)
    {
        if (transaction.IsDestructive || transaction.Housekeeping != PgHousekeeping.None
            || tables.Logged(transaction) > 0)
        {
            return null;
        }

        // Zabbix takes the id of each new row from the table ids.
        var rows = transaction.Changes.Where(change => change.Deleted > 0 || tables.NameOf(change) != "ids")
            .GroupBy(change => tables.NameOf(change) ?? "")
            .Where(table => !TableKinds.IsDependent(table.Key))
            .ToDictionary(table => table.Key, table => table.Sum(change => change.Deleted));
        var isOwn = rows.Keys.All(TableKinds.Expires) || (rows.Count == 1 && rows.Keys.All(TableKinds.HasValues));
        var (name, most) = rows.OrderByDescending(table => table.Value).FirstOrDefault();
        return isOwn && most > 0 ? new Deletion(transaction.Xid, transaction.Time, name, most) : null;
    }

    private static IEnumerable<List<Deletion>> Series(IEnumerable<Deletion> deletions)
    {
        var series = new List<Deletion>();
        foreach (var deletion in deletions)
        {
            if (series.Count > 0 && deletion.Time - series[^1].Time > s_pause)
            {
                yield return series;
                series = [];
            }

            series.Add(deletion);
        }

        yield return series;
    }

    private sealed record Deletion(uint Xid, DateTimeOffset Time, string Table, long Rows);
}
