namespace ZabbixDR.Engine;

/// <summary>
/// Paths on nodes and in archives. System.IO.Path follows the management host: on Windows it joins with backslashes,
/// adds a drive, and splits a name such as <c>mnt-pg\x2ddata.mount</c>.
/// </summary>
internal static class UnixPath
{
    /// <summary>The last part of a path.</summary>
    public static string Name(string path) => path[(path.LastIndexOf('/') + 1)..];

    /// <summary>The end of the name from its last dot; empty if it has none.</summary>
    public static string Extension(string path) =>
        Name(path) is var name && name.LastIndexOf('.') is >= 0 and var dot ? name[dot..] : "";

    /// <summary>The name without its extension.</summary>
    public static string Stem(string path) => Name(path)[..^Extension(path).Length];

    /// <summary>The path with another extension, which includes its dot.</summary>
    public static string WithExtension(string path, string extension) => path[..^Extension(path).Length] + extension;

    /// <summary>The folders above an absolute path, from the top and without the root directory.</summary>
    public static IEnumerable<string> Ancestors(string path) =>
        Enumerable.Range(1, Math.Max(0, path.Length - 1)).Where(end => path[end] == '/').Select(end => path[..end]);

    /// <summary>Whether a path is a folder, or lies below it.</summary>
    public static bool IsIn(string path, string folder) => path.StartsWith(folder, StringComparison.Ordinal)
        && (path.Length == folder.Length || path[folder.Length] == '/');

    /// <summary>Joins paths. An absolute one replaces those before it.</summary>
    public static string Combine(params string[] parts) => parts.Where(part => part.Length > 0).Aggregate(
        "", (path, part) => path.Length == 0 || part[0] == '/' ? part : $"{path.TrimEnd('/')}/{part}");

    /// <summary>
    /// The name of a Windows path in an archive: <c>/C/certs/ca.pem</c>, or <c>/UNC/server/share/ca.pem</c>. Any other
    /// path stays as it is.
    /// </summary>
    public static string FromWindows(string path) => path switch
    {
        ['\\', '\\', .. var share] => $"/UNC/{share.Replace('\\', '/')}",
        [var drive, ':', '\\' or '/', .. var rest] => $"/{char.ToUpperInvariant(drive)}/{rest.Replace('\\', '/')}",
        _ => path,
    };

    /// <summary>The reverse of <see cref="FromWindows"/>.</summary>
    public static string ToWindows(string path) => (path switch
    {
        ['/', 'U', 'N', 'C', '/', .. var share] => $"//{share}",
        ['/', var drive, '/', .. var rest] => $"{drive}:/{rest}",
        _ => path,
    }).Replace('/', '\\');
}
