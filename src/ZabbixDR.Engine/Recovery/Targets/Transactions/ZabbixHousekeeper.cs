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
    private const string Tasks = "housekeeper";
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(10);

    // Records that expire, and the server's own queues.
    private static readonly HashSet<string> s_expiring =
    [
        "events", "problem", "auditlog", "service_alarms", "sessions", "autoreg_host", "proxy_dhistory", Tasks,
        "changelog", "escalations", "task", "trigger_queue", "event_suppress", "service_problem", "host_proxy",
    ];

    // Their rows go with those of the tables above.
    private static readonly HashSet<string> s_dependent =
    [
        "alerts", "acknowledges", "event_recovery", "event_symptom", "event_tag", "problem_tag", "service_problem_tag",
    ];

    /// <summary>Marks the housekeeper's transactions among all that deleted rows.</summary>
    public static IReadOnlyList<PgWalTransaction> Mark(IReadOnlyList<PgWalTransaction> all, ZabbixTables tables)
    {
        var deletions = all.Select(transaction => DeletionOf(transaction, tables)).OfType<Deletion>().ToList();
        var ends = deletions.Where(deletion => deletion.Table == Tasks).Select(deletion => deletion.Time).ToList();
        var marked = deletions.Where(one => !IsValues(one.Table) && (one.Rows <= Batch || IsQueue(one.Table))).ToList();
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

    private static Deletion? DeletionOf(PgWalTransaction transaction, ZabbixTables tables)
    {
        if (transaction.IsDestructive || transaction.Housekeeping != PgHousekeeping.None
            || tables.Logged(transaction) > 0)
        {
            return null;
        }

        var rows = transaction.Changes.GroupBy(change => tables.NameOf(change) ?? "")
            .Where(table => !s_dependent.Contains(table.Key))
            .Where(table => !table.Key.StartsWith("task_", StringComparison.Ordinal))
            .ToDictionary(table => table.Key, table => table.Sum(change => change.Deleted));
        var isOwn = rows.Keys.All(s_expiring.Contains) || (rows.Count == 1 && rows.Keys.All(IsValues));
        var (name, most) = rows.OrderByDescending(table => table.Value).FirstOrDefault();
        return isOwn && most > 0 ? new Deletion(transaction.Xid, transaction.Time, name, most) : null;
    }

    private static bool IsValues(string table) => table is "history" or "history_uint" or "history_str"
        or "history_text" or "history_log" or "history_bin" or "history_json" or "trends" or "trends_uint";

    private static bool IsQueue(string table) => table is Tasks or "changelog" or "task" or "trigger_queue";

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
