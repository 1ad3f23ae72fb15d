namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>
/// A segment file of PostgreSQL's write-ahead log (XLogFileName in src/include/access/xlog_internal.h).
/// </summary>
/// <param name="Timeline">The timeline on which it was written.</param>
/// <param name="Number">Its number: its start position divided by the segment size.</param>
internal readonly record struct WalSegment(int Timeline, long Number) : IComparable<WalSegment>
{
    /// <summary>The length of a name: three numbers of eight hexadecimal digits.</summary>
    public const int NameLength = 24;

    /// <summary>
    /// The length of the name of pgBackRest's archive folder for a segment: the first two of these numbers.
    /// </summary>
    public const int FolderLength = 16;

    /// <summary>The default segment size of initdb.</summary>
    public const long DefaultSize = 16 * 1024 * 1024;

    private const long SmallestSize = 1024 * 1024;
    private const long LargestSize = 1024 * 1024 * 1024;
    private const int Digits = 8;

    // The second number of a name counts units of 4 GiB.
    private const long High = 1L << 32;

    /// <summary>Reads a segment's name; null if the text is not one, or not one for that segment size.</summary>
    public static WalSegment? Parse(ReadOnlySpan<char> name, long size)
    {
        if (name.Length != NameLength
            || Read(name[..Digits]) is not { } timeline
            || Read(name[Digits..(2 * Digits)]) is not { } high
            || Read(name[(2 * Digits)..]) is not { } low)
        {
            return null;
        }

        var perHigh = High / size;
        return timeline is > 0 and <= int.MaxValue && low < perHigh
            ? new WalSegment((int)timeline, (high * perHigh) + low)
            : null;
    }

    /// <summary>Whether PostgreSQL allows this segment size.</summary>
    public static bool IsSize(long size) => size is >= SmallestSize and <= LargestSize && long.IsPow2(size);

    /// <summary>The number of segments whose names begin alike, and which share a folder of the archive.</summary>
    public static long InFolder(long size) => High / size;

    public string Name(long size)
    {
        var perHigh = High / size;
        return string.Create(CultureInfo.InvariantCulture, $"{Timeline:X8}{Number / perHigh:X8}{Number % perHigh:X8}");
    }

    /// <summary>
    /// The segment size, derived from a position and the name of the segment that contains it; null if several sizes
    /// fit.
    /// </summary>
    public static long? SizeFrom(string segment, PgLsn within)
    {
        var fitting = new List<long>();
        for (var size = SmallestSize; size <= LargestSize; size *= 2)
        {
            if (Parse(segment, size) is { } parsed && parsed.Number == within.Position / size)
            {
                fitting.Add(size);
            }
        }

        return fitting is [var only] ? only : null;
    }

    public int CompareTo(WalSegment other) => (Timeline, Number).CompareTo((other.Timeline, other.Number));

    private static long? Read(ReadOnlySpan<char> digits) =>
        uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
}
