namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>A mounted file system, as the kernel lists it.</summary>
/// <param name="Directory">The mount point.</param>
/// <param name="Source">What is mounted: a device, or a server and its path.</param>
/// <param name="Options">The options of the mount and of the file system.</param>
internal sealed record MountedFileSystem(string Directory, string Type, string Source, IReadOnlyList<string> Options);
