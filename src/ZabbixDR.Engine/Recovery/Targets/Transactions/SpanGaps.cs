namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Tracks which part of the period the WAL covers, and warns about the rest. Otherwise an empty result would look as if
/// nothing had happened.
/// </summary>
internal sealed class SpanGaps(TransactionSearch search, WalToRead wal, IProgress<OperationMessage>? messages)
{
    private DateTimeOffset? _newest;

    /// <summary>Whether commits after the period were read, so that no more WAL is needed.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>Records that a stretch was read.</summary>
    public void Seen(int stretch, WalDumpLine.Ended ended)
    {
        IsBehind = ended.IsBehind;
        var from = _newest ?? search.After;
        if (wal.MissingBefore(stretch) is { } missing && from < search.Before)
        {
            var (first, last) = missing;
            var segments = first == last ? $"{first} is" : $"{first} to {last} are";
            if (HiddenBefore(ended, from) is { } hidden)
            {
                Warn($"{segments} missing in repository {wal.Repository}: {hidden}.");
            }
        }
        else if (stretch == 0 && wal.BeginsThere && (ended.First is null || ended.First > search.After))
        {
            var commit = ended.First is { } time ? $", whose first commit is at {Text(time)}" : "";
            Warn($"The WAL of repository {wal.Repository} begins with {wal.Name(wal.Stretches[0].First)}{commit}: "
                + $"earlier commits since {Text(search.After)} are unknown.");
        }

        _newest = ended.Newest > _newest || _newest is null ? ended.Newest ?? _newest : _newest;
    }

    /// <summary>Records that a segment could not be read completely.</summary>
    public void Unreadable(WalDumpLine.Complained complaint) =>
        Warn($"{complaint.Segment} was not read completely: {complaint.Text}");

    /// <summary>Records that all archived WAL was read without a commit after the period.</summary>
    /// <param name="server">The status of the server that listed the archive; null if it does not answer.</param>
    /// <param name="node">The node of that server.</param>
    public void NotArchived(PostgresStatus? server, string node)
    {
        var seen = _newest is { } newest
            ? $"The last commit in the archived WAL is at {Text(newest)}"
            : "The archived WAL has no commit since the start of the period";
        var end = wal.Stretches.Count == 0 ? default : new PgLsn((wal.Stretches[^1].Last + 1) * wal.SegmentSize);
        if (server is not { IsInRecovery: false })
        {
            Warn($"{seen}, and no primary answers. Later WAL may still be in the primary's own pg_wal.");
        }
        else if (server.Timeline != wal.Path.Timeline && search.Timeline is not null)
        {
            Warn($"{seen}. The archived WAL along timeline {wal.Path.Timeline} ends there; the primary is on timeline "
                + $"{server.Timeline}.");
        }
        else if (wal.Stretches.Count == 0 || server.Lsn > end)
        {
            Warn($"{seen}. The primary on {node} has not archived its later commits yet. To see them too, "
                + "use Find-PgRecoveryTarget with -ArchiveWal.");
        }
    }

    // The reading begins before the period, so a gap may have ended long before it. Such a gap has no commit of the
    // period, but it may have the changes of a long transaction that committed in the period.
    private string? HiddenBefore(WalDumpLine.Ended ended, DateTimeOffset from) => ended.First switch
    {
        null => $"commits between {Text(from)} and the next commit are unknown",
        { } next when next + WalDumpScript.Disorder >= search.After =>
            $"commits between {Text(from)} and {Text(next)} are unknown",
        { } next when ended.HasPartial =>
            $"the gap ended before {Text(next)}, but a transaction of the period may have begun there",
        _ => null,
    };

    private void Warn(string text) => messages?.Report(new OperationMessage(IsWarning: true, text));

    private static string Text(DateTimeOffset time) => TargetTime.Text(time);
}
