using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>
/// Reads a tar stream member by member. System.Formats.Tar cannot: it refuses ACLs and binary extended attributes
/// (.NET 10). This reader accepts only what GNU tar writes for configuration files with --format=posix. So no other
/// program can see other names or sizes in the same bytes.
/// </summary>
internal sealed class TarScanner
{
    /// <summary>Every part of a tar stream fills whole blocks of this size.</summary>
    public const int BlockSize = 512;

    /// <summary>The size of tar's end mark: two blocks of zeros.</summary>
    public const int EndSize = 2 * BlockSize;

    // The kernel permits 64 KiB for a value.
    private const int LargestAttributes = 1024 * 1024;
    private static readonly HashSet<string> s_known =
        ["path", "linkpath", "size", "mtime", "atime", "ctime", "uid", "gid", "uname", "gname", "RHT.security.selinux"];

    private readonly Stream _stream;
    private TarMember? _current;

    /// <summary>Reads from the current position of a stream.</summary>
    public TarScanner(Stream stream) => _stream = stream;

    /// <summary>Reads the next header. The rest of the previous content is skipped.</summary>
    /// <returns>The member; null at the end mark.</returns>
    /// <exception cref="InvalidDataException">This is not what GNU tar writes.</exception>
    /// <exception cref="EndOfStreamException">The stream ends before the end mark.</exception>
    public async Task<TarMember?> NextAsync(CancellationToken cancellation)
    {
        await FinishAsync(cancellation).ConfigureAwait(false);
        var header = await ReadBlocksAsync(1, cancellation).ConfigureAwait(false);
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        if (header[TarHeader.TypeAt] == TarHeader.Attributes)
        {
            var length = TarHeader.Of(header).Size;
            if (length > LargestAttributes)
            {
                throw new InvalidDataException($"the attributes of an entry have {length} bytes");
            }

            var records = await ReadBlocksAsync(Blocks(length), cancellation).ConfigureAwait(false);
            attributes = ReadAttributes(records.AsSpan(0, (int)length));
            var last = await ReadBlocksAsync(1, cancellation).ConfigureAwait(false);
            header = [.. header, .. records, .. last];
        }

        var main = header.AsMemory(header.Length - BlockSize);
        if (!main.Span.ContainsAnyExcept((byte)0))
        {
            return await EndAsync(attributes, cancellation).ConfigureAwait(false);
        }

        _current = Member(header, TarHeader.Of(main.Span), attributes);
        return _current;
    }

    /// <summary>The number of blocks for some bytes.</summary>
    public static int Blocks(long length) => (int)((length + BlockSize - 1) / BlockSize);

    private TarMember Member(byte[] header, TarHeader fields, Dictionary<string, string> attributes)
    {
        string Text(string key, string field) => attributes.GetValueOrDefault(key, field);
        int Number(string key, int field) => attributes.TryGetValue(key, out var text)
            ? (int)Decimal(text, 0, int.MaxValue)
            : field;

        // Only a file of 8 GiB or more has this attribute.
        var size = attributes.TryGetValue("size", out var large) ? (long)Decimal(large, 0, long.MaxValue) : fields.Size;
        if (fields.Type != ManifestEntryType.File && size > 0)
        {
            throw new InvalidDataException("an entry that is not a file has content");
        }

        return new TarMember
        {
            Header = header,
            Name = Text("path", fields.Name),
            Type = fields.Type,
            LinkName = Text("linkpath", fields.LinkName),
            Mode = fields.Mode,
            Uid = Number("uid", fields.Uid),
            Gid = Number("gid", fields.Gid),
            UserName = Text("uname", fields.UserName),
            GroupName = Text("gname", fields.GroupName),
            ModifiedAt = attributes.TryGetValue("mtime", out var time) ? Time(time) : fields.ModifiedAt,
            Content = new TarContent(_stream, size),
        };
    }

    private async Task FinishAsync(CancellationToken cancellation)
    {
        if (_current is not { Content: var content })
        {
            return;
        }

        await content.CopyToAsync(Stream.Null, cancellation).ConfigureAwait(false);
        var padding = new byte[(Blocks(content.Length) * (long)BlockSize) - content.Length];
        await FillAsync(padding, cancellation).ConfigureAwait(false);
        _current.Dispose();
        _current = null;
    }

    private async Task<TarMember?> EndAsync(Dictionary<string, string> attributes, CancellationToken cancellation)
    {
        var second = await ReadBlocksAsync(1, cancellation).ConfigureAwait(false);
        return attributes.Count == 0 && !second.AsSpan().ContainsAnyExcept((byte)0)
            ? null
            : throw new InvalidDataException("there is an empty header in the middle of the tar stream");
    }

    private async Task<byte[]> ReadBlocksAsync(int count, CancellationToken cancellation)
    {
        var blocks = new byte[count * BlockSize];
        await FillAsync(blocks, cancellation).ConfigureAwait(false);
        return blocks;
    }

    private async Task FillAsync(byte[] buffer, CancellationToken cancellation)
    {
        try
        {
            await _stream.ReadExactlyAsync(buffer, cancellation).ConfigureAwait(false);
        }
        catch (EndOfStreamException error)
        {
            throw new EndOfStreamException("the tar stream ends without an end marker", error);
        }
    }

    // Each record is "LENGTH KEY=VALUE\n". The length counts, since a value may contain any byte.
    private static Dictionary<string, string> ReadAttributes(ReadOnlySpan<byte> records)
    {
        var attributes = new Dictionary<string, string>(StringComparer.Ordinal);
        while (!records.IsEmpty)
        {
            var space = records.IndexOf((byte)' ');
            if (space < 1
                || !int.TryParse(records[..space], NumberStyles.None, CultureInfo.InvariantCulture, out var length)
                || length <= space + 1 || length > records.Length || records[length - 1] != '\n')
            {
                throw new InvalidDataException("the attributes of an entry are damaged");
            }

            var record = records[(space + 1)..(length - 1)];
            var equals = record.IndexOf((byte)'=');
            var key = Encoding.UTF8.GetString(record[..Math.Max(0, equals)]);
            var isKept = key.StartsWith("SCHILY.acl.", StringComparison.Ordinal)
                || key.StartsWith("SCHILY.xattr.", StringComparison.Ordinal);
            if (!isKept && (!s_known.Contains(key) || record.Contains((byte)0)))
            {
                throw new InvalidDataException($"an entry has the attribute '{key}', which this module never writes");
            }

            attributes[key] = isKept ? "" : Encoding.UTF8.GetString(record[(equals + 1)..]);
            records = records[length..];
        }

        return attributes;
    }

    private static DateTimeOffset Time(string seconds)
    {
        const long Latest = 253_402_300_799;
        var ticks = Decimal(seconds, -Latest / 8, Latest) * TimeSpan.TicksPerSecond;
        return DateTimeOffset.UnixEpoch.AddTicks((long)ticks);
    }

    private static decimal Decimal(string text, long least, long most)
    {
        const NumberStyles Form = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;
        var isNumber = decimal.TryParse(text, Form, CultureInfo.InvariantCulture, out var value);
        return isNumber && value >= least && value <= most
            ? value
            : throw new InvalidDataException("an attribute of an entry is not a valid number");
    }
}
