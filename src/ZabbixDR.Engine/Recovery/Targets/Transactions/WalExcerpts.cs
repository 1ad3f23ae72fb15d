namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Reads only the WAL around the transactions that Zabbix's audit log names.</summary>
/// <remarks>
/// An entry, a commit and an archived file have their times from three clocks, and a transaction may run for long. So
/// times only suggest where to read. The excerpts count if each transaction is in them completely, or its number proves
/// that it ended outside the period.
/// </remarks>
/// <param name="search">The criteria.</param>
/// <param name="wal">All WAL of the period.</param>
/// <param name="dump">Reads a stretch up to the end of a search.</param>
internal sealed class WalExcerpts(
    TransactionSearch search, WalToRead wal, Func<WalStretch, TransactionSearch, Task<List<WalDumpLine>>> dump)
{
    // PostgreSQL logs the running transactions every 15 s (bgwriter.c). Only that record shows that a later transaction
    // was read from its start.
    private static readonly TimeSpan s_lead = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan[] s_margins = [TimeSpan.Zero, TimeSpan.FromMinutes(5)];

    private readonly List<WalDumpLine> _lines = [];
    private readonly HashSet<uint> _complete = [];
    private WalDumpLine.Ended _ended = new(IsBehind: true, null, null);
    private uint? _endedBefore;
    private uint? _beganAfter;

    /// <summary>Whether one excerpt has covered the whole period.</summary>
    public bool IsWhole { get; private set; }

    /// <summary>Reads the excerpts.</summary>
    /// <param name="entries">The entries, also those shortly before and after the period.</param>
    /// <param name="needsEnd">Whether the end of the period may not be archived yet.</param>
    /// <returns>Their lines, as those of one dump; null if all WAL must be read.</returns>
    public async Task<List<WalDumpLine>?> ReadAsync(IReadOnlyList<ZabbixAuditEntry> entries, bool needsEnd)
    {
        if (wal.Stretches.Count != 1 || entries.Any(entry => entry.Xid is null))
        {
            return null;
        }

        var open = entries.GroupBy(entry => entry.Xid!.Value).ToList();
        List<Period> edges = wal.BeginsThere ? [new(search.After, search.After)] : [];
        if (needsEnd)
        {
            edges.Add(new(search.Before, search.Before) { Lead = TimeSpan.Zero });
        }

        foreach (var margin in s_margins)
        {
            foreach (var (first, until) in Plan(open.Select(own => Around([.. own], margin)).Concat(edges)))
            {
                await ReadExcerptAsync(first, until).ConfigureAwait(false);
            }

            edges.Clear();
            open.RemoveAll(own => IsSettled(own.Key));
            if (open.Count == 0)
            {
                return Lines();
            }
        }

        return null;
    }

    private static Period Around(List<ZabbixAuditEntry> entries, TimeSpan margin)
    {
        var isLate = entries.Exists(one => DiscoveryDeletions.IsOfServer(one) || DiscoveredFilters.IsOfServer(one));
        var delay = isLate ? DiscoveryDeletions.LongestDelay : TimeSpan.Zero;
        return new(entries.Min(entry => entry.Time) - delay - margin, entries.Max(entry => entry.Time) + margin);
    }

    private List<(int First, DateTimeOffset Until)> Plan(IEnumerable<Period> periods)
    {
        var excerpts = new List<(int First, DateTimeOffset Until)>();
        foreach (var period in periods.OrderBy(FirstSegment))
        {
            var (first, until) = (FirstSegment(period), Within(period.Until));
            if (excerpts is [.., var last] && first <= SegmentAt(last.Until) + 1)
            {
                excerpts[^1] = (last.First, until > last.Until ? until : last.Until);
            }
            else
            {
                excerpts.Add((first, until));
            }
        }

        return excerpts;
    }

    private int FirstSegment(Period period) =>
        period.From <= search.After ? 0 : Math.Max(0, SegmentAt(Within(period.From) - period.Lead) - 1);

    private int SegmentAt(DateTimeOffset time) =>
        Math.Min(wal.Archived.TakeWhile(archived => archived < time).Count(), wal.Archived.Count - 1);

    private DateTimeOffset Within(DateTimeOffset time) =>
        new(Math.Clamp(time.UtcTicks, search.After.UtcTicks, search.Before.UtcTicks), TimeSpan.Zero);

    private async Task ReadExcerptAsync(int first, DateTimeOffset until)
    {
        var part = new TransactionSearch(DateTimeOffset.UnixEpoch, until)
        {
            All = true,
            IsExcerpt = true,
            TimeLimit = search.TimeLimit,
        };
        var lines = await dump(wal.Stretches[0].From(wal.Stretches[0].First + first), part).ConfigureAwait(false);
        var ended = lines.OfType<WalDumpLine.Ended>().Single();
        var running = lines.OfType<WalDumpLine.Running>().SingleOrDefault();
        if (first == 0)
        {
            (_ended, _endedBefore) = (_ended with { First = ended.First }, running?.Oldest);
        }

        if (until == search.Before || !ended.IsBehind)
        {
            (_ended, _beganAfter) = (ended with { First = _ended.First }, running?.Next);
            IsWhole |= first == 0;
        }

        // A reading of all WAL begins at the same segment as the first excerpt, and would see no more.
        _complete.UnionWith(lines.OfType<WalDumpLine.Found>().Select(found => found.Transaction)
            .Where(one => first == 0 || !one.IsPartial || !IsInPeriod(one)).Select(one => one.Xid));
        _lines.AddRange(lines);
    }

    // The numbers of transactions wrap around.
    private bool IsSettled(uint xid) => IsWhole || _complete.Contains(xid)
        || (_endedBefore is { } oldest && unchecked((int)(xid - oldest)) < 0)
        || (_beganAfter is { } next && unchecked((int)(xid - next)) >= 0);

    private bool IsInPeriod(DumpedTransaction one) => one.Time >= search.After && one.Time <= search.Before;

    // Excerpts may overlap. The one that began earlier has seen more of a transaction.
    private List<WalDumpLine> Lines() =>
    [
        .. _lines.Where(line => line is WalDumpLine.Inherits or WalDumpLine.Complained).Distinct(),
        .. _lines.OfType<WalDumpLine.Regrouped>().Reverse().DistinctBy(line => line.Xid).Reverse(),
        .. _lines.OfType<WalDumpLine.Found>().Where(found => IsInPeriod(found.Transaction))
            .OrderBy(found => found.Transaction.Lsn).ThenBy(found => found.Transaction.IsPartial)
            .ThenByDescending(found => found.Transaction.Changed.Sum(one => one.Inserted + one.Updated + one.Deleted))
            .DistinctBy(found => found.Transaction.Lsn),
        _ended,
    ];

    private sealed record Period(DateTimeOffset From, DateTimeOffset Until)
    {
        public TimeSpan Lead { get; init; } = s_lead;
    }
}
