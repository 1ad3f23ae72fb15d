namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>The disk space of the file system that holds a path on a node.</summary>
/// <param name="MountPoint">The mount point of its file system.</param>
/// <param name="Size">The size in bytes; null if the user cannot read it, or it does not answer.</param>
/// <param name="Free">The bytes that ordinary users can still use; null if the size is.</param>
public sealed record DiskSpace(string Path, string MountPoint, long? Size, long? Free)
{
    private static readonly string s_script = NodeScript.Read("disk-space.sh");

    /// <summary>The number of inodes; null if it is unknown, or if the file system has no fixed number.</summary>
    public long? Inodes { get; init; }

    /// <summary>The number of files that can still be created; null if <see cref="Inodes"/> is.</summary>
    public long? FreeInodes { get; init; }

    /// <summary>The free part of the bytes, in percent; null if unknown.</summary>
    public int? FreePercent => Size is > 0 && Free is { } free ? (int)(free * 100.0 / Size.Value) : null;

    /// <summary>The free part of the inodes, in percent; null if <see cref="Inodes"/> is.</summary>
    public int? FreeInodePercent => Inodes is { } all && FreeInodes is { } free ? (int)(free * 100.0 / all) : null;

    /// <summary>Reads the disk space of each path with one command.</summary>
    /// <param name="paths">Absolute paths. They need not exist.</param>
    /// <param name="user">The user who can follow links in these paths; null for the login user.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<DiskSpace>> ReadAsync(
        INode node, IReadOnlyList<string> paths, CancellationToken cancellation, string? user = null)
    {
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", .. paths])
        {
            IsQuick = true,
            User = user,
            Title = "a script that prints the free disk space",
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return [.. paths.Select((path, index) => Parse(path, printed.Lines[index]))];
    }

    /// <summary>The free bytes of the file system with this path; null if df fails, as for a missing path.</summary>
    internal static async Task<long?> FreeAsync(INode node, string user, string path, CancellationToken cancellation)
    {
        try
        {
            return Of(path, await node.RunAsync(Command(user, path), cancellation).ConfigureAwait(false))?.Free;
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Remote)
        {
            return null;
        }
    }

    /// <summary>The command for one path, which must exist. It times out if the storage hangs.</summary>
    internal static ObservingCommand Command(string user, string path) =>
        new("df", "-B1", "--output=size,avail,itotal,iavail,target", "--", path) { User = user };

    internal static DiskSpace? Of(string path, CommandResult df) => df.Lines is [_, var row] ? Parse(path, row) : null;

    /// <summary>Whether a path is a directory, or below it.</summary>
    internal static bool IsOn(string path, string directory) =>
        directory == "/" || $"{path}/".StartsWith($"{directory}/", StringComparison.Ordinal);

    internal static DiskSpace Parse(string path, string line)
    {
        var fields = line.Split(' ', 5, StringSplitOptions.RemoveEmptyEntries);

        // Btrfs and some file servers report no inodes.
        var inodes = Number(fields[2]) is > 0 and var count ? count : (long?)null;
        return new DiskSpace(path, SafeText.Of(fields[4].Trim()), Number(fields[0]), Number(fields[1]))
        {
            Inodes = inodes,
            FreeInodes = inodes is null ? null : Number(fields[3]),
        };
    }

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
