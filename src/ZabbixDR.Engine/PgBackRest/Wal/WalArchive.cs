using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// The archived WAL of one database of a stanza in one repository: the folder <c>archive/STANZA/VERSION-ID</c>.
/// </summary>
internal sealed record WalArchive
{
    /// <summary>The folder's name, such as <c>17-1</c>.</summary>
    public required string Id { get; init; }

    /// <summary>The database's number in the stanza's history.</summary>
    public required int DatabaseId { get; init; }

    /// <summary>The size of a segment in bytes.</summary>
    public required long SegmentSize { get; init; }

    /// <summary>The segments that are complete according to the listing, with their files.</summary>
    public required IReadOnlyDictionary<WalSegment, RepositoryFile> Segments { get; init; }

    /// <summary>The segments that are being written at this moment.</summary>
    public required IReadOnlySet<WalSegment> Uploading { get; init; }

    /// <summary>
    /// The first segment of each folder that exists, but was left out of the listing by a <see cref="WalScope"/>.
    /// <see cref="Segments"/> has none of their segments.
    /// </summary>
    public IReadOnlySet<WalSegment> Unlisted { get; init; } = new HashSet<WalSegment>();

    /// <summary>The timelines that have a history file.</summary>
    public required IReadOnlySet<int> Histories { get; init; }

    /// <summary>The path to each timeline that has WAL, a history file or a backup set here.</summary>
    public IReadOnlyDictionary<int, TimelinePath> Ways { get; init; } = new Dictionary<int, TimelinePath>();

    /// <summary>The stored segments that were found damaged. <see cref="Segments"/> does not have them.</summary>
    public IReadOnlyList<WalSegment> Damaged { get; init; } = [];

    /// <summary>The segments that were found not to continue the ones before them.</summary>
    public IReadOnlyDictionary<WalSegment, WalBreak> Breaks { get; init; } = new Dictionary<WalSegment, WalBreak>();

    public bool IsUnlisted(WalSegment segment) => Unlisted.Count > 0
        && Unlisted.Contains(segment with { Number = segment.Number & -WalSegment.InFolder(SegmentSize) });

    public WalArchive Without(string damaged) => WalSegment.Parse(damaged, SegmentSize) is { } segment
        ? this with
        {
            Segments = Segments.Where(one => one.Key != segment).ToDictionary(),
            Damaged = [.. Damaged, segment],
        }
        : this;

    /// <summary>The archives in a listing of <c>archive/STANZA</c>.</summary>
    public static IReadOnlyList<WalArchive> Of(IEnumerable<RepositoryFile> files, long segmentSize)
    {
        var archives = new List<ArchiveFiles>();
        files.ToList().ForEach(ArchiveFiles.Into(archives));
        return [.. archives.Select(archive => archive.ToArchive(segmentSize)).OrderBy(archive => archive.DatabaseId)];
    }

    /// <summary>The number of the database in an archive's id.</summary>
    public static int DatabaseOf(string id) => int.Parse(
        id.AsSpan(id.IndexOf('-', StringComparison.Ordinal) + 1), NumberStyles.None, CultureInfo.InvariantCulture);

    /// <summary>
    /// The path of a segment's file within the repository; for a missing segment, the beginning of that path.
    /// </summary>
    public string PathOf(WalSegment segment, string stanza)
    {
        var name = segment.Name(SegmentSize);
        var path = Segments.TryGetValue(segment, out var file) ? file.Path : $"{Id}/{name[..16]}/{name}";
        return $"archive/{stanza}/{path}";
    }

    /// <summary>The first and the last segment that a set needs to be consistent; null for an offline backup.</summary>
    public (WalSegment First, WalSegment Last)? NeededBy(PgBackRestBackup backup) =>
        WalSegment.Parse(backup.WalStart, SegmentSize) is { } first
        && WalSegment.Parse(backup.WalStop, SegmentSize) is { } last
            ? (first, last)
            : null;
}
