namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>
/// Parses the output of stat and find: fields that each end with a NUL, which no file name can contain.
/// </summary>
internal static class NodeFileFields
{
    /// <summary>
    /// stat(1): type and permissions in hexadecimal, size, owner, group, modification time in seconds.
    /// </summary>
    public const string OfStat = @"--printf=%f\0%s\0%U\0%G\0%.9Y\0";

    /// <summary>
    /// find(1): type as a letter, permissions in octal, size, owner, group, modification time in seconds, name.
    /// </summary>
    public const string OfFind = @"%y\0%m\0%s\0%u\0%g\0%T@\0%f\0";

    private const int PermissionBits = 0xFFF;
    private const int FindFields = 7;

    public static NodeFile FromStat(string path, string output)
    {
        var fields = output.Split('\0');
        var mode = int.Parse(fields[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture);

        // inode(7): the four bits above the permissions are the file type.
        var kind = (mode & ~PermissionBits) switch
        {
            0x8000 => NodeFileKind.File,
            0x4000 => NodeFileKind.Directory,
            0xA000 => NodeFileKind.Link,
            _ => NodeFileKind.Other,
        };
        var permissions = (UnixFileMode)(mode & PermissionBits);
        return new NodeFile(path, kind, Size(fields[1]), fields[2], fields[3], permissions, Time(fields[4]));
    }

    public static IReadOnlyList<NodeFile> FromFind(string directory, string output)
    {
        var files = output.Split('\0')[..^1].Chunk(FindFields).Select(fields => FromFind(directory, fields));
        return [.. files.OrderBy(file => file.Path, StringComparer.Ordinal)];
    }

    private static NodeFile FromFind(string directory, string[] fields)
    {
        var kind = fields[0] switch
        {
            "f" => NodeFileKind.File,
            "d" => NodeFileKind.Directory,
            "l" => NodeFileKind.Link,
            _ => NodeFileKind.Other,
        };

        // Other users may have chosen the name. Control characters in it are shown as ?, and then it cannot be opened.
        var path = $"{directory.TrimEnd('/')}/{SafeText.Of(fields[6])}";
        var permissions = (UnixFileMode)Convert.ToInt32(fields[1], 8);
        return new NodeFile(path, kind, Size(fields[2]), fields[3], fields[4], permissions, Time(fields[5]));
    }

    private static long Size(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static DateTimeOffset Time(string text)
    {
        var seconds = decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        return DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond));
    }
}
