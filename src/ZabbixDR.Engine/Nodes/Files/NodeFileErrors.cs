namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>Errors for files on a node.</summary>
internal static class NodeFileErrors
{
    /// <summary>Converts a program's message about a file, in the C locale, into an error.</summary>
    /// <param name="tried">What was tried, as a noun phrase.</param>
    /// <param name="said">The program's message.</param>
    /// <param name="cause">The inner exception.</param>
    public static DrException From(string node, string tried, string said, DrException? cause = null) => said switch
    {
        _ when Holds(said, "No space left on device", "Disk quota exceeded") => NodeDiskFull(node, tried, said, cause),
        _ when Holds(said, "invalid user", "invalid group") => NodeOwnerUnknown(node, tried, said, cause),
        _ when Holds(said, "No such file or directory") => NodeFileMissing(node, tried, said, cause),
        _ when said.StartsWith("sudo: ", StringComparison.Ordinal) => NodeFileForbidden(node, tried, said, cause),
        _ when Holds(said, "Permission denied", "Operation not permitted") =>
            NodeFileForbidden(node, tried, said, cause),
        _ => NodeFileFailed(node, tried, said, cause),
    };

    /// <error>A path on a node is not a valid absolute path.</error>
    public static DrException NodePathInvalid(string node, string path) => DrException.Of(
        DrErrorKind.InvalidInput,
        node,
        $"Using the path '{path}'",
        "it is not absolute, ends with a slash, or contains a NUL",
        "Give the absolute path.");

    /// <error>A file on a node exceeds the size limit for its type.</error>
    public static DrException NodeFileTooLarge(string node, string path, long limit) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading {path}",
        string.Create(CultureInfo.InvariantCulture, $"it has more than {limit} bytes, the limit for such a file"),
        "Check the content of the file.");

    /// <error>A file or directory on a node does not exist.</error>
    public static DrException NodeFileMissing(string node, string tried, string said, DrException? cause = null) =>
        DrException.Of(
            DrErrorKind.NotFound,
            node,
            tried,
            said,
            "Check the path, and whether its file system is mounted.",
            cause);

    /// <error>No disk space is left on a node.</error>
    private static DrException NodeDiskFull(string node, string tried, string said, DrException? cause) =>
        DrException.Of(
            DrErrorKind.DiskFull,
            node,
            tried,
            said,
            "Free some space there. The incomplete file was removed, and an older file is unchanged.",
            cause);

    /// <error>The user or group that should own a file does not exist on the node.</error>
    private static DrException NodeOwnerUnknown(string node, string tried, string said, DrException? cause) =>
        DrException.Of(
            DrErrorKind.InvalidInput,
            node,
            tried,
            said,
            "Install the package that creates this user or group, or choose another.",
            cause);

    /// <error>Access to a file on a node was denied.</error>
    private static DrException NodeFileForbidden(string node, string tried, string said, DrException? cause) =>
        DrException.Of(
            DrErrorKind.Permission,
            node,
            tried,
            said,
            "Give the user access to it. On NFS with root_squash, try as the owner of the files.",
            cause);

    /// <error>A file operation on a node failed.</error>
    public static DrException NodeFileFailed(string node, string tried, string said, DrException? cause) =>
        DrException.Of(DrErrorKind.Remote, node, tried, said, "This message comes from the program itself.", cause);

    private static bool Holds(string said, params ReadOnlySpan<string> texts)
    {
        foreach (var text in texts)
        {
            if (said.Contains(text, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
