using System.Runtime.InteropServices;

namespace ZabbixDR.Engine.Files;

/// <summary>This machine's disks.</summary>
internal static partial class LocalDisk
{
    /// <summary>The bytes that this user can still write to the file system of a directory.</summary>
    /// <exception cref="DrException">Those of <see cref="FileErrors"/>.</exception>
    public static long FreeSpace(string directory)
    {
        try
        {
            return OperatingSystem.IsWindows() ? OnWindows(directory) : new DriveInfo(directory).AvailableFreeSpace;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the free disk space", directory, error);
        }
    }

    // DriveInfo takes only drive letters: no share, and no volume that is mounted on a folder. For this function, the
    // name of a share must end with a backslash.
    private static long OnWindows(string directory) =>
        GetDiskFreeSpace($@"{directory.TrimEnd('\\', '/')}\", out var available, out _, out _)
            ? available
            : throw new IOException(Marshal.GetLastPInvokeErrorMessage());

    [LibraryImport(
        "kernel32.dll",
        EntryPoint = "GetDiskFreeSpaceExW",
        SetLastError = true,
        StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetDiskFreeSpace(string directory, out long available, out long total, out long free);
}
