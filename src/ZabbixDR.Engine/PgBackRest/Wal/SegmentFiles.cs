using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// The files of an archive's segments, in 40 bytes each. As objects with a path, a year of them would take 300 MiB.
/// </summary>
/// <param name="archive">The archive's id.</param>
internal sealed class SegmentFiles(string archive)
{
    private const int NameWithChecksum = WalSegment.NameLength + 41;
    private const int MostInFolder = 4096;

    // By the first two numbers of the name, and then by the third.
    private readonly SortedDictionary<long, Entry[]> _folders = [];
    private string _extension = "";

    /// <summary>Adds the file of a segment. Of several files for one segment, the first counts.</summary>
    public void Add(ReadOnlySpan<char> name, RepositoryFile file)
    {
        var folder = long.Parse(name[..WalSegment.FolderLength], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var index = uint.Parse(
            name[WalSegment.FolderLength..WalSegment.NameLength], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        if (index >= MostInFolder || folder >> 32 <= 0)
        {
            return;
        }

        var entries = _folders.GetValueOrDefault(folder) ?? [];
        if (index >= entries.Length)
        {
            Array.Resize(ref entries, (int)(index | 255) + 1);
            _folders[folder] = entries;
        }

        ref var entry = ref entries[index];
        if (entry.Size == 0)
        {
            var extension = name[NameWithChecksum..];
            _extension = extension.SequenceEqual(_extension) ? _extension : extension.ToString();
            (entry.Extension, entry.Size) = (_extension, (uint)Math.Min(file.Size, uint.MaxValue));
            entry.Time = file.Time.ToUnixTimeSeconds();
            Convert.FromHexString(name[(WalSegment.NameLength + 1)..NameWithChecksum]).CopyTo((Span<byte>)entry.Sum);
        }
    }

    /// <summary>The names of the segments, in order, also of those that are cut short.</summary>
    public IEnumerable<string> Names =>
        from folder in _folders
        from index in Enumerable.Range(0, folder.Value.Length)
        where folder.Value[index].Extension is not null
        select $"{folder.Key:X16}{index:X8}";

    /// <summary>The file of each timeline's last segment.</summary>
    public IEnumerable<RepositoryFile> Last =>
        from folder in _folders.GroupBy(one => one.Key >> 32).Select(timeline => timeline.Last())
        select FileOf(folder.Key, folder.Value, Array.FindLastIndex(folder.Value, one => one.Extension is not null));

    /// <summary>The complete segments of this size, in order.</summary>
    public IReadOnlyDictionary<WalSegment, RepositoryFile> Complete(long size) => new View(this, size);

    private RepositoryFile FileOf(long folder, Entry[] entries, long index)
    {
        var entry = entries[index];
        var sum = Convert.ToHexStringLower(entry.Sum);
        var path = $"{archive}/{folder:X16}/{folder:X16}{index:X8}-{sum}{entry.Extension}";
        return new(path, entry.Size, DateTimeOffset.FromUnixTimeSeconds(entry.Time));
    }

    private struct Entry
    {
        public string? Extension;
        public long Time;
        public uint Size;
        public Sha1 Sum;

        // A repository host that lost power leaves short files. A file without an extension is not compressed, so it
        // must be as long as the segment.
        public readonly bool IsComplete(long segmentSize) => Size > 0 && (Extension != "" || Size >= segmentSize);
    }

    [InlineArray(20)]
    private struct Sha1
    {
        private byte _first;
    }

    private sealed class View(SegmentFiles files, long size) : IReadOnlyDictionary<WalSegment, RepositoryFile>
    {
        private readonly long _inFolder = WalSegment.InFolder(size);
        private readonly Dictionary<long, Entry[]> _folders = new(files._folders);

        public int Count => Keys.Count();

        public IEnumerable<WalSegment> Keys
        {
            get
            {
                foreach (var (folder, entries) in files._folders)
                {
                    for (var index = 0; index < Math.Min(entries.Length, _inFolder); index++)
                    {
                        if (entries[index].IsComplete(size))
                        {
                            yield return new((int)(folder >> 32), ((uint)folder * _inFolder) + index);
                        }
                    }
                }
            }
        }

        public IEnumerable<RepositoryFile> Values => Keys.Select(segment => this[segment]);

        public RepositoryFile this[WalSegment key] =>
            TryGetValue(key, out var file) ? file : throw new KeyNotFoundException();

        public bool ContainsKey(WalSegment key) => key.Number >= 0 && _folders.TryGetValue(FolderOf(key), out var all)
            && key.Number % _inFolder < all.Length && all[key.Number % _inFolder].IsComplete(size);

        public bool TryGetValue(WalSegment key, [MaybeNullWhen(false)] out RepositoryFile value)
        {
            var folder = FolderOf(key);
            value = ContainsKey(key) ? files.FileOf(folder, _folders[folder], key.Number % _inFolder) : null;
            return value is not null;
        }

        public IEnumerator<KeyValuePair<WalSegment, RepositoryFile>> GetEnumerator() =>
            Keys.Select(segment => KeyValuePair.Create(segment, this[segment])).GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        private long FolderOf(WalSegment key) => ((long)key.Timeline << 32) | (key.Number / _inFolder);
    }
}
