using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>The WAL that a new standby can get: from the archive, or in the stream of the primary.</summary>
/// <param name="SegmentSize">The size of a segment in bytes.</param>
/// <param name="Path">The primary's timeline with its history.</param>
/// <param name="OnPrimary">The segments in the primary's pg_wal.</param>
/// <param name="Archives">The archives of the repositories that could be listed.</param>
internal sealed record ClusterWal(
    long SegmentSize, TimelinePath Path, IReadOnlyList<WalSegment> OnPrimary, IReadOnlyList<WalArchive> Archives)
{
    private readonly long _oldestOnPrimary = OnPrimary.Min(segment => (long?)segment.Number) ?? long.MaxValue;

    /// <summary>Whether every repository was listed. Otherwise no WAL gap is proven.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>Whether a segment is in the primary's history, and neither it nor the archive has it.</summary>
    public bool Lacks(WalSegment segment) =>
        segment.Number < _oldestOnPrimary && segment == Path.At(segment.Number, SegmentSize) && !IsArchived(segment);

    /// <summary>Whether the archive has the WAL that ends at a position.</summary>
    public bool IsArchived(int timeline, PgLsn end) => IsArchived(new(timeline, (end.Position - 1) / SegmentSize));

    /// <summary>The number of the first segment that a backup set needs.</summary>
    public long? FirstOf(PgBackRestBackup set) => WalSegment.Parse(set.WalStart, SegmentSize)?.Number;

    /// <summary>Why a standby that pgBackRest restores cannot follow; null if it can, or if there is no set.</summary>
    public string? WhyNoStandby(IEnumerable<PgBackRestBackup> sets)
    {
        if (ReplicaBackup.Among(sets) is not { } set)
        {
            return null;
        }

        if (ReplicaBackup.WhyUnfit(set, Path) is { } fault)
        {
            return $"the newest backup, {set.Label}, {fault}";
        }

        for (var number = FirstOf(set) ?? long.MaxValue; IsComplete && number < _oldestOnPrimary; number++)
        {
            if (Path.At(number, SegmentSize) is var segment && !IsArchived(segment))
            {
                return $"there is a WAL gap after the newest backup, {set.Label}: neither the archive nor the primary "
                    + $"has segment {segment.Name(SegmentSize)}";
            }
        }

        return null;
    }

    private bool IsArchived(WalSegment segment) => Archives.Any(archive => archive.Segments.ContainsKey(segment));
}
