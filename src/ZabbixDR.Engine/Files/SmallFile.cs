namespace ZabbixDR.Engine.Files;

/// <summary>
/// Reads whole files of this machine, up to a limit. A wrong path, such as that of a database dump or a device, must
/// not fill the memory.
/// </summary>
internal static class SmallFile
{
    /// <summary>The limit for a key, a secret, certificates or settings.</summary>
    public const int Limit = 1024 * 1024;

    /// <summary>The limit for known_hosts, which can list the hosts of a whole company.</summary>
    public const int KnownHostsLimit = 16 * Limit;

    /// <summary>The limit for a plan, a manifest, or another file that the module has written.</summary>
    public const int OwnFileLimit = 64 * Limit;

    /// <summary>Reads a file.</summary>
    /// <inheritdoc cref="ReadText" path="/exception"/>
    public static byte[] ReadBytes(string path, int limit = Limit)
    {
        using var file = Open(path);
        return Read(file, limit).ToArray();
    }

    /// <summary>Reads a file as text.</summary>
    /// <exception cref="IOException">It is larger than the limit, or cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read it.</exception>
    public static string ReadText(string path, int limit = Limit)
    {
        using var file = Open(path);
        using var reader = new StreamReader(Read(file, limit));
        return reader.ReadToEnd();
    }

    /// <summary>Reads the lines of a file.</summary>
    /// <inheritdoc cref="ReadText" path="/exception"/>
    public static string[] ReadLines(string path, int limit = Limit) =>
        ReadText(path, limit).Split(["\r\n", "\n", "\r"], StringSplitOptions.None);

    /// <summary>Opens a file that others may write meanwhile.</summary>
    public static FileStream Open(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

    /// <summary>Reads an open file into memory.</summary>
    /// <exception cref="IOException">It is larger than the limit, or cannot be read.</exception>
    public static MemoryStream Read(FileStream file, int limit = Limit)
    {
        var content = new MemoryStream();
        Read(file, content, limit);
        return content;
    }

    /// <summary>Replaces the content of a buffer with that of an open file.</summary>
    /// <exception cref="IOException">It is larger than the limit, or cannot be read.</exception>
    public static void Read(Stream file, MemoryStream content, int limit)
    {
        // A device or a pipe has no length.
        Span<byte> buffer = stackalloc byte[64 * 1024];
        var isTooLarge = file.CanSeek && file.Length > limit;
        content.SetLength(0);
        while (!isTooLarge && file.Read(buffer) is > 0 and var count)
        {
            isTooLarge = content.Length + count > limit;
            content.Write(isTooLarge ? [] : buffer[..count]);
        }

        content.Position = 0;
        if (isTooLarge)
        {
            var name = (file as FileStream)?.Name ?? "the file";
            throw new IOException($"{name} is larger than {ByteSize.ToText(limit)}, the limit for such a file");
        }
    }
}
