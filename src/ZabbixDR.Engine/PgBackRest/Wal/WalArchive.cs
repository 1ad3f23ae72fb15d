using System.Globalization;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// The archived WAL of one database of a stanza in one repository: the folder <c>archive/STANZA/VERSION-ID</c>.
/// </summary>
internal sealed partial record WalArchive
{
    private const string Temporary = ".pgbackrest.tmp";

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

    /// <summary>The timelines that have a history file.</summary>
    public required IReadOnlySet<int> Histories { get; init; }

    /// <summary>The path to each timeline that has WAL, a history file or a backup set here.</summary>
    public IReadOnlyDictionary<int, TimelinePath> Ways { get; init; } = new Dictionary<int, TimelinePath>();

    /// <summary>The stored segments that were found damaged. <see cref="Segments"/> does not have them.</summary>
    public IReadOnlyList<WalSegment> Damaged { get; init; } = [];

    /// <summary>The segments that were found not to continue the ones before them.</summary>
    public IReadOnlyDictionary<WalSegment, WalBreak> Breaks { get; init; } = new Dictionary<WalSegment, WalBreak>();

    public WalArchive Without(string damaged) => WalSegment.Parse(damaged, SegmentSize) is { } segment
        ? this with
        {
            Segments = Segments.Where(one => one.Key != segment).ToDictionary(),
            Damaged = [.. Damaged, segment],
        }
        : this;

    /// <summary>The archives in a listing of <c>archive/STANZA</c>.</summary>
    /// <param name="files">The files.</param>
    /// <param name="segmentSize">The size of their segments.</param>
    public static IReadOnlyList<WalArchive> Of(IEnumerable<RepositoryFile> files, long segmentSize) =>
        [.. FoldersIn(files).Select(folder => Read(folder.Key, folder, segmentSize))];

    /// <summary>The files of such a listing by the id of their archive, oldest database first.</summary>
    public static IEnumerable<IGrouping<string, RepositoryFile>> FoldersIn(IEnumerable<RepositoryFile> files) =>
        files.Select(file => (File: file, Match: Folder().Match(file.Path))).Where(entry => entry.Match.Success)
            .GroupBy(entry => entry.Match.Groups["id"].Value, entry => entry.File)
            .OrderBy(folder => DatabaseOf(folder.Key));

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

    /// <summary>The segment in a file of the archive; null if the file has no segment or is not complete.</summary>
    /// <param name="name">The file's name.</param>
    public static string? SegmentIn(string name) =>
        Archived().IsMatch(name) && !name.EndsWith(Temporary, StringComparison.Ordinal)
            ? name[..WalSegment.NameLength]
            : null;

    /// <summary>The archive with the files of one of <see cref="FoldersIn"/>.</summary>
    public static WalArchive Read(string id, IEnumerable<RepositoryFile> files, long size)
    {
        var segments = new Dictionary<WalSegment, RepositoryFile>();
        var uploading = new HashSet<WalSegment>();
        var histories = new HashSet<int>();
        foreach (var file in files)
        {
            var name = file.Path.AsSpan(file.Path.LastIndexOf('/') + 1);
            if (HistoryIn(name) is { } timeline)
            {
                histories.Add(timeline);
            }
            else if (Archived().IsMatch(name) && WalSegment.Parse(name[..WalSegment.NameLength], size) is { } segment)
            {
                if (name.EndsWith(Temporary))
                {
                    uploading.Add(segment);
                }
                else if (!IsCutShort(name, file.Size, size))
                {
                    segments.TryAdd(segment, file);
                }
            }
        }

        return new WalArchive
        {
            Id = id,
            DatabaseId = DatabaseOf(id),
            SegmentSize = size,
            Segments = segments,
            Uploading = uploading,
            Histories = histories,
        };
    }

    private static int? HistoryIn(ReadOnlySpan<char> name)
    {
        const string Extension = ".history";
        var digits = name.EndsWith(Extension) ? name[..^Extension.Length] : default;
        return int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var timeline)
            ? timeline
            : null;
    }

    // A repository host that lost power leaves short files. A file without an extension is not compressed, so it must
    // be as long as the segment.
    private static bool IsCutShort(ReadOnlySpan<char> name, long length, long segmentSize) =>
        length == 0 || (!name.Contains('.') && length < segmentSize);

    [GeneratedRegex(@"^(?<id>\d+(\.\d+)?-\d{1,9})/")]
    private static partial Regex Folder();

    // The segment's name, a dash and the SHA-1 of its content. The last, partial segment of an abandoned timeline has
    // more text in between.
    [GeneratedRegex("^[0-9A-F]{24}-[0-9a-f]{40}")]
    private static partial Regex Archived();
}
