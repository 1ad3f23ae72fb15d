namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>Reads the transactions of a period from the WAL: from excerpts if they are enough, else from all.</summary>
/// <param name="search">The criteria.</param>
/// <param name="wal">The WAL of the period.</param>
/// <param name="names">The names of the relations.</param>
/// <param name="gaps">Learns which part of the period the WAL covers.</param>
/// <param name="dump">Runs <see cref="WalDumpScript"/>.</param>
/// <param name="progress">Receives the progress.</param>
internal sealed class ReadTransactions(
    TransactionSearch search, WalToRead wal, RelationNames names, SpanGaps gaps,
    Func<WalStretch, TransactionSearch, IAsyncEnumerable<string>> dump, IProgress<OperationProgress>? progress)
{
    /// <returns>The transactions, and whether all WAL of the period was read.</returns>
    public async Task<(List<PgWalTransaction> All, bool IsWhole)> RunAsync(
        AuditSearch? audit, bool needsEnd, CancellationToken cancellation)
    {
        var excerpts = new WalExcerpts(search, wal, DumpAsync);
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
            var own = await DumpAsync(wal.Stretches[index], search).ConfigureAwait(false);
            NoteGaps(index, own);
            lines.AddRange(own);
        }

        return (await NameAsync(lines, cancellation).ConfigureAwait(false), true);
    }

    private async Task<List<WalDumpLine>> DumpAsync(WalStretch stretch, TransactionSearch part)
    {
        var (first, last) = (wal.Stretches[0].First, wal.Stretches[^1].Last);
        var lines = new List<WalDumpLine>();
        await foreach (var text in dump(stretch, part).ConfigureAwait(false))
        {
            var line = WalDumpLine.Read(text);
            lines.Add(line);
            if (line is WalDumpLine.Progressed { Segments: var count })
            {
                var segment = stretch.First + count - 1;
                var share = (segment - first + 1.0) / (last - first + 1);
                progress?.Report(new OperationProgress($"reading {wal.Name(segment)}", share));
            }
        }

        return lines;
    }

    private void NoteGaps(int stretch, List<WalDumpLine> lines)
    {
        foreach (var complaint in lines.OfType<WalDumpLine.Complained>())
        {
            gaps.Unreadable(complaint);
        }

        gaps.Seen(stretch, lines.OfType<WalDumpLine.Ended>().Single());
    }

    // Only at the end: a later transaction can show whose partition an earlier one changed.
    private async Task<List<PgWalTransaction>> NameAsync(List<WalDumpLine> lines, CancellationToken cancellation)
    {
        progress?.Report(new OperationProgress("reading the catalog"));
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
