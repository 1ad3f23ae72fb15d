using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace ZabbixDR.Engine.Etcd.Bolt;

/// <summary>
/// A bbolt database file (go.etcd.io/bbolt: internal/common/page.go and meta.go, bucket.go). The file is untrusted:
/// every offset is checked before it is used. All numbers are little-endian.
/// </summary>
internal sealed class BoltFile : IDisposable
{
    /// <summary>The maximum depth of a tree. 64 levels are enough for any file.</summary>
    public const int DeepestTree = 64;

    private const int BucketHeaderSize = 16;
    private const int OverflowAt = 12;

    private BoltFile(BoltWindow window, BoltMeta meta, bool hasBothMetas)
    {
        Window = window;
        Meta = meta;
        HasBothMetas = hasBothMetas;
    }

    /// <summary>The part of the file that is in memory.</summary>
    public BoltWindow Window { get; }

    /// <summary>The newer one of the valid meta pages.</summary>
    public BoltMeta Meta { get; }

    /// <summary>True where both meta pages are valid.</summary>
    public bool HasBothMetas { get; }

    /// <summary>Reads the meta pages.</summary>
    /// <param name="file">The open file.</param>
    /// <param name="length">The maximum size of the database in the file.</param>
    /// <exception cref="InvalidDataException">The file is not a bbolt database.</exception>
    public static BoltFile Open(SafeFileHandle file, long length)
    {
        var head = new byte[(int)Math.Clamp(length, 0, 2 * BoltMeta.LargestPageSize)];
        var read = RandomAccess.Read(file, head, 0);
        var (meta, other) = BoltMeta.Read(head.AsSpan(0, read));
        return new BoltFile(
            new BoltWindow(file, length),
            meta ?? throw new InvalidDataException("it is not a bbolt database: both of its meta pages are damaged"),
            other is not null);
    }

    /// <summary>
    /// The revision of etcd's key space: the big-endian int64 at the start of the last key of bucket <c>key</c>; 0
    /// where the bucket is empty.
    /// </summary>
    /// <exception cref="InvalidDataException">The pages are damaged.</exception>
    public long Revision()
    {
        var key = LastKey(FindBucket("key"u8));
        return key.Length switch
        {
            0 => 0,
            < sizeof(long) => throw new InvalidDataException("the last key of bucket key is too short for a revision"),
            _ => BinaryPrimitives.ReadInt64BigEndian(key),
        };
    }

    /// <summary>Reads a page, and checks its number and its size.</summary>
    /// <param name="number">The page's number.</param>
    /// <param name="from">The position of the reference to it, for the error.</param>
    public BoltPage Page(ulong number, long from)
    {
        var (offset, end) = Extent(number, from);
        return BoltPage.Read(Window, offset, end);
    }

    /// <summary>The start and the end of a page.</summary>
    /// <inheritdoc cref="Page"/>
    public (long Offset, long End) Extent(ulong number, long from)
    {
        BoltDamage.Unless(number >= 2 && number < Meta.Pages, from, "a reference points to a page outside the "
            + "database");
        var offset = checked((long)number * Meta.PageSize);
        var header = Window.At(offset, BoltPage.HeaderSize, offset + Meta.PageSize);
        BoltDamage.Unless(
            BinaryPrimitives.ReadUInt64LittleEndian(header) == number, offset, "a page has the number of another one");
        var overflow = BinaryPrimitives.ReadUInt32LittleEndian(header[OverflowAt..]);
        BoltDamage.Unless(overflow < Meta.Pages - number, offset, "a page extends beyond the end of the database");
        return (offset, offset + ((1L + overflow) * Meta.PageSize));
    }

    /// <summary>
    /// The root page of the bucket in an element (bucket.go). The page of a small bucket is inline, after the bucket's
    /// header; the header's root is then 0.
    /// </summary>
    public BoltPage Root(BoltElement element) => InlineOr(element, out var number) ?? Page(number, element.ValueOffset);

    /// <summary>The root page of a bucket where it is inline; else null, and its number.</summary>
    public BoltPage? InlineOr(BoltElement element, out ulong number)
    {
        BoltDamage.Unless(
            element.IsBucket && element.ValueSize >= BucketHeaderSize,
            element.ValueOffset,
            "a bucket's header is truncated");
        var header = Window.At(element.ValueOffset, BucketHeaderSize, element.End);
        number = BinaryPrimitives.ReadUInt64LittleEndian(header);
        if (number != 0)
        {
            return null;
        }

        BoltDamage.Unless(
            element.ValueSize >= BucketHeaderSize + BoltPage.HeaderSize,
            element.ValueOffset,
            "a bucket's page is truncated");
        var page = BoltPage.Read(Window, element.ValueOffset + BucketHeaderSize, element.End);
        BoltDamage.Unless(!page.IsBranch, page.Offset, "an inline bucket has a branch page");
        return page;
    }

    /// <summary>A key's bytes. They are valid until the next read.</summary>
    public ReadOnlySpan<byte> Key(BoltPage page, BoltElement element) =>
        Window.At(element.KeyOffset, element.KeySize, page.End);

    /// <inheritdoc/>
    public void Dispose() => Window.Dispose();

    // The root bucket of etcd has about ten buckets: a full walk is simpler than a search.
    private BoltPage FindBucket(ReadOnlySpan<byte> name)
    {
        var pages = new Stack<ulong>([Meta.Root]);
        for (var visited = 0; pages.TryPop(out var number); visited++)
        {
            BoltDamage.Unless(visited < DeepestTree, 0, "its root bucket has too many pages");
            var page = Page(number, 0);
            foreach (var element in page.Elements)
            {
                if (page.IsBranch)
                {
                    pages.Push(element.Child);
                }
                else if (element.IsBucket && Key(page, element).SequenceEqual(name))
                {
                    return Root(element);
                }
            }
        }

        throw new InvalidDataException("it is a bbolt database, but not etcd's: it has no bucket key");
    }

    private ReadOnlySpan<byte> LastKey(BoltPage page)
    {
        for (var depth = 0; depth < DeepestTree; depth++)
        {
            if (page.Elements is not [.., var last])
            {
                return [];
            }

            if (!page.IsBranch)
            {
                return Key(page, last);
            }

            page = Page(last.Child, page.Offset);
        }

        throw BoltDamage.At(page.Offset, "its tree of pages is too deep");
    }
}
