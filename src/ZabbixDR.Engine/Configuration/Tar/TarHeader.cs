using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>The fields of one header block, as POSIX defines them for ustar (pax(1)).</summary>
internal sealed record TarHeader(
    string Name,
    ManifestEntryType? Type,
    long Size,
    string LinkName,
    int Mode,
    int Uid,
    int Gid,
    string UserName,
    string GroupName,
    DateTimeOffset ModifiedAt)
{
    /// <summary>The position of the type.</summary>
    public const int TypeAt = 156;

    /// <summary>The type of a header that has further attributes of the next one.</summary>
    public const byte Attributes = (byte)'x';

    private const int ChecksumAt = 148;
    private const int ChecksumLength = 8;

    /// <summary>Reads a block.</summary>
    /// <exception cref="InvalidDataException">It is no such header, or a field of it is invalid.</exception>
    public static TarHeader Of(ReadOnlySpan<byte> block)
    {
        if (!block[257..].StartsWith("ustar\0"u8) || Number(block.Slice(ChecksumAt, ChecksumLength)) != Sum(block))
        {
            throw new InvalidDataException("the header of an entry is damaged");
        }

        var (name, prefix) = (Text(block[..100]), Text(block[345..500]));
        return new TarHeader(
            prefix.Length == 0 ? name : $"{prefix}/{name}",
            TypeOf(block[TypeAt]),
            Number(block[124..136]),
            Text(block[157..257]),
            (int)Number(block[100..108]) & 0xFFF,
            (int)Number(block[108..116]),
            (int)Number(block[116..124]),
            Text(block[265..297]),
            Text(block[297..329]),
            DateTimeOffset.FromUnixTimeSeconds(Number(block[136..148])));
    }

    /// <summary>Gives a file another name. Its other attributes stay.</summary>
    /// <param name="header">The header blocks of the file.</param>
    public static byte[] Rename(ReadOnlySpan<byte> header, string name)
    {
        var main = header[^TarScanner.BlockSize..];
        var records = header.Length == TarScanner.BlockSize
            ? []
            : header.Slice(TarScanner.BlockSize, (int)Of(header[..TarScanner.BlockSize]).Size);

        // Of two records with the same key, the last one counts (pax(1)).
        byte[] all = [.. records, .. NameRecord(name)];
        var first = main.ToArray();
        first[TypeAt] = Attributes;
        Write(first.AsSpan(124, 12), all.Length);
        Write(first.AsSpan(ChecksumAt, ChecksumLength), Sum(first));
        var padding = new byte[(TarScanner.Blocks(all.Length) * TarScanner.BlockSize) - all.Length];
        return [.. first, .. all, .. padding, .. main];
    }

    /// <summary>Gives a small file another size. Its other attributes stay.</summary>
    public static byte[] Resize(ReadOnlySpan<byte> header, int size)
    {
        var blocks = header.ToArray();
        var main = blocks.AsSpan(^TarScanner.BlockSize);
        Write(main.Slice(124, 12), size);
        Write(main.Slice(ChecksumAt, ChecksumLength), Sum(main));
        return blocks;
    }

    // The length at the beginning of a record counts itself.
    private static byte[] NameRecord(string name)
    {
        var rest = Encoding.UTF8.GetBytes($" path={name}\n");
        var length = rest.Length + 1;
        while (length != rest.Length + Digits(length).Length)
        {
            length++;
        }

        return [.. Digits(length), .. rest];

        static byte[] Digits(int number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
    }

    private static void Write(Span<byte> field, long number)
    {
        var digits = Convert.ToString(number, 8).PadLeft(field.Length - 1, '0');
        Encoding.ASCII.GetBytes(digits + "\0", field);
    }

    private static ManifestEntryType? TypeOf(byte type) => type switch
    {
        (byte)'0' => ManifestEntryType.File,
        (byte)'1' => ManifestEntryType.HardLink,
        (byte)'2' => ManifestEntryType.SymbolicLink,
        (byte)'5' => ManifestEntryType.Directory,
        (byte)'6' => ManifestEntryType.Special,
        (byte)'3' or (byte)'4' or Attributes => null,
        _ => throw new InvalidDataException($"an entry has the type '{(char)type}', which this module never writes"),
    };

    private static string Text(ReadOnlySpan<byte> field)
    {
        var end = field.IndexOf((byte)0);
        return Encoding.UTF8.GetString(end < 0 ? field : field[..end]);
    }

    private static long Number(ReadOnlySpan<byte> field)
    {
        var number = 0L;
        foreach (var digit in field.Trim(" \0"u8))
        {
            number = digit is >= (byte)'0' and <= (byte)'7'
                ? (number * 8) + digit - '0'
                : throw new InvalidDataException("the header of an entry has an invalid number");
        }

        return number;
    }

    // The sum of all bytes, with blanks in the place of the sum itself.
    private static long Sum(ReadOnlySpan<byte> block)
    {
        var sum = ChecksumLength * (long)' ';
        for (var at = 0; at < block.Length; at++)
        {
            sum += at is >= ChecksumAt and < ChecksumAt + ChecksumLength ? 0 : block[at];
        }

        return sum;
    }
}
