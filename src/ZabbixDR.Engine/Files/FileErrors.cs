namespace ZabbixDR.Engine.Files;

/// <summary>Errors for files on the management host.</summary>
internal static class FileErrors
{
    private const int NoSpaceOnUnix = 28;
    private const int QuotaExceededOnLinux = 122;
    private const int DiskFullOnWindows = unchecked((int)0x80070070);

    /// <summary>True for exceptions that <see cref="From"/> can convert.</summary>
    public static bool Knows(Exception error) => error is IOException or UnauthorizedAccessException;

    /// <summary>True if the disk or the quota is full.</summary>
    public static bool IsDiskFull(Exception error) =>
        error is IOException { HResult: NoSpaceOnUnix or QuotaExceededOnLinux or DiskFullOnWindows };

    /// <summary>Converts an exception of the file system.</summary>
    /// <param name="tried">What was tried, as a noun phrase.</param>
    /// <param name="path">The file or directory.</param>
    /// <param name="error">The exception.</param>
    public static DrException From(string tried, string path, Exception error) => error switch
    {
        UnauthorizedAccessException => FileAccessDenied(tried, path, error),
        _ when IsDiskFull(error) => DiskFull(tried, path, error),
        _ => FileFailed(tried, path, error),
    };

    /// <error>No disk space is left on the management host.</error>
    private static DrException DiskFull(string tried, string path, Exception error) => DrException.Of(
        DrErrorKind.DiskFull,
        null,
        tried,
        $"no space is left for {path} on the management host",
        "Free some space or choose another directory. The incomplete file was removed.",
        error);

    /// <error>Access to a file on the management host was denied.</error>
    private static DrException FileAccessDenied(string tried, string path, Exception error) => DrException.Of(
        DrErrorKind.Permission,
        null,
        tried,
        $"{path} on the management host: {error.Message}",
        $"Give {Environment.UserName} access to it, or choose another directory.",
        error);

    /// <error>A file operation on the management host failed.</error>
    private static DrException FileFailed(string tried, string path, Exception error) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        tried,
        $"{path} on the management host: {error.Message}",
        "Correct the path, or check its file system.",
        error);
}
