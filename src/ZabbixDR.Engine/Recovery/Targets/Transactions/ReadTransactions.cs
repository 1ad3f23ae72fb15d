namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Reads the transactions of a period from the WAL: from excerpts if they are enough, else from all.</summary>
/// <param name="search">The criteria.</param>
/// <param name="wal">The WAL of the period.</param>
/// <param name="names">The names of the relations.</param>
/// <param name="catalogs">The files of the catalogs, which <paramref name="dump"/> must use.</param>
/// <param name="gaps">Learns which part of the period the WAL covers.</param>
/// <param name="dump">Runs <see cref="WalDumpScript"/>.</param>
internal sealed class ReadTransactions(
    TransactionSearch search, WalToRead wal, RelationNames names, CatalogFiles catalogs, SpanGaps gaps,
    Func<WalStretch, TransactionSearch, IAsyncEnumerable<string>> dump, IProgress<OperationProgress>? progress)
{
    // The early results must not slow the search down, so they may take one part in so many of its time.
    private const int EarlyShare = 20;

    private static readonly TimeSpan s_shortestPause = TimeSpan.FromSeconds(2);

    private readonly ElapsedTimer _clock = ElapsedTimer.StartNew();
    private TimeSpan _nextEarly = s_shortestPause;
    private long _segmentsRead;
    private bool _hasMissedCatalog;

    /// <summary>Receives the transactions so far and the newest commit time, now and then during the reading.</summary>
    public Func<List<PgWalTransaction>, DateTimeOffset, Task>? Meanwhile { get; init; }

    /// <returns>The transactions, and whether all WAL of the period was read.</returns>
    public async Task<(List<PgWalTransaction> All, bool IsWhole)> RunAsync(
        AuditSearch? audit, bool needsEnd, CancellationToken cancellation)
    {
        var excerpts = new WalExcerpts(search, wal, (stretch, part) => DumpAsync(stretch, part, null, cancellation));
        if (search.IsByAudit && audit is not null
            && await audit.SoughtAsync(wal.Path.Timeline, cancellation).ConfigureAwait(false) is { } sought
            && await excerpts.ReadAsync(sought, needsEnd).ConfigureAwait(false) is { } some)
        {
            // Only the WAL between the excerpts may tell the parent of a partition that was dropped since.
            var found = await NameAsync(some, cancellation).ConfigureAwait(false);
            var changes = found.IntersectBy(sought.Select(entry => entry.Xid ?? 0), one => one.Xid)
                .SelectMany(one => one.Changes);
            if (excerpts.IsWhole || changes.All(change => change.Table != change.File))
            {
                NoteGaps(0, some);
                return (found, excerpts.IsWhole);
            }
        }

        var lines = new List<WalDumpLine>();
        for (var index = 0; index < wal.Stretches.Count && !gaps.IsBehind; index++)
        {
            var own = await DumpAsync(wal.Stretches[index], search, TellAsync, cancellation).ConfigureAwait(false);
            NoteGaps(index, own);
            lines.AddRange(own);
        }

        progress?.Report(new OperationProgress("reading the catalog"));
        return (await NameAsync(lines, cancellation).ConfigureAwait(false), true);

        async Task TellAsync(List<WalDumpLine> own, DateTimeOffset newest)
        {
            var began = _clock.Elapsed;
            if (Meanwhile is not null && began >= _nextEarly
                && !await MustRepeatAsync(own, cancellation).ConfigureAwait(false))
            {
                await Meanwhile(await NameAsync([.. lines, .. own], cancellation).ConfigureAwait(false), newest)
                    .ConfigureAwait(false);
                _nextEarly = _clock.Elapsed + s_shortestPause + (EarlyShare * (_clock.Elapsed - began));
            }
        }
    }

    // Only a rewrite of a catalog tells which file it had before.
    private async Task<List<WalDumpLine>> DumpAsync(
        WalStretch stretch, TransactionSearch part, Func<List<WalDumpLine>, DateTimeOffset, Task>? tell,
        CancellationToken cancellation)
    {
        var read = _segmentsRead;
        while (true)
        {
            (_segmentsRead, _hasMissedCatalog) = (read, false);
            var lines = await DumpOnceAsync(stretch, part, tell).ConfigureAwait(false);
            if (!await MustRepeatAsync(lines, cancellation).ConfigureAwait(false))
            {
                return lines;
            }
        }
    }

    private async Task<bool> MustRepeatAsync(List<WalDumpLine> lines, CancellationToken cancellation) =>
        _hasMissedCatalog |= await catalogs.LearnAsync(lines, cancellation).ConfigureAwait(false);

    private async Task<List<WalDumpLine>> DumpOnceAsync(
        WalStretch stretch, TransactionSearch part, Func<List<WalDumpLine>, DateTimeOffset, Task>? tell)
    {
        var lines = new List<WalDumpLine>();
        await foreach (var text in dump(stretch, part).ConfigureAwait(false))
        {
            var line = WalDumpLine.Read(text);
            if (line is not WalDumpLine.Progressed(var count, var newest))
            {
                lines.Add(line);
                continue;
            }

            Report(stretch.First + count - 1, isOfAll: tell is not null);
            if (tell is not null && newest is { } time)
            {
                await tell(lines, time).ConfigureAwait(false);
            }
        }

        return lines;
    }

    // The reading ends with the first commit after the period, so the WAL that was archived later does not count.
    private void Report(long segment, bool isOfAll)
    {
        var status = $"reading {wal.Name(segment)}";
        if (!isOfAll)
        {
            progress?.Report(new OperationProgress(status));
            return;
        }

        var read = ++_segmentsRead;
        var needed = Math.Min(wal.Archived.TakeWhile(time => time < search.Before).Count() + 1, wal.Archived.Count);
        var left = Math.Max(0, needed - read);
        progress?.Report(new OperationProgress(status, (double)read / (read + left), _clock.Elapsed * left / read));
    }

    private void NoteGaps(int stretch, List<WalDumpLine> lines)
    {
        foreach (var complaint in lines.OfType<WalDumpLine.Complained>())
        {
            gaps.Unreadable(complaint);
        }

        gaps.Seen(stretch, lines.OfType<WalDumpLine.Ended>().Single());
    }

    // All at once: a later transaction can show whose partition an earlier one changed.
    private async Task<List<PgWalTransaction>> NameAsync(List<WalDumpLine> lines, CancellationToken cancellation)
    {
        var changed = lines.OfType<WalDumpLine.Found>().SelectMany(found => found.Transaction.Changed);
        await names.PrepareAsync([.. changed.Select(rows => rows.File)], cancellation).ConfigureAwait(false);
        lines = lines.ConvertAll(catalogs.WithInitialFiles);
        var parents = new PartitionParents(names);
        await parents.LearnAsync(lines, cancellation).ConfigureAwait(false);
        var all = new List<PgWalTransaction>();
        foreach (var found in lines.OfType<WalDumpLine.Found>())
        {
            all.Add(await TransactionReport
                .MakeAsync(found.Transaction, wal.Path.Timeline, names, parents, cancellation).ConfigureAwait(false));
        }

        return all;
    }
}
