namespace ZabbixDR.Engine.Files;

/// <summary>This machine's disks.</summary>
internal static class LocalDisk
{
    /// <summary>The bytes that this user can still write to the file system of a directory.</summary>
    public static long FreeSpace(string directory) =>
        new DriveInfo(OperatingSystem.IsWindows() ? Path.GetPathRoot(directory)! : directory).AvailableFreeSpace;
}
