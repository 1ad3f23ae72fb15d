namespace ZabbixDR.Engine.Files;

/// <summary>
/// Reads keys, certificates, secrets and settings on this machine. A wrong path, such as that of a database dump or a
/// device, must not fill the memory.
/// </summary>
internal static class SmallFile
{
    /// <summary>The limit for a key, a secret, certificates or settings.</summary>
    public const int Limit = 1024 * 1024;

    /// <summary>The limit for known_hosts, which can list the hosts of a whole company.</summary>
    public const int KnownHostsLimit = 16 * Limit;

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
        // A device or a pipe has no length.
        var (content, buffer) = (new MemoryStream(), new byte[8192]);
        var isTooLarge = file.CanSeek && file.Length > limit;
        while (!isTooLarge && file.Read(buffer) is > 0 and var count)
        {
            content.Write(buffer, 0, count);
            isTooLarge = content.Length > limit;
        }

        content.Position = 0;
        return isTooLarge
            ? throw new IOException($"{file.Name} is larger than {ByteSize.ToText(limit)}, the limit for such a file")
            : content;
    }
}
