using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>Collects the listed files of one archive. They can be numbered once the segment size is known.</summary>
/// <param name="id">The name of the archive's folder.</param>
internal sealed partial class ArchiveFiles(string id)
{
    private const string Temporary = ".pgbackrest.tmp";
    private const string History = ".history";

    private readonly SegmentFiles _segments = new(id);
    private readonly List<string> _uploading = [];
    private readonly List<RepositoryFile> _histories = [];

    public string Id => id;

    /// <summary>The names of the folders that exist, but whose files were not listed.</summary>
    public IReadOnlyList<string> Unlisted { get; init; } = [];

    /// <inheritdoc cref="SegmentFiles.Names"/>
    public IEnumerable<string> SegmentNames => _segments.Names;

    public ArchiveEnds Ends => new([.. _histories, .. _segments.Last]);

    /// <summary>The segment in a file of the archive; null if the file has no segment or is not complete.</summary>
    /// <param name="name">The file's name.</param>
    public static string? SegmentIn(string name) =>
        Archived().IsMatch(name) && !name.EndsWith(Temporary, StringComparison.Ordinal)
            ? name[..WalSegment.NameLength]
            : null;

    /// <summary>Sorts the files of a listing of <c>archive/STANZA</c> into their archives.</summary>
    public static Action<RepositoryFile> Into(List<ArchiveFiles> archives) => file =>
    {
        if (Folder().IsMatch(file.Path))
        {
            var folder = file.Path[..file.Path.IndexOf('/', StringComparison.Ordinal)];
            if (archives.FindLast(one => one.Id == folder) is not { } archive)
            {
                archives.Add(archive = new(folder));
            }

            archive.Add(file);
        }
    };

    public void Add(RepositoryFile file)
    {
        var name = file.Path.AsSpan(file.Path.LastIndexOf('/') + 1);
        if (!Archived().IsMatch(name))
        {
            _histories.AddRange(TimelineOf(name) is null ? [] : [file]);
        }
        else if (name.EndsWith(Temporary))
        {
            _uploading.Add(name[..WalSegment.NameLength].ToString());
        }
        else
        {
            _segments.Add(name, file);
        }
    }

    public WalArchive ToArchive(long size) => new()
    {
        Id = id,
        DatabaseId = WalArchive.DatabaseOf(id),
        SegmentSize = size,
        Segments = _segments.Complete(size),
        Uploading = Parse(_uploading, size),
        Unlisted = Parse(Unlisted.Select(folder => folder.PadRight(WalSegment.NameLength, '0')), size),
        Histories = _histories.Select(file => TimelineOf(file.Path.Split('/')[^1])!.Value).ToHashSet(),
    };

    private static HashSet<WalSegment> Parse(IEnumerable<string> names, long size) =>
        [.. names.Select(name => WalSegment.Parse(name, size)).OfType<WalSegment>()];

    private static int? TimelineOf(ReadOnlySpan<char> name)
    {
        var digits = name.EndsWith(History) ? name[..^History.Length] : default;
        return int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var timeline)
            ? timeline
            : null;
    }

    [GeneratedRegex(@"^[0-9]+(?:\.[0-9]+)?-[0-9]{1,9}/")]
    private static partial Regex Folder();

    // The segment's name, a dash and the SHA-1 of its content. The last, partial segment of an abandoned timeline has
    // more text in between.
    [GeneratedRegex("^[0-9A-F]{24}-[0-9a-f]{40}")]
    private static partial Regex Archived();
}
